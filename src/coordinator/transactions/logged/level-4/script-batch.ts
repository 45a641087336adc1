/**
 * Consecutive units of an entry that are one script each, of one client. They run in bursts while the shards are idle.
 * How they are grouped differs between replicas, and changes no result.
 */

import type { Steps } from '../../../../acceptor/scheduling/slices.js';
import type { ScriptExecutor } from '../../scripts/executor.js';
import type { ScriptRequest } from '../../scripts/task.js';
import type { ScriptRoom } from './script-room.js';

const SCRIPTS_MAX = 32;

export class ScriptBatch {
  readonly #executor: ScriptExecutor;
  #requests: ScriptRequest[] = [];

  constructor(executor: ScriptExecutor) {
    this.#executor = executor;
  }

  /** Whether the request may follow those that are here. */
  takes({ client }: ScriptRequest): boolean {
    const requests = this.#requests;
    return requests.length === 0 || (requests.length < SCRIPTS_MAX && requests[0]?.client === client);
  }

  add(request: ScriptRequest): void {
    this.#requests.push(request);
  }

  /** Runs or submits all of them, in order. */
  *submit(room: ScriptRoom): Steps<void> {
    const requests = this.#requests;
    this.#requests = [];
    while (requests.length !== 0) {
      const burst = requests.length > 1 ? this.#executor.tryLoggedBurst(requests, room.left) : undefined;
      requests.splice(0, burst?.answered ?? 0);
      const isAlone = burst === undefined || burst.answered === 0 || burst.hasAborted;
      if (isAlone) this.#executor.submit(requests.shift() as ScriptRequest);
      yield;
    }
  }
}
