/** Argument types that the client's methods share, and their conversion to and from the protocol. */
import type { Word } from '../acceptor/in-process/request-writer.js';
import { msOf, type Span } from './span.js';

export type Key = string | Uint8Array;
export type Value = string | number | bigint | Uint8Array;

/** Keys or fields with their values: an object, a `Map` or an array of pairs. */
export type Pairs = Readonly<Record<string, Value>> | Iterable<readonly [Key, Value]>;

export interface ExpiryOptions {
  /** Time to live. */
  readonly ttl?: Span;
  /** Absolute expiry time. */
  readonly expiresAt?: Date;
  /** Keeps the current expiry. */
  readonly keepTtl?: boolean;
}

export interface MatchOptions {
  /** A glob-style pattern. */
  readonly match?: string;
  /** How many keys, fields or members each step of the scan examines. */
  readonly count?: number;
}

export function pairWords(pairs: Pairs): Word[] {
  if (typeof pairs !== 'object') throw new TypeError('expected an object, a Map or an array of pairs');
  return (Symbol.iterator in pairs ? [...pairs] : Object.entries(pairs)).flat();
}

export function expiryWords({ ttl, expiresAt, keepTtl = false }: ExpiryOptions): Word[] {
  const words: Word[] = [];
  if (ttl !== undefined) words.push('PX', msOf(ttl));
  if (expiresAt !== undefined) words.push('PXAT', expiresAt.getTime());
  if (keepTtl) words.push('KEEPTTL');
  return words;
}

/** Converts a reply of PTTL or its like: `Infinity` for no expiry (-1), undefined for a missing key or field (-2). */
export function timeOf(ms: number): number | undefined {
  if (ms === -2) return undefined;
  return ms === -1 ? Number.POSITIVE_INFINITY : ms;
}
