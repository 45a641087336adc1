/** Parses the request target into path and query parameters. */
import { isUtf8 } from 'node:buffer';
import { Problem } from './problem.js';

export interface Target {
  /** Still percent-encoded. */
  readonly path: string;
  /** Undefined without a question mark. */
  readonly query: URLSearchParams | undefined;
  /** Host and port of an absolute-form target, as sent to proxies. */
  readonly host?: string;
}

/** The target of `OPTIONS *`. */
export const SERVER = '*';

export function targetOf(target: string): Target {
  if (target[0] === '/' && !target.includes('?')) return { path: target, query: undefined };
  const [address = '', host] = /^https?:\/\/(?:[^/?@]*@)?([^/?]*)/i.exec(target) ?? [];
  const url = host === undefined ? target : target.slice(address.length);
  const mark = url.indexOf('?');
  const path = (mark < 0 ? url : url.slice(0, mark)) || '/';
  const query = mark < 0 ? undefined : url.slice(mark + 1);
  if (query !== undefined) checkText(query);
  return {
    path,
    query: query === undefined ? undefined : new URLSearchParams(query),
    ...(host === undefined ? {} : { host }),
  };
}

/** Refuses invalid UTF-8, which URLSearchParams would silently replace. */
function checkText(query: string): void {
  if (!/%[89a-f]/i.test(query)) return;
  const bytes = query.replace(/%([0-9a-f]{2})/gi, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
  if (!isUtf8(Buffer.from(bytes, 'latin1'))) throw new Problem(400, 'the parameters are no UTF-8');
}

/** Throws 400 on an unknown parameter, so that typos are not ignored. */
export function checkParameters(query: URLSearchParams | undefined, ...known: readonly string[]): void {
  if (query === undefined) return;
  for (const name of query.keys()) {
    if (!known.includes(name)) throw new Problem(400, `unknown parameter '${name}'; known are: ${known.join(', ')}`);
  }
}

/** Percent-decodes to bytes. Throws 400 on a malformed escape. */
export function decodeBytes(text: string): Buffer {
  if (!text.includes('%')) return Buffer.from(text, 'latin1');
  const bytes = Buffer.allocUnsafe(text.length);
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] !== '%') {
      bytes[length++] = text.charCodeAt(i);
      continue;
    }
    const digits = text.slice(i + 1, i + 3);
    if (!/^[0-9a-f]{2}$/i.test(digits)) throw new Problem(400, `'%${digits}' is no percent-encoded byte`);
    bytes[length++] = Number.parseInt(digits, 16);
    i += 2;
  }
  return bytes.subarray(0, length);
}

/** The database of `?db=`. */
export function databaseOf(text: string | null | undefined, databases: number): number {
  if (text === null || text === undefined) return 0;
  const database = /^\d{1,5}$/.test(text) ? Number(text) : databases;
  if (database >= databases) throw new Problem(400, `'${text}' is no database: expected 0 to ${databases - 1}`);
  return database;
}
