/**
 * Runs a transaction as its steps (split-parts.ts), for `cluster-cross-slot split`. Each has ended before the next begins.
 *
 * Next: split/unit.ts, which locks the slots.
 */

import {
  type Answer,
  type CommandContext,
  type Handlers,
  NO_REPLY,
  Pieces,
} from '../../../acceptor/clients/handler.js';
import type { Watcher } from '../../../acceptor/clients/watcher.js';
import { runWork, settled, type Work } from '../../../acceptor/scheduling/work.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { Failure, Raw } from '../../../rings/messages/value.js';
import type { Dialect } from '../../partition/locks/channel.js';
import { START_OVER } from '../../partition/locks/lock-client.js';
import { ESCALATION_LOCK, lockOfKey, locksOfRequest } from '../../partition/locks/lock-id.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { errorOf, type Received } from '../../partition/routing/call.js';
import { BEYOND_SLOT } from '../../partition/routing/refusals.js';
import { hasKeys } from '../../partition/routing/route-table.js';
import { mayWrite } from '../../partition/routing/single-forwarder.js';
import { encodeAnswer } from '../../request/measure.js';
import { mayReach } from '../eval/may-reach.js';
import { mayFailPartly, planLocks, prepareSplit, SplitScript } from '../eval/split-script.js';
import { nameOf } from '../scripts/needs.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { ScriptThread } from '../scripts/threads/thread.js';
import type { Batch } from '../split/cohort.js';
import { failedPartWay, isInterruption } from '../split/errors.js';
import { requestsOf } from '../split/lifetimes.js';
import { runBatch } from '../split/pipelined-batches.js';
import { ALWAYS, dialectOf, keysOf, locksOfCall, type SlotStep, SplitUnit } from '../split/unit.js';
import { runLocal } from './local-commands.js';
import type { TransactionParts } from './parts.js';
import { checkAgain, prepareScript, type QueuedCommand } from './queued-command.js';
import { isWrapped, nextParts, type Part, partsOf, soleSeries, stepOf, writes } from './split-parts.js';
import { execAbort, nullReply } from './state.js';
import { areUnchanged, watchedLocks } from './watched.js';

const isOnAcceptor = ({ command }: QueuedCommand): boolean => command.place === 'acceptor' && !hasKeys(command);

const ONE_REPLY = Buffer.from('*1\r\n');

/** Makes a script's reply that of a transaction with only this script. */
function wrapUnlessInterrupted(reply: Received): Received {
  if (isInterruption(errorOf(reply) ?? '')) return reply;
  return [ONE_REPLY, ...(reply instanceof Failure ? [Buffer.from(`-${reply.text}\r\n`)] : reply)];
}

/** Undefined unless the command is a SELECT that will succeed. */
function selectedBy({ command, words }: QueuedCommand, databases: number): number | undefined {
  const isValid = command.name === 'select' && /^\d+$/.test(words[0] as string) && Number(words[0]) < databases;
  return isValid ? Number(words[0]) : undefined;
}

/** A channel checks no ACL rules, so only this node can run the scripts of a user who has any. */
const isRestricted = ({ connection }: CommandContext): boolean => connection.user?.isUnrestricted === false;

/** Whether the command runs a script that is not certain to run as one step. */
function* maySplitScript(
  context: CommandContext<ScriptParts>,
  { command, args }: QueuedCommand,
  database: number,
): Work<boolean> {
  if (!runsScript(command)) return false;
  if (isRestricted(context) || mayReach(context.server, command, args)) return true;
  return (yield* locksOfRequest(database, command, args)).size !== 1;
}

function keysBeforeSelect(commands: readonly QueuedCommand[]): Uint8Array[] {
  const end = commands.findIndex(({ command }) => command.name === 'select');
  return commands.slice(0, end < 0 ? undefined : end).flatMap(({ command, args }) => keysOf(command, args));
}

