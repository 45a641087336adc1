/**
 * Runs scripts on the acceptor, and aborts those that would delay other clients.
 *
 * Next: attempt.ts, then runner/runner.ts.
 */

import { performance } from 'node:perf_hooks';
import type { Command } from '../../../config/commands/table.js';
import type { Supervisor } from '../../lua/index.js';
import { callsOf, usedKeys } from '../runner/declared-keys.js';
import type { ScriptHost, ScriptResult } from '../runner/run.js';
import type { Execution } from '../scheduler/execution.js';
import { Abort, type AbortReason } from '../session/abort.js';
import { attempt, attemptInJournal } from './attempt.js';
import { checkSourceSize, JOB_STEPS } from './limits.js';
import type { ScriptTask } from './task.js';

/**
 * A script is long once it has exceeded both of these. Time alone would make any script long that V8 has not optimized
 * yet.
 */
const BUDGET_STEPS = 60_000;
const BUDGET_MS = 0.5;
/** A script is also long after this time, because steps do not reflect what a command costs. */
const SLOW_MS = 3;
const BYTES_MAX = 4 * 1024 ** 2;

export class Inline implements ScriptHost, Supervisor {
  readonly interval = 1000;
  maxBytes = 0;
  #task: ScriptTask | undefined;
  /** The times of the first and the last check. Short scripts read no clock. */
  #since = 0;
  #checkedAt = 0;
  /** The longest gap between two checks does not count: it may be a garbage collection or another process. */
  #longestMs = 0;
  #steps = 0;
  #jobSteps = 0;

  run(task: ScriptTask, execution: Execution, maxMemory: number): ScriptResult | AbortReason {
    return this.#supervise(attempt, task, execution, maxMemory);
  }

  /** See `attemptInJournal`. */
  runInJournal(task: ScriptTask, execution: Execution, maxMemory: number): ScriptResult | AbortReason {
    return this.#supervise(attemptInJournal, task, execution, maxMemory);
  }

  #supervise(
    run: typeof attempt,
    task: ScriptTask,
    execution: Execution,
    maxMemory: number,
  ): ScriptResult | AbortReason {
    this.#task = task;
    this.#since = 0;
    this.#longestMs = 0;
    this.#steps = 0;
    this.#jobSteps = 0;
    this.maxBytes = Math.min(BYTES_MAX, maxMemory);
    execution.onStep = this.#onJobStep;
    const result = run(task, execution.session, this);
    execution.onStep = undefined;
    this.#task = undefined;
    // Other nodes may have room for this logged script's journal. Only a script thread can find out how it ends there
    // (threads/rehearsal.ts).
    if (result === 'full' && task.logged !== undefined) return 'long';
    if (result !== 'stack') return result;
    if (execution.ports.some(({ engine }) => engine.exports.isChanging() !== 0))
      throw new Error('stack overflow in the engine');
    return 'long';
  }

  check(steps: number, bytes: number): void {
    // Work is charged before it is done, so a jump announces one long operation.
    if (bytes > this.maxBytes || steps - this.#steps > BUDGET_STEPS) throw new Abort('long');
    const now = performance.now();
    if (this.#since === 0) this.#since = now;
    else this.#longestMs = Math.max(this.#longestMs, now - this.#checkedAt);
    this.#checkedAt = now;
    this.#steps = steps;
    const limit = steps + this.#jobSteps > BUDGET_STEPS ? BUDGET_MS : SLOW_MS;
    if (now - this.#since - this.#longestMs > limit) throw new Abort('long');
  }

  readonly #onJobStep = (): void => {
    this.#jobSteps += JOB_STEPS;
    this.check(this.#steps, 0);
  };

  ask(command: Command, args: readonly string[], protocol: number): string {
    return (this.#task as ScriptTask).ask(command, args, protocol);
  }

  get isProbe(): boolean {
    return this.#task?.isProbe === true;
  }

  beforeWrite(): void {
    if (this.isProbe) throw new Abort('write');
  }

  readonly beforeCompile = checkSourceSize;
  /** These are offered here because they need Lua's parser, which is loaded with this file. */
  readonly usedKeys = usedKeys;
  readonly callsOf = callsOf;

  /**
   * Deep recursion needs the large stack of a script thread. An overflow in the engine would cost a shard its data, and
   * one in V8's own code the process.
   */
  beforeDeepCall(): void {
    throw new Abort('long');
  }
}
