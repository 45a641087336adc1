/**
 * Runs scripts. A script starts on the acceptor (inline.ts), under a journal. If it cannot end there, it is aborted and
 * rolled back, and runs again:
 *
 *   it needs a shard that is busy      in a lock round that includes that shard
 *   it needs a held key                a little later
 *   it takes long, or much memory      on a script thread (threaded-run.ts), with a long lock on its shards
 *
 * So a script never waits while it has changed something, and a client sees only its last run.
 * With a log, a script that is tried as a read ends at its first write with WANTS_WRITE (logged/requests.ts).
 *
 * Next: script-unit.ts.
 */

import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { assert } from '../../../base/assert.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { REACH_FLAGS } from '../runner/flags.js';
import type { Code, ScriptResult } from '../runner/run.js';
import type { Execution } from '../scheduler/execution.js';
import type { Units } from '../scheduler/units.js';
import type { Inline } from './inline.js';
import { outcomeOf, THREAD_DIED } from './limits.js';
import { LongScripts } from './long-scripts.js';
import { Needs } from './needs.js';
import { ScriptBurst } from './script-burst.js';
import { type ExecutorParts, ScriptUnit } from './script-unit.js';
import type { ScriptOutcome, ScriptRequest, ScriptTask, SplitTask } from './task.js';
import { ThreadedRun } from './threaded-run.js';
import type { Question, ThreadDryRun, ThreadSetup } from './threads/messages.js';
import { ThreadPool } from './threads/pool.js';
import type { ScriptThread } from './threads/thread.js';
import type { UpcomingKeys } from './upcoming-keys.js';

export type BurstOutcome = Pick<ScriptBurst, 'answered' | 'ms' | 'hasAborted'>;

/** One script per shard can run at a time, and these many more for scripts without keys. */
const EXTRA_THREADS = 2;
const THREADS_MAX = 16;
const SPLIT_THREADS = 4;

/** The most threads that a single server starts for long scripts. */
export function scriptThreadsFor(shards: number): number {
  return Math.min(shards + EXTRA_THREADS, THREADS_MAX);
}

export class ScriptExecutor implements ExecutorParts {
  readonly server: Environment & RequestParts;
  readonly units: Units;
  readonly threads: ThreadPool;
  /** Split scripts mostly wait for other nodes, and must not keep the others from their threads. */
  readonly #splitThreads: ThreadPool;
  /**
   * For the scripts inside split transactions, which each reserve a thread. A transaction without locks sends its script
   * to `#splitThreads` and waits for it, so a shared pool could deadlock.
   */
  readonly nestedThreads: ThreadPool;
  readonly long: LongScripts;
  readonly needs = new Needs();
  /** Undefined until `load` has resolved. */
  inline: Inline | undefined;

  constructor(server: Environment & RequestParts, units: Units, module: WebAssembly.Module) {
    const { acceptor, ports } = server;
    this.server = server;
    this.units = units;
    this.long = new LongScripts(server);
    this.threads = new ThreadPool(scriptThreadsFor(ports.length), server.log, () => ({
      module,
      acceptor: acceptor.engine.memory,
      memories: ports.map(({ engine }) => engine.memory),
      disk: ports[0]?.engine.disk?.shared.memory,
    }));
    const withoutShards = (): ThreadSetup => ({ module, acceptor: acceptor.engine.memory, memories: [] });
    this.#splitThreads = new ThreadPool(SPLIT_THREADS, server.log, withoutShards);
    this.nestedThreads = new ThreadPool(SPLIT_THREADS, server.log, withoutShards);
  }

  /** Loads Lua. An embedded server does so only for its first script. */
  async load(): Promise<void> {
    const loaded = await import('./inline.js');
    this.inline ??= new loaded.Inline();
  }

  /** See runner/declared-keys.ts. A node that only forwards scripts loads Lua for this. A failure shows in their runs. */
  callsOf(code: Code): readonly Command[] | undefined {
    if (this.inline === undefined) this.load().catch(() => {});
    return this.inline?.callsOf(code);
  }

