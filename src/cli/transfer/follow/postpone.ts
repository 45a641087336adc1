/**
 * Nothing may expire on the destination by its own clock: it lags, and a command that renews or reads the key may be on
 * its way. So every expiry time is postponed by a constant, and the source's DEL or HDEL removes what has expired.
 * That needs no state here, and survives RENAME, COPY and KEEPTTL. restore-expiry.ts subtracts the constant at the end.
 */
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Request } from './stream.js';

/** About 1115 years. Postponed times stay below 2^46, the limit for hash fields. */
export const POSTPONED_MS: number = 2 ** 45;

export function isPostponed(time: unknown): time is number {
  return typeof time === 'number' && time >= POSTPONED_MS && time < 2 * POSTPONED_MS;
}

type Unit = 'EX' | 'PX' | 'EXAT' | 'PXAT';
/** Converts a time argument to a postponed Unix time in milliseconds. */
type Convert = (time: Buffer | undefined, unit: Unit) => bigint;
type Rewrite = (words: readonly Buffer[], convert: Convert) => readonly Word[];

const upper = (word: Buffer | undefined): string => String(word).toUpperCase();

/** For `COMMAND key time ...`. */
function expire(name: string, unit: Unit): Rewrite {
  return (words, convert) => [name, words[1] as Buffer, convert(words[2], unit), ...words.slice(3)];
}

function setex(unit: Unit): Rewrite {
  return ([, key, time, value], convert) => ['SET', key as Buffer, value as Buffer, 'PXAT', convert(time, unit)];
}

/** For a command whose options begin at index `first`. */
function option(words: readonly Buffer[], first: number, convert: Convert): readonly Word[] {
  for (let i = first; i < words.length - 1; i++) {
    const word = upper(words[i]);
    if (/^[EP]X(AT)?$/.test(word)) {
      return [...words.slice(0, i), 'PXAT', convert(words[i + 1], word as Unit), ...words.slice(i + 2)];
    }
    // Skip operands that may look like options.
    if (word === 'FIELDS') i += 1 + 2 * Math.max(0, Number(words[i + 1]));
    else if (word.startsWith('IF')) i++;
  }
  return words;
}

const restore: Rewrite = ([, key, ttl, ...rest], convert) => {
  if (String(ttl) === '0') return ['RESTORE', key as Buffer, 0, ...rest];
  const isAbsolute = rest.slice(1).some((word) => upper(word) === 'ABSTTL');
  return ['RESTORE', key as Buffer, convert(ttl, isAbsolute ? 'PXAT' : 'PX'), ...rest, 'ABSTTL'];
};

/** A primary sends GETEX, HGETEX, HEXPIRE and INCREX as one of these. */
const REWRITES: ReadonlyMap<string, Rewrite> = new Map<string, Rewrite>([
  ['SET', (words, convert) => option(words, 3, convert)],
  ['HSETEX', (words, convert) => option(words, 2, convert)],
  ['MSETEX', (words, convert) => option(words, 2 + 2 * Number(words[1]), convert)],
  ['SETEX', setex('EX')],
  ['PSETEX', setex('PX')],
  ['EXPIRE', expire('PEXPIREAT', 'EX')],
  ['PEXPIRE', expire('PEXPIREAT', 'PX')],
  ['EXPIREAT', expire('PEXPIREAT', 'EXAT')],
  ['PEXPIREAT', expire('PEXPIREAT', 'PXAT')],
  ['HPEXPIRE', expire('HPEXPIREAT', 'PX')],
  ['HPEXPIREAT', expire('HPEXPIREAT', 'PXAT')],
  ['RESTORE', restore],
  ['RESTORE-ASKING', restore],
]);

/** Returns the request with its expiry time postponed. A relative time counts from `now`, in Unix milliseconds. */
export function postponed({ name, words }: Request, now: number): readonly Word[] {
  const rewrite = REWRITES.get(name);
  if (rewrite === undefined) return words;
  return rewrite(words, (text, unit) => {
    const time = BigInt(String(text)) * (unit[0] === 'E' ? 1000n : 1n) + (unit.endsWith('AT') ? 0n : BigInt(now));
    if (isPostponed(Number(time))) {
      throw new Error(`${name} ${words[1]}: an expiry time between the years 3084 and 4199 can't be followed`);
    }
    // Later times stay as they are, which keeps the order that GT and LT compare.
    return time < POSTPONED_MS ? time + BigInt(POSTPONED_MS) : time;
  });
}
