/**
 * Remembers how scripts behaved in their last runs. A script that has not written lately is first tried as a read,
 * which needs neither all shards nor the log.
 */
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptRun } from '../runner/run.js';
import { nameOf } from '../scripts/needs.js';

/** After this many runs in a row without a write, a script is tried as a read again. */
const IDLE_RUNS_MAX = 4;
const NEVER_WROTE = -1;
const SCRIPTS_MAX = 1024;

export const mayWrite = ({ flags, conditions }: ScriptRun): boolean =>
  (flags & NO_WRITES) === 0 && conditions.writeRefusal === undefined;

export class WritingScripts {
  /** By script: how many more runs without a write it takes until it is tried as a read again, or NEVER_WROTE. */
  readonly #left = new Map<string, number>();

  writesLately(run: ScriptRun): boolean {
    return (this.#leftOf(run) ?? 0) > 0;
  }

  hasWritten(run: ScriptRun): boolean {
    return (this.#leftOf(run) ?? NEVER_WROTE) >= 0;
  }

  /** Whether it may write, and has not run here yet. */
  isNew(run: ScriptRun): boolean {
    return this.#leftOf(run) === undefined;
  }

  #leftOf(run: ScriptRun): number | undefined {
    return mayWrite(run) ? this.#left.get(nameOf(run)) : NEVER_WROTE;
  }

  note(run: ScriptRun, hasWritten: boolean): void {
    const name = nameOf(run);
    const left = this.#left.get(name) ?? NEVER_WROTE;
    if (this.#left.size >= SCRIPTS_MAX) this.#left.clear();
    this.#left.set(name, hasWritten ? IDLE_RUNS_MAX : left - Number(left > 0));
  }
}
