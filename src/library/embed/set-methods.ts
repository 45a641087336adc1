/** The embedded client's methods for sets. */
import { HashMethods } from './hash-methods.js';
import type { Key, MatchOptions, Value } from './words.js';

export class SetMethods extends HashMethods {
  /** Returns the number of new members. */
  sadd(key: Key, ...members: Value[]): Promise<number> {
    return this.callWords(['SADD', key, ...members]);
  }

  /** Returns the number of members removed. */
  srem(key: Key, ...members: Value[]): Promise<number> {
    return this.callWords(['SREM', key, ...members]);
  }

  scard(key: Key): Promise<number> {
    return this.call('SCARD', key);
  }

  /** Empty if the key does not exist. */
  smembers(key: Key): Promise<Set<string>> {
    return this.call('SMEMBERS', key);
  }

  /** Returns an array, because a `Set` would compare buffers by identity. */
  async smembersBytes(key: Key): Promise<Buffer[]> {
    return [...(await this.callBytes<Set<Buffer>>('SMEMBERS', key))];
  }

  async sisMember(key: Key, member: Value): Promise<boolean> {
    return (await this.call('SISMEMBER', key, member)) === 1;
  }

  async smisMember(key: Key, ...members: Value[]): Promise<boolean[]> {
    return (await this.callWords<number[]>(['SMISMEMBER', key, ...members])).map((found) => found === 1);
  }

  /** Returns false if the member is not in `key`. */
  async smove(key: Key, to: Key, member: Value): Promise<boolean> {
    return (await this.call('SMOVE', key, to, member)) === 1;
  }

  /** Removes and returns up to `count` random members. */
  async spop(key: Key, count = 1): Promise<string[]> {
    return [...(await this.call<Set<string>>('SPOP', key, count))];
  }

  /** Up to `count` distinct random members. A negative count allows repeats. */
  srandMember(key: Key, count = 1): Promise<string[]> {
    return this.call('SRANDMEMBER', key, count);
  }

  sinter(...keys: Key[]): Promise<Set<string>> {
    return this.callWords(['SINTER', ...keys]);
  }

  /** Replaces `to` with the result, and returns its size. */
  sinterStore(to: Key, ...keys: Key[]): Promise<number> {
    return this.callWords(['SINTERSTORE', to, ...keys]);
  }

  /** The result's size, counted up to `limit` unless that is 0. */
  sinterCard(keys: readonly Key[], limit = 0): Promise<number> {
    return this.#count('SINTERCARD', keys, limit);
  }

  sunion(...keys: Key[]): Promise<Set<string>> {
    return this.callWords(['SUNION', ...keys]);
  }

  /** Replaces `to` with the result, and returns its size. */
  sunionStore(to: Key, ...keys: Key[]): Promise<number> {
    return this.callWords(['SUNIONSTORE', to, ...keys]);
  }

  /** The result's size, counted up to `limit` unless that is 0. */
  sunionCard(keys: readonly Key[], limit = 0): Promise<number> {
    return this.#count('SUNIONCARD', keys, limit);
  }

  /** The members of the first set that are in none of the others. */
  sdiff(...keys: Key[]): Promise<Set<string>> {
    return this.callWords(['SDIFF', ...keys]);
  }

  /** Replaces `to` with the result, and returns its size. */
  sdiffStore(to: Key, ...keys: Key[]): Promise<number> {
    return this.callWords(['SDIFFSTORE', to, ...keys]);
  }

  /** The result's size, counted up to `limit` unless that is 0. */
  sdiffCard(keys: readonly Key[], limit = 0): Promise<number> {
    return this.#count('SDIFFCARD', keys, limit);
  }

  async #count(command: string, keys: readonly Key[], limit: number): Promise<number> {
    if (!Array.isArray(keys)) throw new TypeError('expected an array of keys');
    return this.callWords([command, keys.length, ...keys, 'LIMIT', limit]);
  }

  /** Iterates over the members. A member that exists throughout the iteration is yielded at least once. */
  async *sscan(key: Key, options: MatchOptions = {}): AsyncGenerator<string, void, undefined> {
    for await (const page of this.scanPages(['SSCAN', key], options)) yield* page;
  }
}
