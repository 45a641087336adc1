/**
 * CACHE.GET and CACHE.LEASE for which a value that lacks one of the caller's tags is a miss, since their invalidation has
 * passed it by. Below feature level 9 the server has no STRICT, and the tags are compared here.
 */
import type { Entry } from '../../base/leases.js';
import { replyOf } from './cache-errors.js';

/** Resolves to the reply, with strings as text. */
export type Send = (words: readonly string[]) => Promise<unknown>;

type Tags = readonly string[];

const LACKS_STRICT = /^ERR (wrong number of arguments|value is not an integer)/;
/** The level can rise on a live connection, so STRICT is tried again after this many reads. */
const PLAIN_READS = 1000;

const hasAll = (own: Tags, tags: Tags): boolean => tags.every((tag) => own.includes(String(tag)));

/** Untyped callers also give one tag or a Set. Spreading a string would make a tag of each letter. */
export const tagList = (tags: string | Tags): string[] =>
  typeof tags === 'string' || typeof tags === 'number' ? [`${tags}`] : [...tags];

export class EntryReader {
  readonly #send: (words: readonly string[]) => Promise<Entry<string>>;
  readonly #tagsOf: (key: string) => Promise<Tags>;
  #plainReadsLeft = 0;

  constructor(send: Send) {
    this.#send = send as (words: readonly string[]) => Promise<Entry<string>>;
    this.#tagsOf = (key) => send(['CACHE.TAGS', key]) as Promise<Tags>;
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
    if (hasValue && !hasAll(await this.#tagsOf(key), tags)) await this.#send(['UNLINK', key]);
    return this.#checked(['CACHE.LEASE', key, `${leaseMs}`, ...tags], key, tags);
  }

  #fallBack(error: unknown): void {
    if (!LACKS_STRICT.test(replyOf(error))) throw error;
    this.#plainReadsLeft = PLAIN_READS;
  }

  /** The tags are read first, because a lease adds its own to those of a stale value. */
  async #checked(words: readonly string[], key: string, tags: Tags): Promise<Entry<string>> {
    if (tags.length === 0) return this.#send(words);
    const [own, entry] = await Promise.all([this.#tagsOf(key), this.#send(words)]);
    return entry[1] === null || hasAll(own, tags) ? entry : ['miss', null, entry[2]];
  }
}
