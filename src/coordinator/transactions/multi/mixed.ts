/**
 * A transaction of any size, with any commands: those of the engine, scripts, and the acceptor's own. Its connection
 * waits for the reply.
 */

import { performance } from 'node:perf_hooks';
import { type Answer, type CommandContext, type Handlers, Pieces } from '../../../acceptor/clients/handler.js';
import type { CommandQueue } from '../../../acceptor/connection/command-queue.js';
import { outcomeOf, settled, type Work } from '../../../acceptor/scheduling/work.js';
import { releaseReferences } from '../../../acceptor/shards/reference.js';
import type { AcceptorReply } from '../../../acceptor/turn/acceptor-requests.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { COMMAND_UNIT } from '../../../engine/layout/command.js';
import { CONN_TRACKED } from '../../../engine/layout/connection.js';
import { Failure } from '../../../rings/messages/value.js';
import { encodeAnswer, wordsOfFrame } from '../../request/measure.js';
import { rememberKeys } from '../../request/remember-keys.js';
import { RequestContext } from '../../request/request-context.js';
import { noteTime } from '../../request/timing.js';
import type { ScriptRun } from '../runner/run.js';
import type { Execution } from '../scheduler/execution.js';
import { type Progress, REVISED } from '../scheduler/unit.js';
import type { ScriptTask } from '../scripts/task.js';
import { isObserved, mayHaveLostRights } from './conditions.js';
import { runLocal } from './local-commands.js';
import type { TransactionParts } from './parts.js';
import {
  checkAgain,
  decodeQueued,
  mustFollow,
  prepareScript,
  type QueuedCommand,
  setsOption,
} from './queued-command.js';
import { noteDuration, runFrames, Transaction } from './transaction.js';

export class MixedTransaction<Parts extends TransactionParts> extends Transaction<Parts> {
  readonly #handlers: Handlers<Parts>;
  /** Commands that run after the others, each with the replies that precede its own. */
  readonly #following: { readonly before: AcceptorReply; readonly queued: QueuedCommand }[] = [];
  /** The client's user and read tracking when the transaction began. */
  readonly #user = this.client.connection.user;
  readonly #wasTracked = this.#isTracked();
  #onEnded: ((micros: number) => void) | undefined;
  /** Set while Lua loads. Waiting for it amid the commands would take a long lock, which later scripts can pass. */
  ready: Promise<void> | undefined;

  constructor({ server, client }: CommandContext<Parts>, queue: CommandQueue, handlers: Handlers<Parts>) {
    super(server, client, queue);
    this.#handlers = handlers;
    // A transaction that starts during a pause cannot write.
    client.connection.command.setUnit(server.pause.mode === undefined);
  }

  /** Runs the transaction on this node's shards, without the log. Returns EXEC's reply. */
  *submit(): Work<Answer> {
    const { executor } = this.server;
    // If loading fails, the script tries again and reports that.
    const endWait = (): void => {
      this.ready = undefined;
    };
    if (executor.inline === undefined && this.queue.has(COMMAND_UNIT))
      this.ready = executor.load().then(endWait, endWait);
    yield* settled(
      outcomeOf<number>((done) => {
        this.#onEnded = done;
        this.server.units.submit(this);
      }),
    );
    return yield* this.finish();
  }

  override run(execution: Execution): Progress | Promise<Progress> {
    return this.ready === undefined ? super.run(execution) : REVISED;
  }

  protected ended(micros: number): void {
    this.client.connection.command.setUnit(false);
    this.#onEnded?.(micros);
  }

  /**
   * Runs the commands that had to wait until the shards are free, frees the queue, and returns EXEC's reply. Call after
   * `end`.
   */
  *finish(): Work<Answer> {
    if (this.#following.length !== 0) {
      const rest = this.reply.take();
      this.client.replyBytes = 0;
      for (const { before, queued } of this.#following) {
        this.addAnswer(new Pieces(before));
        yield* this.#runLocal(queued);
      }
      this.addAnswer(new Pieces(rest));
    }
    this.queue.free();
    const pieces = this.reply.take();
    this.client.replyBytes = 0;
    if (this.failure !== undefined) releaseReferences(pieces);
    return this.failure ?? new Pieces(pieces);
  }

  addAnswer(answer: Answer): void {
    for (const piece of encodeAnswer(this.server, this.client.connection, answer)) this.reply.add(piece);
  }

  *#runLocal(queued: QueuedCommand, execution?: Execution): Work<void> {
    if (queued.command.name.endsWith('publish')) yield* settled(this.server.scripts.effects.performed);
    this.addAnswer(yield* runLocal(this.server, this.#handlers, this.client, queued, execution?.session));
  }

  /**
   * Whether the client's user or its rules have changed since the commands were queued, so that each must be checked
   * again.
   */
  get isSuspect(): boolean {
    const { connection } = this.client;
    return connection.user !== this.#user || mayHaveLostRights(this.server, connection, this.queue);
  }

  #isTracked(): boolean {
    return (this.server.acceptor.records.flags(this.client.connection) & CONN_TRACKED) !== 0;
  }