export class SplitTransaction<Parts extends TransactionParts> {
  readonly #context: CommandContext<Parts>;
  readonly #handlers: Handlers<Parts>;
  readonly #commands: readonly QueuedCommand[];
  readonly #watcher: Watcher | undefined;
  readonly #unit: SplitUnit;
  /** Set if one of its scripts may be split. */
  #thread: ScriptThread | undefined;
  #reply: Buffer[] = [];
  #mayHaveWritten = false;
  #hasUsedWatches = false;
  /** Set after the first attempt of a transaction that may postpone expiries. */
  #keepsFirst = false;

  constructor(
    context: CommandContext<Parts>,
    handlers: Handlers<Parts>,
    commands: readonly QueuedCommand[],
    watcher: Watcher | undefined,
  ) {
    this.#context = context;
    this.#handlers = handlers;
    this.#commands = commands;
    this.#watcher = watcher;
    this.#unit = new SplitUnit(context.server, context.client, !commands.some(({ command }) => mayWrite(command)));
  }

  /** Returns EXEC's reply. `isSuspect`: the user's rules may have changed since the commands were queued. */
  *run(isSuspect: boolean): Work<Answer> {
    const { server, client, connection } = this.#context;
    for (const queued of isSuspect ? this.#commands : []) {
      const refusal = yield* checkAgain(server, client, queued);
      if (refusal !== undefined) return execAbort(refusal.text);
    }
    const series = this.#watcher === undefined ? yield* soleSeries(this.#commands, this.#dialect.database) : undefined;
    if (series !== undefined) return yield* settled(runBatch(this.#context, this.#batchOf(series)));
    server.routing.crossSlot.splitUnits++;
    yield* settled(server.routing.runAlone(connection));
    connection.command.setDiverted(true);
    return yield* this.#runLocked();
  }

  #batchOf(series: readonly Part[]): Batch {
    const { server, client } = this.#context;
    for (const { command, args } of this.#commands) server.routing.singles.forbidCaching(client, command, args);
    return {
      slots: series.map(({ slot }) => slot),
      bytes: series.reduce((sum, { bytes }) => sum + bytes, 0),
      writes: writes(series[0] as Part),
      place: (channelOf) =>
        series.map((part) => ({ channel: channelOf(part.slot), requests: requestsOf(stepOf(part, 0)) })),
      answer: (replies) => {
        this.#reply = [Buffer.from(`*${this.#commands.length}\r\n`)];
        const error = this.#take(series, replies);
        return error === undefined ? new Pieces(this.#reply) : this.#failure(error);
      },
    };
  }

  *#runLocked(): Work<Answer> {
    const { server, client } = this.#context;
    const locks = server.routing.locks as NodeLocks;
    const database = `${this.#dialect.database}`;
    const { watched, needsThread } = yield* this.#plan();
    const run = async (): Promise<Answer> => {
      if (client.isKilled) return NO_REPLY;
      return this.#unit.run(
        () => runWork(this.#attempt()),
        (error) => this.#failure(error),
      );
    };
    const answer = yield* settled(needsThread ? this.#withThread(() => locks.admit(run)) : locks.admit(run));
    for (const name of watched) locks.lateScripts.note(name, this.#unit.locks);
    if (answer instanceof Failure && `${this.#dialect.database}` !== database) {
      // The client cannot tell which of its SELECTs have run.
      const { command } = this.#commands.find((one) => one.command.name === 'select') as QueuedCommand;
      yield* runLocal(server, this.#handlers, client, { command, args: [Buffer.from(database)], words: [database] });
    }
    return answer;
  }

  /**
   * The thread comes before the first lock, because the transactions on the threads may be waiting for that lock.
   */
  async #withThread(run: () => Promise<Answer>): Promise<Answer> {
    const { nestedThreads } = this.#context.server.executor;
    this.#thread = await nestedThreads.reserve();
    try {
      return await run();
    } finally {
      nestedThreads.release(this.#thread);
    }
  }

  /** Tells the unit which locks to take first. `watched` are the names of the scripts that may need others. */
  *#plan(): Work<{ watched: Set<string>; needsThread: boolean }> {
    const { server, client, connection } = this.#context;
    const { wanted } = this.#unit.locks;
    const watched = new Set<string>();
    for (const lock of watchedLocks(this.#watcher)) wanted.add(lock);
    let needsThread = false;
    let database = server.acceptor.records.database(connection);
    for (const queued of this.#commands) {
      const { command, args } = queued;
      const run = runsScript(command) ? yield* prepareScript(server, client, queued) : undefined;
      if (run !== undefined && !(run instanceof Failure)) {
        const risk = yield* planLocks(server, this.#unit, { ...run, database });
        if (risk !== 'none') watched.add(nameOf(run));
        if (risk === 'known' || risk === 'unknown') wanted.add(ESCALATION_LOCK);
      } else for (const lock of yield* settled(locksOfCall(server, command, args, database))) wanted.add(lock);
      needsThread ||= yield* maySplitScript(this.#context, queued, database);
      database = selectedBy(queued, server.config.current.databases) ?? database;
      yield;
    }
    return { watched, needsThread };
  }

  *#attempt(): Work<Answer> {
    const commands = this.#commands;
    this.#mayHaveWritten = false;
    // If keys keep expiring, each attempt could lose one between its first step on it and the postponement.
    const kept = this.#keepsFirst && (yield* settled(this.#unit.keep(keysBeforeSelect(commands), this.#dialect)));
    if (kept instanceof Failure) return kept;
    this.#keepsFirst = commands.some(({ command }) => mayWrite(command));
    const stop = this.#watcher && (yield* settled(this.#checkWatches(this.#watcher)));
    if (stop !== undefined) return stop;
    this.#reply = [Buffer.from(`*${commands.length}\r\n`)];
    // A SELECT changes the slots of the commands after it.
    for (let from = 0, end = 0; from < commands.length; from = end) {
      do end++;
      while (end < commands.length && commands[end - 1]?.command.name !== 'select');
      const error = yield* this.#runAll(commands.slice(from, end), end === commands.length);
      if (error !== undefined) return this.#failure(error);
    }
    return new Pieces(this.#reply);
  }

  /** Takes the locks. Resolves to undefined if no watched key has changed, and otherwise to the attempt's answer. */
  async #checkWatches(watcher: Watcher): Promise<Answer | undefined> {
    const { server, client } = this.#context;
    const dialect = this.#dialect;
    const aborted = new Raw(Buffer.from(nullReply(server, client)));
    // An attempt that has started over has been without its locks since the check.
    if (this.#hasUsedWatches) return aborted;
    // The unit learns when the watched keys expire, so that none does between the check and its step.
    const locks = watchedLocks(watcher);
    const steps = this.#commands
      .flatMap(({ command, args }) => keysOf(command, args))
      .map((key): SlotStep => {
        const lock = lockOfKey(dialect.database, key);
        return { lock, commands: [['ping', []]], isTransaction: false, keys: [key], isReused: ALWAYS };
      });
    const sent = await this.#unit.send(
      steps.filter(({ lock }) => locks.has(lock)),
      dialect,
      false,
    );
    if (sent instanceof Failure) return sent;
    this.#hasUsedWatches = true;
    return (await areUnchanged(server, client, watcher)) ? undefined : aborted;
  }

  #failure(error: Failure): Failure {
    // A command such as COPY may have had nothing to write, so the unit can still start over.
    return this.#mayHaveWritten && error !== START_OVER ? failedPartWay('transaction', error.text) : error;
  }

  /** Returns the error that has stopped it, if any. */
  *#runAll(commands: readonly QueuedCommand[], isLast: boolean): Work<Failure | undefined> {
    const { server, client, connection } = this.#context;
    const parts = yield* partsOf(commands, server.acceptor.records.database(connection), isLast);
    for (let from = 0; from < parts.length;) {
      const next = nextParts(parts, from);
      const part = next[0] as Part;
      from += next.length;
      for (const { command, args } of next.flatMap((one) => one.commands))
        server.routing.singles.forbidCaching(client, command, args);
      const error = isOnAcceptor(part.commands[0] as QueuedCommand)
        ? yield* this.#runHere(part.commands[0] as QueuedCommand)
        : this.#take(next, yield* settled(this.#send(next)));
      if (error !== undefined) return error;
    }
    return undefined;
  }

  /** Such a command cannot be repeated, so all locks are taken before it. */
  *#runHere(queued: QueuedCommand): Work<Failure | undefined> {
    const { server, client, connection } = this.#context;
    const locked = yield* settled(this.#unit.send([], this.#dialect, true));
    if (locked instanceof Failure) return locked;
    const answer = yield* runLocal(server, this.#handlers, client, queued);
    this.#reply.push(...encodeAnswer(server, connection, answer).map(takeBytes));
    this.#mayHaveWritten ||= queued.command.name.endsWith('publish');
    return undefined;
  }

  get #dialect(): Dialect {
    return dialectOf(this.#context);
  }

  /** Resolves to the reply of each part, or to the error that has kept them from being sent. */
  #send(parts: readonly Part[]): Promise<Received[] | Failure> {
    const dialect = this.#dialect;
    const { slot, commands, isReused } = parts[0] as Part;
    const queued = commands[0] as QueuedCommand;
    if (runsScript(queued.command)) return this.#runScript(queued);
    if (slot < 0) return this.#unit.call(queued.command, queued.args, dialect, isReused);
    const steps = parts.map((part) => stepOf(part, dialect.database));
    return this.#unit.send(steps, dialect, parts.some(writes));
  }

  /** As outside a transaction, a script is first tried as an atomic one. */
  async #runScript(queued: QueuedCommand): Promise<Received[] | Failure> {
    const { server, client, connection } = this.#context;
    const { command, args } = queued;
    const dialect = this.#dialect;
    const unit = this.#unit;
    const [lock, other] = await server.slices.run(locksOfRequest(dialect.database, command, args));
    // A group that has all keys does not confine a script.
    const isConfined = server.routing.table.hasSlotRules || !mayReach(server, command, args);
    if (lock !== undefined && other === undefined && isConfined && !isRestricted(this.#context)) {
      const commands = [server.routing.singles.withSource(command, args)];
      const step = { lock, commands, isTransaction: true, keys: keysOf(command, args), isReused: ALWAYS };
      const sent = await unit.send([step], dialect, mayWrite(command));
      if (sent instanceof Failure || errorOf(sent[0] as Received) !== BEYOND_SLOT.text) return sent;
    }
    const run = await prepareSplit(server, client, queued);
    if (run instanceof Failure) return [wrapUnlessInterrupted(run)];
    const script = new SplitScript(server, client, unit, run);
    const outcome = await script.attempt(this.#thread);
    if (outcome === START_OVER) return START_OVER;
    // Its messages are published now, so the transaction can no longer start over, and needs all its locks first.
    const locked = unit.locks.hasEffects ? undefined : await unit.send([], dialect, true);
    if (locked instanceof Failure) return locked;
    if (outcome instanceof Failure) return [wrapUnlessInterrupted(outcome)];
    return [[ONE_REPLY, ...encodeAnswer(server, connection, script.finish(outcome)).map(takeBytes)]];
  }

  /** Adds the parts' replies to that of EXEC. Returns the first error that is not a command's own. */
  #take(parts: readonly Part[], replies: readonly Received[] | Failure): Failure | undefined {
    if (replies instanceof Failure) return replies;
    let stop: string | undefined;
    for (const [i, part] of parts.entries()) {
      const received = replies[i] as Received;
      const error = errorOf(received);
      if (error !== undefined && (isWrapped(part) || isInterruption(error))) {
        stop ??= error;
        this.#mayHaveWritten ||= part.commands.some(({ command, args }) => mayFailPartly(command, args, error));
        continue;
      }
      const pieces = received as Buffer[];
      const reply = pieces.length === 1 ? (pieces[0] as Buffer) : Buffer.concat(pieces);
      this.#reply.push(isWrapped(part) ? reply.subarray(reply.indexOf('\n') + 1) : reply);
      this.#mayHaveWritten ||= writes(part);
    }
    return stop === undefined ? undefined : new Failure(stop);
  }
}
