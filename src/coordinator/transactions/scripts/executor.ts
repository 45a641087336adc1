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
import { Failure } from '../../../rings/messages/value.js';
import type { Execution } from '../scheduler/execution.js';
import type { Units } from '../scheduler/units.js';
import type { Inline } from './inline.js';
import { outcomeOf } from './limits.js';
import { LongScripts } from './long-scripts.js';
import { Needs } from './needs.js';
import { ScriptBurst } from './script-burst.js';
import { type ExecutorParts, ScriptUnit } from './script-unit.js';
import type { ScriptOutcome, ScriptRequest, ScriptTask } from './task.js';
import { ThreadedRun } from './threaded-run.js';
import type { ThreadDryRun } from './threads/messages.js';
import { ThreadPool } from './threads/pool.js';
import type { UpcomingKeys } from './upcoming-keys.js';

export type BurstOutcome = Pick<ScriptBurst, 'answered' | 'ms' | 'hasAborted'>;

export class ScriptExecutor implements ExecutorParts {
  readonly server: Environment & RequestParts;
  readonly units: Units;
  readonly threads: ThreadPool;
  readonly long: LongScripts;
  readonly needs = new Needs();
  /** Undefined until `load` has resolved. */
  inline: Inline | undefined;

  constructor(server: Environment & RequestParts, units: Units, module: WebAssembly.Module) {
    const { acceptor, ports } = server;
    this.server = server;
    this.units = units;
    this.long = new LongScripts(server);
    this.threads = new ThreadPool(ports.length, server.log, () => ({
      module,
      acceptor: acceptor.engine.memory,
      memories: ports.map(({ engine }) => engine.memory),
    }));
  }

  /** Loads Lua. An embedded server does so only for its first script. */
  async load(): Promise<void> {
    const loaded = await import('./inline.js');
    this.inline ??= new loaded.Inline();
  }

  /** Ends all scripts and threads. The log and the connections must be closed. */
  async close(): Promise<void> {
    await this.long.close();
    this.threads.retire();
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
   * Like `runBurst`, for the scripts of one entry of feature levels 4 to 7, which may store `room` bytes together.
   * Undefined if they would have to wait.
   */
  tryLoggedBurst(requests: readonly ScriptRequest[], room: number): BurstOutcome | undefined {
    const burst = new ScriptBurst(this, requests, undefined, room);
    return this.units.tryNow(burst) ? burst : undefined;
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
