/** The embedded client's methods for strings, keys and scripts. */

import type { Reply } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { JsonMethods } from './json-methods.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { msOf, type Span } from './span.js';
import {
  countedKeys,
  type ExpiryOptions,
  expiryWords,
  type Key,
  type Keys,
  type MatchOptions,
  type Pairs,
  pairWords,
  timeOf,
  type Value,
} from './words.js';

export interface SetOptions extends ExpiryOptions {
  /** Sets the key only if it does not exist (`new`), or only if it does (`existing`). */
  readonly onlyIf?: 'new' | 'existing';
}

export interface ScanOptions extends MatchOptions {
  readonly type?: string;
}

const SET_OPTIONS: OptionNames<SetOptions> = { ttl: true, expiresAt: true, keepTtl: true, onlyIf: ['new', 'existing'] };
const SCAN_OPTIONS: OptionNames<ScanOptions> = { match: true, count: true, type: true };

export class KeyMethods extends JsonMethods {
  get(key: Key): Promise<string | null> {
    return this.call('GET', key);
  }

  getBytes(key: Key): Promise<Buffer | null> {
    return this.callBytes('GET', key);
  }

  /** Whether the value was set: false if `onlyIf` was not met. */
  async set(key: Key, value: Value, options: SetOptions = {}): Promise<boolean> {
    return (await this.call('SET', key, value, ...wordsOf(options))) !== null;
  }

  /** Sets a value and returns the old one. */
  async getSet(key: Key, value: Value, options: SetOptions = {}): Promise<string | null> {
    return this.call('SET', key, value, ...wordsOf(options), 'GET');
  }

  getDel(key: Key): Promise<string | null> {
    return this.call('GETDEL', key);
  }

  mget(...keys: Key[]): Promise<(string | null)[]> {
    return this.call('MGET', ...keys);
  }

  async mset(values: Pairs): Promise<void> {
    await this.callWords(['MSET', ...pairWords(values)]);
  }

  /** Returns the number of keys deleted. */
  del(...keys: Key[]): Promise<number> {
    return this.call('DEL', ...keys);
  }

  /** Deletes the keys that match a glob-style pattern, and returns their number. */
  delMatch(pattern: string): Promise<number> {
    return this.call('DELMATCH', pattern);
  }

  /** Counts the keys that exist. A key given twice counts twice. */
  exists(...keys: Key[]): Promise<number> {
    return this.call('EXISTS', ...keys);
  }

  incr(key: Key): Promise<number> {
    return this.call('INCR', key);
  }

  incrBy(key: Key, by: number | bigint): Promise<number> {
    return this.call('INCRBY', key, by);
  }

  async incrByFloat(key: Key, by: number): Promise<number> {
    return Number(await this.call('INCRBYFLOAT', key, by));
  }

  decr(key: Key): Promise<number> {
    return this.call('DECR', key);
  }

  decrBy(key: Key, by: number | bigint): Promise<number> {
    return this.call('DECRBY', key, by);
  }

  /** The value's new length in bytes. */
  append(key: Key, value: Value): Promise<number> {
    return this.call('APPEND', key, value);
  }

  strlen(key: Key): Promise<number> {
    return this.call('STRLEN', key);
  }

  /** The bytes from `start` to `end`, inclusive. Negative offsets count from the end. */
  getRange(key: Key, start: number, end: number): Promise<string> {
    return this.call('GETRANGE', key, start, end);
  }

  setRange(key: Key, offset: number, value: Value): Promise<number> {
    return this.call('SETRANGE', key, offset, value);
  }

  /** Returns false if the key does not exist. */
  async expire(key: Key, ttl: Span): Promise<boolean> {
    return (await this.call('PEXPIRE', key, msOf(ttl))) === 1;
  }

  async expireAt(key: Key, at: Date): Promise<boolean> {
    return (await this.call('PEXPIREAT', key, at.getTime())) === 1;
  }

  /** Removes the key's expiry. Returns false if it had none. */
  async persist(key: Key): Promise<boolean> {
    return (await this.call('PERSIST', key)) === 1;
  }

  /** Remaining time to live in milliseconds: `Infinity` without an expiry, undefined if the key does not exist. */
  async ttl(key: Key): Promise<number | undefined> {
    return timeOf(await this.call<number>('PTTL', key));
  }

  /** The type of the key's value; `none` if the key does not exist. */
  type(key: Key): Promise<string> {
    return this.call('TYPE', key);
  }

  rename(key: Key, to: Key): Promise<'OK'> {
    return this.call('RENAME', key, to);
  }

  keys(pattern = '*'): Promise<string[]> {
    return this.call('KEYS', pattern);
  }

  /** Iterates over the keys. A key that exists throughout the iteration is yielded at least once. */
  async *scan(options: ScanOptions = {}): AsyncGenerator<string, void, undefined> {
    checkOptionNames(options, SCAN_OPTIONS);
    const { type, ...matching } = options;
    for await (const page of this.scanPages(['SCAN'], matching, type === undefined ? [] : ['TYPE', type])) yield* page;
  }

  dbSize(): Promise<number> {
    return this.call('DBSIZE');
  }

  flushDb(): Promise<'OK'> {
    return this.call('FLUSHDB');
  }

  flushAll(): Promise<'OK'> {
    return this.call('FLUSHALL');
  }

  /** Runs a Lua script. The server compiles each text only once. */
  eval<T extends Reply = Reply>(script: Value, keys: Keys = [], args: readonly Value[] = []): Promise<T> {
    return this.callWords(['EVAL', script, ...countedKeys(keys), ...args]);
  }

  /** Calls a function of a library that FUNCTION LOAD has stored. */
  fcall<T extends Reply = Reply>(name: string, keys: Keys = [], args: readonly Value[] = []): Promise<T> {
    return this.callWords(['FCALL', name, ...countedKeys(keys), ...args]);
  }

  ping(): Promise<'PONG'> {
    return this.call('PING');
  }

  /** INFO's text, or that of some of its sections. */
  info(...sections: string[]): Promise<string> {
    return this.call('INFO', ...sections);
  }
}

function wordsOf(options: SetOptions): Word[] {
  checkOptionNames(options, SET_OPTIONS);
  const words = expiryWords(options);
  if (options.onlyIf !== undefined) words.push(options.onlyIf === 'new' ? 'NX' : 'XX');
  return words;
}
