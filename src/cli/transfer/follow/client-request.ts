/** A primary sends its replicas some forms of commands that a server takes from no client. */
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { type Request, requestOf } from './stream.js';

const RECORD_ID = 'XIDMPRECORD';

const upper = (word: Buffer | undefined): string => String(word).toUpperCase();

/** The options of XADD and XTRIM, with the number of their operands. That of a threshold may follow `=`. */
const OPTIONS: ReadonlyMap<string, number> = new Map([
  ['MAXLEN', 1],
  ['MINID', 1],
  ['LIMIT', 1],
  ['NOMKSTREAM', 0],
  ['KEEPREF', 0],
  ['DELREF', 0],
  ['ACKED', 0],
  ['IDMP', 2],
  ['IDMPAUTO', 1],
]);

/**
 * An approximate trim arrives as the exact one that has the same result, with a LIMIT that replicas ignore. An
 * idempotent XADD arrives with its id, so the producer's is recorded separately; that of IDMPAUTO is not sent.
 */
function streamRequests({ name, words }: Request): Request[] {
  const kept = words.slice(0, 2);
  let idempotent: readonly Buffer[] | undefined;
  let at = 2;
  for (let operands = OPTIONS.get(upper(words[at])); operands !== undefined; operands = OPTIONS.get(upper(words[at]))) {
    const option = upper(words[at]);
    const end = at + 1 + operands + Number(option.startsWith('M') && /^[=~]$/.test(String(words[at + 1])));
    if (option === 'IDMP') idempotent = words.slice(at + 1, end);
    else if (option !== 'LIMIT' && option !== 'IDMPAUTO') kept.push(...words.slice(at, end));
    at = end;
  }
  const request = { name, words: kept.concat(words.slice(at)) };
  if (idempotent === undefined) return [request];
  return [request, requestOf(RECORD_ID, words[1] as Buffer, ...idempotent, words[at] as Buffer)];
}

/** The requests that have the same effect when a client sends them. */
export function asClientRequests(request: Request): readonly Request[] {
  if (request.name === 'RESTORE-ASKING') return [requestOf('RESTORE', ...request.words.slice(1))];
  return request.name === 'XADD' || request.name === 'XTRIM' ? streamRequests(request) : [request];
}

/**
 * Recording an idempotent id fails if its entry is trimmed, or the destination has not yet forgotten an earlier use.
 * And a source passes on a BF.ADD that its own full filter has refused.
 */
export function mayFail([name]: readonly Word[], error: string): boolean {
  return String(name).toUpperCase() === RECORD_ID || error.endsWith('non scaling filter is full');
}
