/** Argument types that the client's methods share, and their conversion to and from the protocol. */

import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { checkOptionNames } from './option-names.js';
import { msOf, type Span } from './span.js';

export type Key = string | Uint8Array;
/** One key or several. */
export type Keys = Key | readonly Key[];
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

/** For a pop that waits. It returns null on timeout, and when the client or the server closes. */
export interface WaitOptions {
  /** By default, and with 0, there is no limit. */
  readonly timeout?: Span;
  /** Ends the wait, and rejects with the signal's reason. An element that was already taken is returned instead. */
  readonly signal?: AbortSignal | undefined;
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

export function pairsOf<T>(flat: readonly T[]): [T, T][] {
  return Array.from({ length: flat.length / 2 }, (_, i) => [flat[2 * i] as T, flat[2 * i + 1] as T]);
}

export function keyWords(keys: Keys): readonly Key[] {
  return Array.isArray(keys) ? keys : [keys as Key];
}

export function countedKeys(keys: Keys): Word[] {
  return [keyWords(keys).length, ...keyWords(keys)];
}

/** Each option's name and value; only the name for true, and nothing for false and undefined. */
export function optionWords(options: Readonly<Record<string, Word | boolean | undefined>>): Word[] {
  return Object.entries(options).flatMap(([name, value = false]) => {
    if (typeof value !== 'boolean') return [name, value];
    return value ? [name] : [];
  });
}

/** A fraction of a millisecond must not round to 0, which means no limit. */
export function timeoutMs(timeout: Span): number {
  return msOf(timeout) || (Number.parseFloat(String(timeout)) === 0 ? 0 : 1);
}

export function timeoutSeconds(options: WaitOptions): number {
  checkOptionNames(options, { timeout: true, signal: true });
  return timeoutMs(options.timeout ?? 0) / 1000;
}
