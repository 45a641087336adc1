/**
 * A waiter's pop is a write of its own, which the later requests of a script's client must not overtake. But they are
 * proposed before the leader has run the script. So they wait for a script that declares a key for which a client of
 * this node waits. They also wait for one that is new, or has ever woken a client through a key that it did not declare.
 */

import type { Blocking } from '../../blocking/blocking.js';
import type { WaitedKey } from '../../blocking/call.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import { nameOf } from '../scripts/needs.js';

/** A script's declaration is trusted after this many runs beside waiters. */
const RUNS_MIN = 3;
const NEVER_TRUSTED = Number.NEGATIVE_INFINITY;
const SCRIPTS_MAX = 1024;
/** Further keys count as undeclared. */
const KEYS_MAX = 256;

export class WakingScripts {
  readonly #blocking: Blocking;
  /** By script: its runs beside waiters, or NEVER_TRUSTED. */
  readonly #runs = new Map<string, number>();

  constructor(blocking: Blocking) {
    this.#blocking = blocking;
  }

  /** The declared keys that clients wait for. Undefined if it cannot wake anybody. */
  waitedKeys({ flags, keys, args }: ScriptRun): readonly WaitedKey[] | undefined {
    if (!this.#blocking.hasWaiters || (flags & NO_WRITES) !== 0) return undefined;
    return this.#blocking.waitedAmong((keys.length === 0 ? args : keys).slice(0, KEYS_MAX));
  }

  /** Whether it may wake a client that came before it. `read` is the acceptor's count of reads at its arrival. */
  mayWake(run: ScriptRun, waited: readonly WaitedKey[], read: number): boolean {
    return waited.some((key) => key.hasWaiterSince(read)) || (this.#runs.get(nameOf(run)) ?? 0) < RUNS_MIN;
  }

  /** `waited` is the result of `waitedKeys` before the run. */
  note(run: ScriptRun, waited: readonly WaitedKey[], { hasWoken }: ScriptResult): void {
    // A client may have begun to wait for a declared key meanwhile.
    const isUndeclared = hasWoken === true && waited.length === 0 && (this.waitedKeys(run)?.length ?? 0) === 0;
    const runs = this.#runs.get(nameOf(run)) ?? 0;
    if (this.#runs.size >= SCRIPTS_MAX) this.#runs.clear();
    this.#runs.set(nameOf(run), isUndeclared ? NEVER_TRUSTED : runs + 1);
  }
}
