/**
 * A waiter's pop is a write of its own, which the later requests of a script's client must not overtake. But they are
 * proposed before the leader has run the script. So while clients of this node wait, this predicts from a script's keys
 * and its last runs what may follow it. After a wrong guess, a waiter is served as if it had begun to wait a little later.
 */

import { elementsPushedBy } from '../../../config/commands/blocking.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { FRAME_SIZE } from '../../../engine/layout/batch.js';
import { FrameArguments } from '../../../rings/messages/frames.js';
import type { Blocking } from '../../blocking/blocking.js';
import type { WaitedKey } from '../../blocking/call.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import { nameOf } from '../scripts/needs.js';
import { viewsOf } from '../scripts/transaction-parts.js';
import { segmentAt } from '../session/recording.js';

/** A script is predictable after this many runs in a row without a surprise. A surprise adds PENALTY_RUNS. */
const RUNS_MIN = 3;
const PENALTY_RUNS = 64;
const SCRIPTS_MAX = 1024;
/** Further keys count as undeclared, and a script with more bytes of commands is not searched. */
const KEYS_MAX = 256;
const SEARCHED_BYTES = 64 * 1024;

export interface Forecast {
  /** Before its reply, `only pushes` lets further scripts follow unless they `may wake`. `may wake` lets nothing follow. */
  readonly kind: 'wakes nobody' | 'only pushes' | 'may wake';
  /** Its keys that clients wait for, by name. */
  readonly waited: ReadonlyMap<string, WaitedKey>;
}

/** Runs in a row: without waited keys and without a wake-up; with waited keys, to which it has at most pushed. */
interface Runs {
  quiet: number;
  pushing: number;
}

export class WakingScripts {
  readonly #blocking: Blocking;
  readonly #runs = new Map<string, Runs>();

  constructor(blocking: Blocking) {
    this.#blocking = blocking;
  }

  /** Undefined if it cannot wake anybody. `read` is the acceptor's count of reads when the script arrived. */
  forecast(run: ScriptRun, read: number): Forecast | undefined {
    if (!this.#blocking.hasWaiters || (run.flags & NO_WRITES) !== 0) return undefined;
    const { quiet = 0, pushing = 0 } = this.#runs.get(nameOf(run)) ?? {};
    const waited = this.#blocking.waitedAmong((run.keys.length === 0 ? run.args : run.keys).slice(0, KEYS_MAX));
    if (waited.size === 0) return { kind: quiet >= RUNS_MIN ? 'wakes nobody' : 'may wake', waited };
    if (pushing >= RUNS_MIN) return { kind: 'only pushes', waited };
    return { kind: [...waited.values()].some((key) => key.hasWaiterSince(read)) ? 'may wake' : 'wakes nobody', waited };
  }

  note(run: ScriptRun, { waited }: Forecast, { hasWoken, commands }: ScriptResult): void {
    const runs = this.#runs.get(nameOf(run)) ?? { quiet: 0, pushing: 0 };
    if (this.#runs.size >= SCRIPTS_MAX) this.#runs.clear();
    this.#runs.set(nameOf(run), runs);
    // A client may have begun to wait for a declared key meanwhile.
    const isSurprise =
      hasWoken === true && waited.size === 0 && this.#blocking.waitedAmong(run.keys.slice(0, KEYS_MAX)).size === 0;
    runs.quiet = isSurprise ? -PENALTY_RUNS : runs.quiet + 1;
    if (waited.size === 0 || commands === undefined) return;
    const names = [...waited].flatMap(([name, key]) => (key.hasTakers ? [Buffer.from(name, 'latin1')] : []));
    runs.pushing = onlyPushes(commands, names) ? runs.pushing + 1 : -PENALTY_RUNS;
  }
}

/** Whether all commands that name one of the keys push one element. */
function onlyPushes(commands: Uint8Array, names: readonly Buffer[]): boolean {
  if (commands.length > SEARCHED_BYTES) return false;
  const segments = viewsOf(commands);
  for (let at = 0; at < commands.length; ) {
    const { start, end } = segmentAt(segments, at);
    for (at = start; at < end; at += segments.view.getUint32(at + FRAME_SIZE, true)) {
      const args = new FrameArguments(commands, at);
      if (elementsPushedBy(commandById(args.command) as Command, args.left) === 1) continue;
      for (; args.left !== 0; args.skip()) {
        const arg = args.peek();
        if (names.some((name) => name.length === arg.length && name.equals(arg))) return false;
      }
    }
  }
  return true;
}