  /** Ends all scripts and threads. The log and the connections must be closed. */
  async close(): Promise<void> {
    await this.long.close();
    this.threads.retire();
    this.#splitThreads.retire();
    this.nestedThreads.retire();
  }

  /** Runs a script as a unit of its own. `request.done` is called once, perhaps before this returns. */
  submit(request: ScriptRequest): void {
    this.units.submit(new ScriptUnit(this, request));
  }

  /**
   * Runs and answers as many of the scripts, from the first on, as can end at once. The others stay untouched. Call
   * only if `units.mayRunAtOnce` holds for all their clients.
   */
  runBurst(requests: readonly ScriptRequest[], keys: UpcomingKeys): BurstOutcome {
    const burst = new ScriptBurst(this, requests, keys);
    this.units.submit(burst);
    return burst;
  }

  /**
   * Runs a script of a transaction. The unit must have all shards and no `hasHeldKeys`, because it cannot run again. A
   * long script moves to a thread; the unit must then wait for the promise.
   */
  runInside(execution: Execution, task: ScriptTask): ScriptOutcome | Promise<ScriptOutcome> {
    if (this.inline === undefined) return this.load().then(() => this.runInside(execution, task));
    const result = this.inline.run(task, execution, this.server.config.current.scriptMaxMemory);
    if (result === 'long') return this.#runOnThread(execution, task);
    return typeof result === 'string' ? outcomeOf(result) : result;
  }

  /** Runs `task.dryRun` on a script thread. `error` says why it was killed, or why there is no run. */
  async runDry(
    execution: Execution,
    task: ScriptTask,
  ): Promise<{ run: ThreadDryRun | undefined; error: Failure | undefined }> {
    const script = this.long.begin(task);
    try {
      const threaded = new ThreadedRun(this, script, execution);
      const outcome = script.error ?? (await threaded.run(this.threads.take(), true));
      return { run: threaded.dryRun, error: outcome instanceof Failure ? outcome : script.error };
    } finally {
      this.long.end(script);
    }
  }

  /**
   * `reserved` is the thread of the script's transaction. After a Failure, the calls so far are not rolled back, whatever
   * it says.
   */
  async runSplit(task: SplitTask, reserved: ScriptThread | undefined): Promise<ScriptResult | Failure> {
    const { config, log } = this.server;
    const thread = reserved === undefined || reserved.state === 'ended' ? await this.#splitThreads.reserve() : reserved;
    const script = this.long.begin(task);
    script.thread = thread;
    // The group that runs a call may refuse it, and shows it to MONITOR.
    const conditions = { ...task.run.conditions, hasLog: false, isFull: false, writeRefusal: undefined };
    const run = { ...task.run, flags: task.run.flags & ~REACH_FLAGS, conditions, isMonitored: false };
    const answer = async (question: Question): Promise<unknown> => {
      if (question.type === 'command')
        return task.ask(commandById(question.command) as Command, question.args, question.protocol);
      assert(question.type === 'calls' || question.type === 'dumps', 'a split script has no shard and no debugger');
      const reply = await (question.type === 'calls' ? task.call(question.calls) : task.dump(question.keys));
      return reply instanceof Failure ? script.kill(reply) : reply;
    };
    try {
      const { scriptMaxMemory: maxMemory, scriptMaxSteps } = config.current;
      const job = { isSplit: true, run, maxMemory, maxSteps: scriptMaxSteps || Number.POSITIVE_INFINITY } as const;
      const { result } = await thread.run(job, answer);
      return typeof result === 'string' ? (script.error ?? (outcomeOf(result) as Failure)) : result;
    } catch (error) {
      log.bug('a script thread has failed', error);
      return THREAD_DIED;
    } finally {
      this.long.end(script);
      if (thread !== reserved) this.#splitThreads.release(thread);
    }
  }

  async #runOnThread(execution: Execution, task: ScriptTask): Promise<ScriptOutcome> {
    const script = this.long.begin(task);
    try {
      const result = script.error ?? (await new ThreadedRun(this, script, execution).run(this.threads.take(), true));
      return typeof result === 'string' ? outcomeOf(result) : result;
    } finally {
      this.long.end(script);
    }
  }
}
