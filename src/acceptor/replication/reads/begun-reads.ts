/**
 * A read outside the log may still wait after its last check: for a lock round, a script thread or a busy shard. Later
 * entries overtake it meanwhile. That is harmless, unless they are the first steps of a unit with slot locks
 * (coordinator/partition/locks), so such a unit's entries wait for the reads that have begun.
 */

import type { ShardPort } from '../../shards/shard-port.js';
import type { LogPause } from './log-pause.js';

export interface BegunReadsOptions {
  readonly ports: readonly ShardPort[];
  readonly pause: LogPause;
  /** One promise for each client that has unfinished scripts or transactions outside the log. */
  readonly units: () => Promise<void>[];
}

export class BegunReads {
  readonly #options: BegunReadsOptions;
  readonly #commands = new Set<Promise<unknown>>();

  constructor(options: BegunReadsOptions) {
    this.#options = options;
  }

  /** Takes the answer of a command that the acceptor runs, and returns it. */
  note<T>(answer: T): T {
    if (answer instanceof Promise) {
      const forget = (): boolean => this.#commands.delete(answer);
      this.#commands.add(answer);
      answer.then(forget, forget);
    }
    return answer;
  }

  /** Resolves when no later entry can overtake the reads so far, except parked ones. Undefined if there are none. */
  letPass(): Promise<void> | undefined {
    const { ports, pause, units } = this.#options;
    const running = [...this.#commands, ...units()];
    const areTaken = pause.isIdle && ports.every((port) => port.queuedBytes === 0 && !port.hasBacklog);
    if (areTaken && running.length === 0) return undefined;
    // A pause ends only when the shards have taken all requests that were sent before.
    return Promise.allSettled(running).then(() => pause.during(async () => {}));
  }
}
