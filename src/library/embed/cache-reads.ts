/**
 * CACHE.GET and CACHE.LEASE for which a value that lacks one of the caller's tags is a miss, since their invalidation has
 * passed it by.
 */
import { inspect, types } from 'node:util';
import type { Entry } from '../../base/leases.js';

/** Resolves to the reply, with strings as text. */
export type Send = (words: readonly string[]) => Promise<unknown>;

export interface Sender {
  readonly send: Send;
}

type Tags = readonly string[];

const isWord = (name: unknown): name is string => typeof name === 'string' || Buffer.isBuffer(name);

/**
 * Converts a key or a tag as ioredis does. Untyped callers also give numbers and objects such as ids. node-redis refuses
 * those with an error that looks like an outage.
 */
const wordOf = (name: unknown): string => (isWord(name) ? name : String(name ?? ''));

/** Undefined if another key could have the same text. UTF-8 has one character for all lone surrogates. */
function keyOf(name: unknown): string | undefined {
  if (typeof name === 'string') return name.isWellFormed() ? name : undefined;
  if (name === undefined || name === null || typeof name === 'function') return undefined;
  // Its own text lacks the milliseconds.
  if (types.isDate(name)) return name.toISOString();
  if (Array.isArray(name)) {
    const parts = name.map((part) => keyOf(part)?.toString());
    return parts.every((part) => part?.includes(',') === false) ? parts.join() : undefined;
  }
  const key = wordOf(name);
  return key === name || !key.startsWith('[object ') ? key : undefined;
}

export function checkedKey(name: unknown): string {
  const key = keyOf(name);
  if (key !== undefined) return key;
  throw new TypeError(`expected a key whose text no other key has, but got ${inspect(name)}`);
}

/** Untyped callers also give one tag, a Set or nested arrays. Spreading a string would make a tag of each letter. */
export function givenTags(tags: string | Tags): readonly unknown[] {
  if (tags === undefined || tags === null) throw new TypeError(`expected tags, but got ${tags}`);
  if (Object.hasOwn(Object(tags), 'tags')) throw new TypeError('expected tags, but got an object that has them');
  const isOne = isWord(tags) || typeof tags !== 'object' || !(Symbol.iterator in tags);
  return isOne ? [tags] : [...tags].flat();
}

const isNoWord = (name: unknown): boolean => !isWord(name);

/** A missing id, or an object in place of its id, would give a tag that the matching call does not name. */
function checkedTag(name: unknown): string {
  const tag = wordOf(name);
  const hasText = name !== undefined && name !== null && typeof name !== 'function';
  if (tag === name || (hasText && !tag.startsWith('[object '))) return tag;
  throw new TypeError(`expected a tag, but got ${inspect(name)}`);
}

export function tagList(tags: string | Tags): Tags {
  return Array.isArray(tags) && tags.findIndex(isNoWord) < 0 ? tags : givenTags(tags).map(checkedTag);
}

export function readEntry(server: Sender, key: string, tags: Tags): Promise<Entry<string>> {
  return server.send(['CACHE.GET', key, 'STRICT', ...tags]) as Promise<Entry<string>>;
}

export function leaseEntry(server: Sender, key: string, leaseMs: number, tags: Tags): Promise<Entry<string>> {
  return server.send(['CACHE.LEASE', key, 'STRICT', `${leaseMs}`, ...tags]) as Promise<Entry<string>>;
}
