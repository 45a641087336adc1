/**
 * CACHE.GET and CACHE.LEASE for which a value that lacks one of the caller's tags is a miss, since their invalidation has
 * passed it by. Below feature level 9 the server has no STRICT, and the tags are compared here.
 */
import type { Entry } from '../../base/leases.js';
import { isForbidden, replyOf } from './cache-errors.js';

/** Resolves to the reply, with strings as text. */
export type Send = (words: readonly string[]) => Promise<unknown>;

type Tags = readonly string[];

const LACKS_STRICT = /^ERR (wrong number of arguments|value is not an integer)/;
/** The level can rise on a live connection, so STRICT is tried again after this many reads. */
const PLAIN_READS = 1000;

export const hasAll = (own: Tags, tags: Tags): boolean => tags.every((tag) => own.includes(String(tag)));

const isWord = (name: unknown): name is string => typeof name === 'string' || Buffer.isBuffer(name);

/**
 * Converts a key or a tag as ioredis does. Untyped callers also give numbers and objects such as ids. node-redis refuses
 * those with an error that looks like an outage.
 */
const wordOf = (name: unknown): string => (isWord(name) ? name : String(name ?? ''));

/** Refuses what would make different keys one. */
export function checkedKey(name: unknown): string {
  const key = wordOf(name);
  if (key === name || (name !== undefined && name !== null && key !== '[object Object]')) return key;
  throw new TypeError(`expected a key, but got ${name}`);
}

/** Untyped callers also give one tag, a Set or nested arrays. Spreading a string would make a tag of each letter. */
export function givenTags(tags: string | Tags): readonly unknown[] {
  if (tags === undefined || tags === null) throw new TypeError(`expected tags, but got ${tags}`);
  if (Object.hasOwn(Object(tags), 'tags')) throw new TypeError('expected tags, but got an object that has them');
  const isOne = isWord(tags) || typeof tags !== 'object' || !(Symbol.iterator in tags);
  return isOne ? [tags] : [...tags].flat();
}

const isNoWord = (name: unknown): boolean => !isWord(name);

export function tagList(tags: string | Tags): Tags {
  return Array.isArray(tags) && tags.findIndex(isNoWord) < 0 ? tags : givenTags(tags).map(wordOf);
}

export class EntryReader {
  readonly #send: (words: readonly string[]) => Promise<Entry<string>>;
  readonly #sendOptional: Send;
  #plainReadsLeft = 0;

  /** `sendOptional` is described in adapters/guard.ts. */
  constructor(send: Send, sendOptional: Send = send) {
    this.#send = send as (words: readonly string[]) => Promise<Entry<string>>;
    this.#sendOptional = sendOptional;
  }

  read(key: string, tags: Tags): Promise<Entry<string>> {
    if (this.#plainReadsLeft > 0) {
      this.#plainReadsLeft--;
      return this.#checked(['CACHE.GET', key], key, tags);
    }
    return this.#send(['CACHE.GET', key, 'STRICT', ...tags]).catch((error: unknown) => {
      this.#fallBack(error);
      return this.read(key, tags);
    });
  }

  /** Below level 9, a race can end in a miss without a token. */
  async lease(key: string, leaseMs: number, tags: Tags): Promise<Entry<string>> {
    try {
      if (this.#plainReadsLeft === 0) return await this.#send(['CACHE.LEASE', key, 'STRICT', `${leaseMs}`, ...tags]);
    } catch (error) {
      this.#fallBack(error);
    }
    const hasValue = tags.length !== 0 && (await this.#send(['CACHE.GET', key]))[1] !== null;
    if (hasValue && !(await this.#hasTags(key, tags))) await this.#send(['UNLINK', key]);
    return this.#checked(['CACHE.LEASE', key, `${leaseMs}`, ...tags], key, tags);
  }

  #fallBack(error: unknown): void {
    if (!LACKS_STRICT.test(replyOf(error))) throw error;
    this.#plainReadsLeft = PLAIN_READS;
  }

  /** A user who may not read a value's tags gets it unchecked, as from the releases without strict reads. */
  #hasTags(key: string, tags: Tags): Promise<boolean> {
    return this.#sendOptional(['CACHE.TAGS', key]).then(
      (own) => hasAll(own as Tags, tags),
      (error: unknown) => isForbidden(error) || Promise.reject(error),
    );
  }

  /** The tags are read first, because a lease adds its own to those of a stale value. */
  async #checked(words: readonly string[], key: string, tags: Tags): Promise<Entry<string>> {
    if (tags.length === 0) return this.#send(words);
    const [hasTags, entry] = await Promise.all([this.#hasTags(key, tags), this.#send(words)]);
    return entry[1] === null || hasTags ? entry : ['miss', null, entry[2]];
  }
}
