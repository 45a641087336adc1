/**
 * The acceptor's side of one run on a script thread: hands over the execution's shards, and locks further ones for it.
 *
 * Next: threads/thread.ts, then threads/worker.ts.
 */

import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { assert } from '../../../base/assert.js';
import { ShardSet } from '../../../base/shard-set.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Execution } from '../scheduler/execution.js';
import { hasNoRequests } from '../scheduler/locked-shards.js';
import { DONE } from '../scheduler/unit.js';
import type { Units } from '../scheduler/units.js';
import type { AbortReason } from '../session/abort.js';
import { THREAD_DIED } from './limits.js';
import type { LongScript, LongScripts } from './long-scripts.js';
import type { ScriptOutcome } from './task.js';
import type { Question, ThreadDryRun } from './threads/messages.js';
import type { ScriptThread } from './threads/thread.js';

export interface ThreadedParts {
  readonly server: Environment & RequestParts;
  readonly units: Units;
  readonly long: LongScripts;
}

export class ThreadedRun {
  readonly #parts: ThreadedParts;
  readonly #script: LongScript;
  readonly #execution: Execution;
  /** The executions that have locked further shards, and how to end each. */
  readonly #further = new Map<Execution, () => void>();
  #hasEnded = false;
  /** The further shards that the script has asked for. */
  readonly asked = new ShardSet();
  /** The time that the script took on the thread. */
  ms = Number.POSITIVE_INFINITY;
  dryRun: ThreadDryRun | undefined;

  constructor(parts: ThreadedParts, script: LongScript, execution: Execution) {
    this.#parts = parts;
    this.#script = script;
    this.#execution = execution;
  }

  /** `continues`: the unit goes on after the script. */
  async run(thread: ScriptThread, continues: boolean): Promise<ScriptOutcome | AbortReason> {
    const { server, long } = this.#parts;
    const script = this.#script;
    const execution = this.#execution;
    const { run, limits, isProbe = false, dryRun } = script.task;
    const { settings, session } = execution;
    const { sequence } = session;
    const shards = execution.ports.map(({ shard }) => shard);
    const maxMemory = dryRun?.limits.memory ?? server.config.current.scriptMaxMemory;
    const history = script.task.debug?.history;
    const job = {
      history,
      run,
      limits,
      isProbe,
      ...(dryRun && { dryRun }),
      maxMemory,
      settings,
      sequence,
      shards,
      anyShard: execution.anyShard(),
      continues,
    };
    execution.suspend();
    script.thread = thread;
    script.shards.addAll(execution.shards);
    long.update(script);
    try {
      const done = await thread.run(job, (question) => this.#answer(question));
      this.ms = done.ms;
      this.dryRun = done.dryRun;
      execution.defer(done.notes, done.flushed);
      session.sequence = done.sequence;
      execution.resume();
      return done.result === 'killed' ? (script.error as Failure) : done.result;
    } catch (error) {
      if (script.task.logged !== undefined) throw error;
      return this.#recover(error as Error);
    } finally {
      this.#hasEnded = true;
      script.thread = undefined;
      long.leaveShards(script);
      // After the unit's own end, so that its notes come before those of later commands.
      execution.onUnlocked.push(...this.#further.values());
    }
  }

  #recover(error: Error): Failure {
    this.#parts.server.log.bug('a script thread has failed', error);
    const areIntact = [this.#execution, ...this.#further.keys()].map((execution) => execution.recover(error));
    return areIntact.includes(false) ? new Failure('ERR a shard failed and was emptied') : THREAD_DIED;
  }

  #answer(question: Question): unknown {
    if (question.type === 'stop')
      return this.#script.task.debug?.pause(question, () => this.#script.error !== undefined);
    if (question.type === 'shard') return this.#extend(question.shard);
    assert(question.type === 'command', 'only a split script asks for calls or dumps');
    return this.#script.task.ask(commandById(question.command) as Command, question.args, question.protocol);
  }

  /** Locks a further shard as a unit of its own. That never waits for another long unit, so there is no deadlock. */
  async #extend(shard: number): Promise<boolean> {
    const { server, units, long } = this.#parts;
    const script = this.#script;
    this.asked.add(shard);
    // The new unit would wait for a pause of the log, which may be waiting for the shards that the script has.
    if (server.dispatcher.log !== undefined && !script.shards.isEmpty) return false;
    return new Promise((answer) =>
      units.submit({
        client: undefined,
        shards: new ShardSet().add(shard),
        isLong: true,
        mayWait: () => false,
        run: (execution) => {
          if (!this.#mayExtend()) return DONE;
          script.shards.add(shard);
          long.update(script);
          answer(true);
          return new Promise<void>((end) => this.#further.set(execution, end));
        },
        end: () => answer(false),
      }),
    );
  }

  /**
   * Whether the script may still get a further shard. Not if a request waits behind it on one of its shards: that
   * request, such as a snapshot's cut, may already have run on the new one.
   */
  #mayExtend(): boolean {
    const { shards, thread } = this.#script;
    if (this.#hasEnded || thread?.isRetired === true) return false;
    return this.#parts.server.ports.every((port) => !shards.has(port.shard) || hasNoRequests(port));
  }
}
