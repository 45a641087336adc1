/** Decodes command arguments given in JSON: text or base64, integers, scores and entry IDs. Errors are 400. */

import { Problem } from '../problem.js';
import type { Encoding } from './reply-text.js';

/** Characters of an invalid argument quoted in the error. */
const SHOWN = 40;

/** Throws on invalid base64, which Node.js would silently decode in part. */
export function wordOf(text: string, encoding: Encoding): string | Buffer {
  if (encoding === 'utf8') return text;
  const bytes = Buffer.from(text, encoding);
  if (bytes.toString('base64') !== text) throw new Problem(400, `'${text.slice(0, SHOWN)}' is no base64`);
  return bytes;
}

function invalid(text: string, what: string, expected: string): Problem {
  return new Problem(400, `invalid ${what} '${text.slice(0, SHOWN)}': expected ${expected}`);
}

export function integerOf(text: string, what: string, least = Number.NEGATIVE_INFINITY): number {
  if (/^-?\d{1,15}$/.test(text) && Number(text) >= least) return Number(text);
  throw invalid(text, what, Number.isFinite(least) ? `an integer of at least ${least}` : 'an integer');
}

/** Like ZADD, refuses a number that overflows a double. */
export function scoreOf(text: string): number {
  if (/^[-+]?inf(inity)?$/i.test(text)) return text[0] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  if (/^-?\d{1,400}(\.\d{1,1100})?(e[-+]?\d{1,9})?$/i.test(text) && Number.isFinite(Number(text))) return Number(text);
  throw invalid(text, 'score', 'a number, "Infinity" or "-Infinity"');
}

/** The milliseconds and the sequence number of a stream entry. */
export function entryIdOf(text: string): readonly bigint[] {
  const [, ms, sequence = '0'] = /^(\d{1,20})(?:-(\d{1,20}))?$/.exec(text) ?? [];
  const parts = ms === undefined ? undefined : [BigInt(ms), BigInt(sequence)];
  if (parts?.every((part) => part < 2n ** 64n)) return parts;
  throw invalid(text, 'entry ID', 'milliseconds and a sequence number, such as 1700000000000-0');
}
