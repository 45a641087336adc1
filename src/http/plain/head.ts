/**
 * Recognises the head of a plain request: one so strictly formed that every parser reads it alike. Nothing is refused
 * here. Whatever is unusual, incomplete or wrong is left to `node:http`.
 */
import type { IncomingHttpHeaders } from 'node:http';

const HEAD_MAX = 8 * 1024;
/** Below the number at which `node:http` drops headers. */
const FIELDS_MAX = 64;
/** A body is collected before the client is authenticated, so this bounds what a stranger can make the server keep. */
const BODY_MAX = 128 * 1024;

const START = /^(GET|PUT|POST|DELETE) (\/[!"$-~]*) /;
const FIELD = /^[\w-]+: (?:[!-~](?:[ -~]*[!-~])?)?$/;
const LENGTH = /^(?:0|[1-9]\d{0,5})$/;
/** Headers that `node:http` or its parser acts on, besides Connection, Content-Length, Host and Upgrade. */
const SPECIAL: ReadonlySet<string> = new Set(['transfer-encoding', 'expect', 'proxy-connection', 'set-cookie']);
/** The Connection header of an offer of HTTP/2. Java's client makes one in every request, and it is ignored. */
const OFFER = /^upgrade(?:, ?http2-settings)?$/;

/** All that follows the target. Requests may share it, so nobody may change the headers. */
interface Fields {
  readonly text: string;
  readonly httpVersion: string;
  readonly headers: IncomingHttpHeaders;
  readonly rawHeaders: string[];
  readonly bodyLength: number;
  readonly keepsAlive: boolean;
}

export interface Head {
  readonly method: string;
  readonly url: string;
  readonly fields: Fields;
  /** With the empty line. */
  readonly length: number;
}

/**
 * The head at the start of `bytes`, if it is plain and ends within `limit` bytes. A client mostly repeats its headers,
 * so those of its `previous` request are used again.
 */
export function headOf(bytes: Buffer, limit: number, previous?: Head): Head | undefined {
  const text = bytes.toString('latin1', 0, Math.min(limit, HEAD_MAX));
  const start = START.exec(text);
  const end = text.indexOf('\r\n\r\n');
  if (start === null || end < 0) return undefined;
  const rest = text.slice(start[0].length, end);
  const fields = rest === previous?.fields.text ? previous.fields : fieldsOf(rest);
  return fields && { method: start[1] as string, url: start[2] as string, fields, length: end + 4 };
}

function fieldsOf(text: string): Fields | undefined {
  const [version, ...lines] = text.split('\r\n');
  if ((version !== 'HTTP/1.1' && version !== 'HTTP/1.0') || lines.length > FIELDS_MAX) return undefined;
  const headers: IncomingHttpHeaders = {};
  const rawHeaders: string[] = [];
  for (const line of lines) {
    if (!FIELD.test(line)) return undefined;
    const rawName = line.slice(0, line.indexOf(':'));
    const name = rawName.toLowerCase();
    if (name in headers || SPECIAL.has(name)) return undefined;
    const value = line.slice(rawName.length + 2);
    headers[name] = value;
    rawHeaders.push(rawName, value);
  }
  const length = headers['content-length'] ?? '0';
  if (headers.host === undefined || !LENGTH.test(length) || Number(length) > BODY_MAX) return undefined;
  const usual = version === 'HTTP/1.1' ? 'keep-alive' : 'close';
  const connection = headers.connection?.toLowerCase() ?? usual;
  const isOffer = headers.upgrade === 'h2c' && OFFER.test(connection) && version === 'HTTP/1.1';
  if (!isOffer && (headers.upgrade !== undefined || (connection !== usual && connection !== 'close'))) return undefined;
  const keepsAlive = connection !== 'close';
  return { text, httpVersion: version.slice(-3), headers, rawHeaders, bodyLength: Number(length), keepsAlive };
}
