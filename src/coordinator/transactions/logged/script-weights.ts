/**
 * Predicts how long a script holds up the leader's queue, from its last runs. The leader waits for a commit before a long
 * script, and after many bytes. The other clients of the script's node wait too, so a client proposes no further unit while
 * its scripts in flight weigh WEIGHT_MAX (client-order.ts). Weights are in bytes of the log.
 */
import { RUN_BYTES } from '../../../rings/messages/leader-run.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import { nameOf } from '../scripts/needs.js';

export const WEIGHT_MAX: number = 4 * RUN_BYTES;
const LONG = WEIGHT_MAX / 2;
/**
 * The weight of a script until its first run has ended. That run itself weighs nothing, since some clients never repeat
 * a script.
 */
const UNKNOWN = WEIGHT_MAX / 16;
const BYTES_PER_MICROSECOND = 16;
const SCRIPTS_MAX = 1024;

export class ScriptWeights {
  readonly #byName = new Map<string, number>();

  /** Call once for each run that is proposed. */
  take(run: ScriptRun): number {
    const weight = this.#byName.get(nameOf(run));
    if (weight === undefined) this.#set(run, UNKNOWN);
    return weight ?? 0;
  }

  /** If it only reads, such a script had better wait for its client's writes than go along with them. */
  isHeavy(run: ScriptRun): boolean {
    return (this.#byName.get(nameOf(run)) ?? 0) > UNKNOWN;
  }

  note(run: ScriptRun, { wasLong, reply, commands }: ScriptResult, micros: number): void {
    const ofTime = wasLong === true ? LONG : Math.min(Math.ceil(micros) * BYTES_PER_MICROSECOND, LONG);
    // A script near the time limit of the acceptor is long only in some of its runs.
    const least = this.isHeavy(run) ? Math.floor(Math.min(this.take(run), LONG) * 0.75) : 0;
    this.#set(run, Math.max(least, ofTime + reply.length + (commands?.length ?? 0)));
  }

  #set(run: ScriptRun, weight: number): void {
    if (this.#byName.size >= SCRIPTS_MAX) this.#byName.clear();
    this.#byName.set(nameOf(run), weight);
  }
}
