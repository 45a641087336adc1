/** Reads keys from a running server with SCAN. Other clients may change them meanwhile. */
import { type Reply, ReplyError } from '../../acceptor/in-process/reply-parser.js';
import type { Link } from './link.js';
import type { Entry, Source } from './source.js';

/** SCAN's COUNT. */
const COUNT = 512;
const GONE = -2;

export class ServerSource implements Source {
  readonly #link: Link;
  #keys = 0;
  #read = 0;

  constructor(link: Link) {
    this.#link = link;
  }

  get share(): number | undefined {
    return this.#keys === 0 ? undefined : Math.min(1, this.#read / this.#keys);
  }

  /** The key count of each non-empty database. */
  async #databases(): Promise<ReadonlyMap<number, number>> {
    const info = String(await this.#link.call('INFO', 'keyspace'));
    return new Map([...info.matchAll(/^db(\d+):keys=(\d+)/gm)].map(([, db, keys]) => [Number(db), Number(keys)]));
  }

  async *#scan(): AsyncGenerator<readonly [database: number, keys: readonly Buffer[]]> {
    const databases = await this.#databases();
    this.#keys = [...databases.values()].reduce((sum, keys) => sum + keys, 0);
    for (const database of databases.keys()) {
      await this.#link.call('SELECT', database);
      let cursor = '0';
      do {
        const [next, keys] = (await this.#link.call('SCAN', cursor, 'COUNT', COUNT)) as [Buffer, Buffer[]];
        if (keys.length !== 0) yield [database, keys];
        cursor = String(next);
      } while (cursor !== '0');
    }
  }

  /** Runs each command on each key, pipelined, and returns the replies in order. */
  async #ask(keys: readonly Buffer[], ...commands: readonly string[]): Promise<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const key of keys) for (const command of commands) this.#link.send([command, key], (r) => replies.push(r));
    await this.#link.answered();
    return replies;
  }

  async countUnsupported(): Promise<Readonly<Record<string, number>>> {
    const counts: Record<string, number> = {};
    for await (const [, keys] of this.#scan()) {
      for (const reply of await this.#ask(keys, 'TYPE')) {
        const type = String(reply);
        if (type !== 'string' && type !== 'none') counts[type] = (counts[type] ?? 0) + 1;
      }
    }
    return counts;
  }

  async *read(): AsyncGenerator<readonly Entry[]> {
    for await (const [database, keys] of this.#scan()) {
      const replies = await this.#ask(keys, 'GET', 'PTTL');
      this.#read += keys.length;
      yield keys.flatMap((key, i) => {
        const value = replies[2 * i];
        const ttl = replies[2 * i + 1] as number;
        if (value instanceof ReplyError && value.code !== 'WRONGTYPE') throw value;
        return !Buffer.isBuffer(value) || ttl === GONE ? [] : [{ database, key, value, ttl: ttl < 0 ? 0 : ttl || 1 }];
      });
    }
  }
}