  /** Scripts and DEBUG do not name their keys, so a transaction with one waits until no key is held. */
  protected override *avoidsHolds(execution: Execution): Work<boolean> {
    for (const frame of this.queue.frames()) {
      const command = this.queue.commandOf(frame);
      if (runsScript(command) || command.name === 'debug') return false;
      yield;
    }
    return yield* super.avoidsHolds(execution);
  }

  protected *runCommands(execution: Execution): Work<void> {
    const { queue, server } = this;
    this.client.subscriber?.hold();
    for (let segment = queue.segment(); segment !== undefined; segment = queue.segment(segment)) {
      const { start, end, isLocal } = segment;
      if (isLocal || this.isSuspect || isObserved(server) || this.reportsCommands) {
        for (let frame = start; frame < end; frame = queue.endOf(frame)) yield* this.#runOne(execution, frame);
      } else {
        yield* runFrames(this, execution, start, end);
        yield;
      }
    }
  }

  *#runOne(execution: Execution, frame: number): Work<void> {
    const { server, client } = this;
    const queued = yield* decodeQueued(server, this.queue, frame);
    const refusal = this.isSuspect ? yield* checkAgain(server, client, queued) : undefined;
    if (refusal !== undefined) this.addAnswer(refusal);
    else if (queued.command.place !== 'acceptor') yield* this.#runOnShards(execution, frame, queued);
    else if (runsScript(queued.command)) yield* this.#runScript(execution, frame, queued);
    else yield* this.runOrDefer(queued, execution);
    execution.session.database = server.acceptor.records.database(client.connection);
    execution.session.protocol = server.acceptor.records.protocol(client.connection);
    yield;
  }

  /**
   * Runs an acceptor command now, while the transaction has the shards, or leaves it to `finish` if it might wait for
   * them.
   */
  *runOrDefer(queued: QueuedCommand, execution: Execution, isLogged = false): Work<void> {
    const { name } = queued.command;
    // These change who gets a key event, which must not affect the events of earlier commands.
    if (setsOption(queued, 'notify-keyspace-events') || name.endsWith('subscribe')) yield* execution.publishKeyEvents();
    // With a log, DEBUG would use the shards on this node alone.
    if (this.#follows(queued) || (isLogged && name === 'debug'))
      this.#following.push({ before: this.reply.take(), queued });
    else yield* this.#runLocal(queued, execution);
  }

  /**
   * Whether a command is left to `finish`. Once one is, so are later changes of the configuration, which keeps them in
   * order.
   */
  #follows(queued: QueuedCommand): boolean {
    const { container } = queued.command;
    const isOrdered = container === 'config' || container === 'acl';
    return (isOrdered && this.#following.length !== 0) || mustFollow(this.server, queued);
  }

  *#runOnShards({ session }: Execution, frame: number, queued: QueuedCommand): Work<void> {
    const { server } = this;
    const since = performance.now();
    const end = this.queue.endOf(frame);
    this.report(frame, queued);
    while (session.runFrames(server.acceptor.engine, frame, end, this.reply) < end) yield;
    noteDuration(this, frame, since);
  }

  /** Whether `report` does anything. The shards report a client's reads only if it tracked before the transaction. */
  get reportsCommands(): boolean {
    return this.server.monitors.isActive || (this.#isTracked() && !this.#wasTracked);
  }

  /** Shows a command to MONITOR, and remembers its keys if the transaction itself has turned tracking on. */
  report(frame: number, queued: QueuedCommand): void {
    const { server, client } = this;
    if (server.monitors.isActive) server.monitors.showFrame(client.connection, frame);
    if (!this.#wasTracked) rememberKeys(new RequestContext(server, client, queued.command, queued));
  }

  *#runScript(execution: Execution, frame: number, queued: QueuedCommand): Work<void> {
    const { server, client } = this;
    const { scripts, executor } = server;
    const since = performance.now();
    this.report(frame, queued);
    const run = yield* prepareScript(server, client, queued);
    const outcome = run instanceof Failure ? run : yield* settled(executor.runInside(execution, this.#taskOf(run)));
    if (typeof outcome === 'symbol') throw new Error('a script in a transaction was taken for a probe');
    const hasFailed = outcome instanceof Failure || outcome.failure !== undefined;
    if (outcome instanceof Failure) this.addAnswer(outcome);
    else this.reply.add(scripts.finish(client, run as ScriptRun, outcome));
    noteTime(server, queued.command, client, (performance.now() - since) * 1000, hasFailed, () =>
      wordsOfFrame(server, frame),
    );
  }

  #taskOf(run: ScriptRun): ScriptTask {
    const { server, client } = this;
    return { client, run, ask: (command, args, protocol) => server.scripts.ask(client, command, args, protocol) };
  }
}
