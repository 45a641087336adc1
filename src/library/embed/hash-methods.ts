/** The embedded client's methods for hashes and field expiry. */

import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { Connection } from './connection.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { msOf, type Span } from './span.js';
import {
  type ExpiryOptions,
  expiryWords,
  type Key,
  type MatchOptions,
  type Pairs,
  pairWords,
  timeOf,
  type Value,
} from './words.js';

export interface HashSetOptions extends ExpiryOptions {
  /** Sets the fields only if none of them exists (`new`), or only if all do (`existing`). */
  readonly onlyIf?: 'new' | 'existing';
}

export interface HashGetOptions extends Omit<ExpiryOptions, 'keepTtl'> {
  /** Removes the fields' expiry. */
  readonly persist?: boolean;
}

export interface FieldExpireOptions {
  /** Only for a field without an expiry (`new`), with one (`existing`), or if the new one is `later` or `earlier`. */
  readonly onlyIf?: 'new' | 'existing' | 'later' | 'earlier';
}

const CONDITIONS = { new: 'NX', existing: 'XX', later: 'GT', earlier: 'LT' } as const;

const HASH_SET_OPTIONS: OptionNames<HashSetOptions> = {
  ttl: true,
  expiresAt: true,
  keepTtl: true,
  onlyIf: ['new', 'existing'],
};
const HASH_GET_OPTIONS: OptionNames<HashGetOptions> = { ttl: true, expiresAt: true, persist: true };
const EXPIRE_OPTIONS: OptionNames<FieldExpireOptions> = { onlyIf: ['new', 'existing', 'later', 'earlier'] };

export class HashMethods extends Connection {
  hget(key: Key, field: Key): Promise<string | null> {
    return this.call('HGET', key, field);
  }

  hgetBytes(key: Key, field: Key): Promise<Buffer | null> {
    return this.callBytes('HGET', key, field);
  }

  hmget(key: Key, ...fields: Key[]): Promise<(string | null)[]> {
    return this.callWords(['HMGET', key, ...fields]);
  }

  /** Empty if the key does not exist. */
  hgetAll(key: Key): Promise<Map<string, string>> {
    return this.call('HGETALL', key);
  }

  /** Returns pairs, because a `Map` would compare buffers by identity. */
  async hgetAllBytes(key: Key): Promise<[field: Buffer, value: Buffer][]> {
    return [...(await this.callBytes<Map<Buffer, Buffer>>('HGETALL', key))];
  }

  hgetDel(key: Key, ...fields: Key[]): Promise<(string | null)[]> {
    return this.callWords(['HGETDEL', key, ...fieldWords(fields)]);
  }

  /** Reads fields and changes their expiry. */
  async hgetEx(key: Key, fields: readonly Key[], options: HashGetOptions): Promise<(string | null)[]> {
    checkOptionNames(options, HASH_GET_OPTIONS);
    const persist = options.persist === true ? ['PERSIST'] : [];
    return this.callWords(['HGETEX', key, ...expiryWords(options), ...persist, ...fieldWords(fields)]);
  }

  /** Sets fields and removes their expiry. Returns the number of new fields. */
  async hset(key: Key, ...fields: [field: Key, value: Value] | [values: Pairs]): Promise<number> {
    return this.callWords(['HSET', key, ...(fields.length === 1 ? pairWords(fields[0]) : fields)]);
  }

  /** Sets fields and their expiry. Returns false, and sets none, if `onlyIf` was not met. */
  async hsetEx(key: Key, values: Pairs, options: HashSetOptions): Promise<boolean> {
    checkOptionNames(options, HASH_SET_OPTIONS);
    const words = expiryWords(options);
    if (options.onlyIf !== undefined) words.push(options.onlyIf === 'new' ? 'FNX' : 'FXX');
    const pairs = pairWords(values);
    return (await this.callWords(['HSETEX', key, ...words, 'FIELDS', pairs.length / 2, ...pairs])) === 1;
  }

  /** Returns the number of fields deleted. */
  hdel(key: Key, ...fields: Key[]): Promise<number> {
    return this.callWords(['HDEL', key, ...fields]);
  }

  async hexists(key: Key, field: Key): Promise<boolean> {
    return (await this.call('HEXISTS', key, field)) === 1;
  }

  hlen(key: Key): Promise<number> {
    return this.call('HLEN', key);
  }

  hstrlen(key: Key, field: Key): Promise<number> {
    return this.call('HSTRLEN', key, field);
  }

  hkeys(key: Key): Promise<string[]> {
    return this.call('HKEYS', key);
  }

  hvals(key: Key): Promise<string[]> {
    return this.call('HVALS', key);
  }

  hincrBy(key: Key, field: Key, by: number | bigint): Promise<number> {
    return this.call('HINCRBY', key, field, by);
  }

  async hincrByFloat(key: Key, field: Key, by: number): Promise<number> {
    return Number(await this.call('HINCRBYFLOAT', key, field, by));
  }

  /** Up to `count` distinct random fields. A negative count allows repeats. */
  hrandField(key: Key, count = 1): Promise<string[]> {
    return this.call('HRANDFIELD', key, count);
  }

  /** For each field: false if it does not exist or `onlyIf` was not met. A TTL of 0 deletes the field. */
  async hexpire(key: Key, fields: readonly Key[], ttl: Span, options: FieldExpireOptions = {}): Promise<boolean[]> {
    return this.#expire(['HPEXPIRE', key, msOf(ttl)], fields, options);
  }

  hexpireAt(key: Key, fields: readonly Key[], at: Date, options: FieldExpireOptions = {}): Promise<boolean[]> {
    return this.#expire(['HPEXPIREAT', key, at.getTime()], fields, options);
  }

  async #expire(head: readonly Word[], fields: readonly Key[], options: FieldExpireOptions): Promise<boolean[]> {
    checkOptionNames(options, EXPIRE_OPTIONS);
    const { onlyIf } = options;
    const condition = onlyIf === undefined ? [] : [CONDITIONS[onlyIf]];
    return (await this.callWords<number[]>([...head, ...condition, ...fieldWords(fields)])).map((code) => code > 0);
  }

  /** Removes each field's expiry: false if it had none. */
  async hpersist(key: Key, ...fields: Key[]): Promise<boolean[]> {
    return (await this.callWords<number[]>(['HPERSIST', key, ...fieldWords(fields)])).map((code) => code === 1);
  }

  /** Each field's time to live in milliseconds: `Infinity` without an expiry, undefined if it does not exist. */
  async httl(key: Key, ...fields: Key[]): Promise<(number | undefined)[]> {
    return (await this.callWords<number[]>(['HPTTL', key, ...fieldWords(fields)])).map(timeOf);
  }

  /** Like `httl`, but as Unix time in milliseconds. */
  async hexpireTime(key: Key, ...fields: Key[]): Promise<(number | undefined)[]> {
    return (await this.callWords<number[]>(['HPEXPIRETIME', key, ...fieldWords(fields)])).map(timeOf);
  }

  /** Iterates over the fields. A field that exists throughout the iteration is yielded at least once. */
  async *hscan(key: Key, options: MatchOptions = {}): AsyncGenerator<[field: string, value: string], void, undefined> {
    for await (const page of this.scanPages(['HSCAN', key], options)) {
      for (let i = 0; i < page.length; i += 2) yield [page[i] as string, page[i + 1] as string];
    }
  }
}

function fieldWords(fields: readonly Key[]): Word[] {
  // Spreading a string or a buffer would name one field per character.
  if (!Array.isArray(fields)) throw new TypeError('expected an array of fields');
  return ['FIELDS', fields.length, ...fields];
}
