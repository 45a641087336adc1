/** The client of an embedded server. This file has its transactions, locks and cached loads; it inherits the methods of single commands. */

import type { Reply } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { Cache } from './cache.js';
import { directBackend } from './cache-backend.js';
import type { CachedOptions, InvalidateOptions, Load } from './cache-options.js';
import type { Caller } from './connection.js';
import { KeyMethods } from './key-methods.js';
import { Lock, type LockOptions } from './lock.js';
import { createMulti, type Multi, WatchError } from './multi.js';
import { checkOptionNames } from './option-names.js';
import { type Key, type Keys, keyWords } from './words.js';

export interface ClientOptions {
  readonly database?: number;
  /** As CLIENT LIST shows it. */
  readonly name?: string;
}

export interface TransactionOptions {
  /** Rejects with a `WatchError` after this many conflicts. The default is 1000. */
  readonly attempts?: number;
}

/** See transport.ts. */
interface Transactor extends Caller {
  callAtomically(requests: readonly (readonly Word[])[], wantsBytes: boolean): Promise<Reply[] | null>;
  fork(): Promise<Transactor>;
}

const ATTEMPTS = 1000;

export class Client extends KeyMethods {
  readonly #transport: Transactor;
  readonly #cache = new Cache(directBackend((words) => this.callWords(words)));

  constructor(transport: Transactor) {
    super(transport);
    this.#transport = transport;
  }

  /** The key's value, or else that of `load`, which only one caller runs. See docs/guide/caching.md. */
  cached<T>(key: string, options: CachedOptions, load: Load<T>): Promise<T> {
    return this.#cache.cached(key, options, load);
  }

  /** Deletes all keys that have one of the tags, at once. */
  invalidate(tags: string | readonly string[], options?: InvalidateOptions): Promise<void> {
    return this.#cache.invalidate(tags, options);
  }

  /** Takes the lock `key` for a lease. Null if another owner still has it after `wait`. See docs/guide/locks.md. */
  lock(key: Key, options: LockOptions): Promise<Lock | null> {
    return Lock.acquire(this, key, options);
  }

  /** Collects commands that `exec()` then runs atomically. */
  multi(): Multi {
    return createMulti((requests, wantsBytes) => this.#transport.callAtomically(requests, wantsBytes));
  }

  /**
   * Watches `keys` and calls `work`, which reads through `tx` and writes with `tx.multi()...exec()`. If a key has
   * changed by then, nothing is written and `work` is called again. Returns the result of its last call.
   */
  async transaction<T>(keys: Keys, work: (tx: Client) => T | Promise<T>, options: TransactionOptions = {}): Promise<T> {
    checkOptionNames(options, { attempts: true });
    const watched = keyWords(keys);
    // WATCH belongs to a connection, and concurrent transactions must not share theirs.
    const tx = new Client(await this.#transport.fork());
    try {
      for (let left = options.attempts ?? ATTEMPTS; ; left--) {
        if (watched.length !== 0) await tx.callWords(['WATCH', ...watched]);
        try {
          return await work(tx);
        } catch (error) {
          if (!(error instanceof WatchError && left > 1)) throw error;
        }
      }
    } finally {
      await tx.close();
    }
  }
}
