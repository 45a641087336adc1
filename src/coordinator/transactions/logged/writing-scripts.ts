/** The scripts that have written lately. Any other one is first tried as a read, which needs neither all shards nor the log. */
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptRun } from '../runner/run.js';
import { nameOf } from '../scripts/needs.js';

/** After this many runs in a row without a write, a script is tried as a read again. */
const IDLE_RUNS_MAX = 4;
const SCRIPTS_MAX = 1024;

export class WritingScripts {
  /** By script: how many more runs without a write it takes until it is tried as a read again. */
  readonly #left = new Map<string, number>();

  has(run: ScriptRun): boolean {
    return (run.flags & NO_WRITES) === 0 && run.conditions.writeRefusal === undefined && this.#left.has(nameOf(run));
  }

  note(run: ScriptRun, hasWritten: boolean): void {
    const name = nameOf(run);
    const left = hasWritten ? IDLE_RUNS_MAX : (this.#left.get(name) ?? 0) - 1;
    if (this.#left.size >= SCRIPTS_MAX) this.#left.clear();
    if (left > 0) this.#left.set(name, left);
    else this.#left.delete(name);
  }
}
