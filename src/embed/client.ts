/** The client of an embedded server: `call` runs any command, and the common ones have typed methods. */
import type { Reply } from '../acceptor/in-process/reply-parser.js';
import type { Word } from '../acceptor/in-process/request-writer.js';
import { msOf, type Span } from './span.js';

export type Key = string | Uint8Array;
export type Value = string | number | bigint | Uint8Array;

export interface ClientOptions {
  readonly database?: number;
  /** As CLIENT LIST shows it. */
  readonly name?: string;
}

/** The transport: an in-process client (acceptor/in-process/client.ts). */
interface Caller {
  call(words: readonly Word[], wantsBytes?: boolean): Promise<Reply>;
  ready(): Promise<void>;
  readonly pending: number;
  readonly isClosed: boolean;
  close(): Promise<void>;
}

export interface SetOptions {
  /** Time to live. */
  readonly ttl?: Span;
  /** Absolute expiry time. */
  readonly expiresAt?: Date;
  /** Keeps the key's current expiry. */
  readonly keepTtl?: boolean;
  /** Sets the key only if it does not exist (`new`), or only if it does (`existing`). */
  readonly onlyIf?: 'new' | 'existing';
}

export interface ScanOptions {
  /** A glob-style pattern. */
  readonly match?: string;
  readonly type?: string;
  /** How many keys each SCAN call examines. */
  readonly count?: number;
}

export class Client implements AsyncDisposable {
  readonly #client: Caller;

  constructor(client: Caller) {
    this.#client = client;
  }

  /** Runs a command, decoding the reply's strings as text. An error reply rejects with a `ReplyError`. */
  call<T extends Reply = Reply>(...words: Word[]): Promise<T> {
    return this.#client.call(words) as Promise<T>;
  }

  /** Like `call`, but returns strings as `Buffer`s. */
  callBytes<T extends Reply = Reply>(...words: Word[]): Promise<T> {
    return this.#client.call(words, true) as Promise<T>;
  }

  /** Backpressure: resolves when there is capacity for more calls, which is at once unless many are pending. */
  ready(): Promise<void> {
    return this.#client.ready();
  }

  /** The number of unanswered calls. */
  get pending(): number {
    return this.#client.pending;
  }

  get isClosed(): boolean {
    return this.#client.isClosed;
  }

  /** Closes the connection once all calls have been answered. */
  close(): Promise<void> {
    return this.#client.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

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
  getSet(key: Key, value: Value, options: SetOptions = {}): Promise<string | null> {
    return this.call('SET', key, value, ...wordsOf(options), 'GET');
  }

  getDel(key: Key): Promise<string | null> {
    return this.call('GETDEL', key);
  }

  mget(...keys: Key[]): Promise<(string | null)[]> {
    return this.call('MGET', ...keys);
  }

  async mset(values: Readonly<Record<string, Value>> | Iterable<readonly [Key, Value]>): Promise<void> {
    const entries = Symbol.iterator in values ? [...values] : Object.entries(values);
    await this.call('MSET', ...entries.flat());
  }

  /** Returns the number of keys deleted. */
  del(...keys: Key[]): Promise<number> {
    return this.call('DEL', ...keys);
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
    const ms = await this.call<number>('PTTL', key);
    if (ms === -2) return undefined;
    return ms === -1 ? Number.POSITIVE_INFINITY : ms;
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
  async *scan({ match, type, count }: ScanOptions = {}): AsyncGenerator<string, void, undefined> {
    const words: Word[] = [];
    if (match !== undefined) words.push('MATCH', match);
    if (type !== undefined) words.push('TYPE', type);
    if (count !== undefined) words.push('COUNT', count);
    let cursor = '0';
    do {
      const [next, keys] = await this.call<[string, string[]]>('SCAN', cursor, ...words);
      yield* keys;
      cursor = next;
    } while (cursor !== '0');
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

  ping(): Promise<'PONG'> {
    return this.call('PING');
  }

  /** INFO's text, or that of some of its sections. */
  info(...sections: string[]): Promise<string> {
    return this.call('INFO', ...sections);
  }
}

function wordsOf({ ttl, expiresAt, keepTtl = false, onlyIf }: SetOptions): Word[] {
  const words: Word[] = [];
  if (ttl !== undefined) words.push('PX', msOf(ttl));
  if (expiresAt !== undefined) words.push('PXAT', expiresAt.getTime());
  if (keepTtl) words.push('KEEPTTL');
  if (onlyIf !== undefined) words.push(onlyIf === 'new' ? 'NX' : 'XX');
  return words;
}
