/**
 * Decides which thread serves a new TCP connection. The acceptor keeps none, because their requests
 * would overtake those that pass through an I/O thread. A thread starts when it gets its first connection.
 */

import { performance } from 'node:perf_hooks';
import { IS_CURRENT_NODE } from '../../../base/system/runtime.js';
import type { Environment } from '../../environment.js';
import { Inbox } from './inbox.js';
import { IoThread } from './io-thread.js';

/**
 * A thread gets this many plaintext connections before the next gets any, so that their requests share wake-ups. TLS
 * connections are spread at once, because encrypting for one of them can fill a core.
 */
const PLAIN_SHARE = 8;

export const CAN_TRANSFER_SOCKETS: boolean = IS_CURRENT_NODE && process.platform !== 'win32';

export class IoThreads {
  readonly #environment: Environment;
  readonly #threads = new Set<IoThread>();
  readonly #inbox: Inbox;
  /** How many threads may run. */
  #most = 0;

  /** `awaitsReplies`: see `PaceOptions`. */
  constructor(environment: Environment, awaitsReplies: () => boolean) {
    this.#inbox = new Inbox({
      roundMs: () => environment.config.current.ioThreadsBatchUs / 1000,
      now: () => performance.now(),
      awaitsReplies,
    });
    this.#environment = environment;
  }

  /** Call before the first connection. */
  enable(): void {
    const { config, log } = this.#environment;
    // As in Redis, the main thread counts as one.
    const wanted = config.current.ioThreads - 1;
    if (CAN_TRANSFER_SOCKETS) this.#most = wanted;
    else if (wanted !== 0) {
      log.notice('Going on without I/O threads: they need Node.js 26.10 or later, on a system other than Windows', {
        node: process.versions.node,
      });
    }
  }

  /** The number of connections of each running thread. */
  get sizes(): readonly number[] {
    return [...this.#threads].map(({ size }) => size);
  }

  /** Returns the thread for a socket that has just been accepted, or undefined if the acceptor keeps it. */
  choose(isSecure: boolean): IoThread | undefined {
    if (this.#most === 0) return undefined;
    let least: IoThread | undefined;
    for (const thread of this.#threads) {
      if (thread.size < (isSecure ? 1 : PLAIN_SHARE)) return thread;
      if (least === undefined || thread.size < least.size) least = thread;
    }
    return this.#threads.size === this.#most ? least : (this.#start() ?? least);
  }

  #start(): IoThread | undefined {
    try {
      const thread: IoThread = new IoThread(this.#inbox.bells, this.#inbox.pace, (error) =>
        this.#exited(thread, error),
      );
      this.#threads.add(thread);
      this.#inbox.add(thread);
      return thread;
    } catch (error) {
      this.#startNoMore(error as Error);
      return undefined;
    }
  }

  #exited(thread: IoThread, error: Error | undefined): void {
    this.#inbox.remove(thread);
    if (!this.#threads.delete(thread)) return;
    this.#environment.log.warning('An I/O thread has died, and its clients are disconnected', {
      clients: thread.size,
      action: 'none if this is rare: the clients can connect again',
    });
    if (error !== undefined) this.#environment.log.bug('an I/O thread has failed', error);
    if (!thread.hasWorked) this.#startNoMore(error);
  }

  #startNoMore(error: Error | undefined): void {
    this.#most = this.#threads.size;
    this.#environment.log.warning(`An I/O thread could not start: going on with ${this.#most}`, {
      ...(error === undefined ? {} : { error: error.message }),
      action: 'raise the limits on threads and open files, or lower io-threads',
    });
  }

  /** Ends the threads. Each has up to `limitMs` to write its remaining output. */
  async stop(limitMs: number): Promise<void> {
    const threads = [...this.#threads];
    this.#threads.clear();
    this.#most = 0;
    await Promise.all(threads.map((thread) => thread.stop(limitMs)));
  }
}
