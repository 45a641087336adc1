/**
 * Runs a transaction as its steps (split-parts.ts), for `cluster-cross-slot split`. Each has ended before the next begins.
 *
 * Next: eval/split-unit.ts, which locks the slots. A batch of SETs or DELs takes `scatter` in
 * partition/routing/single-forwarder.ts instead.
 */

import {
  type Answer,
  type CommandContext,
  type Handlers,
  NO_REPLY,
  Pieces,
} from '../../../acceptor/clients/handler.js';
import { runWork, settled, type Work } from '../../../acceptor/scheduling/work.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { ROUTE_ELSEWHERE } from '../../../engine/layout/bins.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Dialect } from '../../partition/locks/channel.js';
import { START_OVER } from '../../partition/locks/lock-client.js';
import { ESCALATION_LOCK, lockOfSlot, locksOfRequest } from '../../partition/locks/lock-id.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { errorOf, type GroupRequest, groupRequest, type Received, type Words } from '../../partition/routing/call.js';
import { BEYOND_SLOT } from '../../partition/routing/refusals.js';
import { hasKeys } from '../../partition/routing/route-table.js';
import { awaitsForwarded } from '../../partition/routing/send-window.js';
import { mayWrite } from '../../partition/routing/single-forwarder.js';
import { encodeAnswer } from '../../request/measure.js';
import { mayReach } from '../eval/split.js';
import {
  failedPartWay,
  isInterruption,
  mayFailPartly,
  planLocks,
  prepareSplit,
  SplitScript,
} from '../eval/split-script.js';
import { SplitUnit } from '../eval/split-unit.js';
import { coversDatabase } from '../runner/reach.js';
import { nameOf } from '../scripts/needs.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { ScriptThread } from '../scripts/threads/thread.js';
import { runLocal } from './local-commands.js';
import type { TransactionParts } from './parts.js';
import { checkAgain, prepareScript, type QueuedCommand } from './queued-command.js';
import { isBatch, isWrapped, nextParts, type Part, partsOf, requestsOf, writes } from './split-parts.js';
import { execAbort } from './state.js';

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

/** Whether the command runs a script that is not certain to keep to one slot. */
function* maySplitScript(server: ScriptParts, { command, args }: QueuedCommand, database: number): Work<boolean> {
  if (!runsScript(command)) return false;
  return mayReach(server, command, args) || (yield* locksOfRequest(database, command, args)).size !== 1;
}

export class SplitTransaction<Parts extends TransactionParts> {
  readonly #context: CommandContext<Parts>;
  readonly #handlers: Handlers<Parts>;
  readonly #commands: readonly QueuedCommand[];
  readonly #isBatch: boolean;
  readonly #unit: SplitUnit;
  /** Set if one of its scripts may be split. */
  #thread: ScriptThread | undefined;
  #reply: Buffer[] = [];
  #mayHaveWritten = false;

  constructor(context: CommandContext<Parts>, handlers: Handlers<Parts>, commands: readonly QueuedCommand[]) {
    this.#context = context;
    this.#handlers = handlers;
    this.#commands = commands;
    this.#isBatch = !context.server.config.current.clusterCrossSlotStrict && isBatch(commands);
    this.#unit = new SplitUnit(context.server, context.client, {
      name: 'transaction',
      isReadOnly: !commands.some(({ command }) => mayWrite(command)),
      sendsScripts: commands.some(({ command }) => runsScript(command)),
    });
  }

  /** Returns EXEC's reply. `isSuspect`: the user's rules may have changed since the commands were queued. */
  *run(isSuspect: boolean): Work<Answer> {
    const { server, client, connection } = this.#context;
    for (const queued of isSuspect ? this.#commands : []) {
      const refusal = yield* checkAgain(server, client, queued);
      if (refusal !== undefined) return execAbort(refusal.text);
    }
    // If isolation is required, a command on all keys is refused now, and not after earlier steps have written.
    const coversAll = this.#commands.some(({ command }) => coversDatabase(command));
    const refusal = coversAll || this.#isBatch ? this.#unit.loseIsolation(coversAll ? 'all keys' : 'batch') : undefined;
    if (refusal !== undefined) return refusal;
    server.routing.crossSlot.splitUnits++;
    if (!this.#isBatch) yield* settled(server.routing.runAlone(connection));
    connection.command.setDiverted(true);
    if (!this.#isBatch) return yield* this.#runLocked();
    try {
      return yield* this.#attempt();
    } finally {
      this.#unit.close();
    }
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
   * The thread comes before the first lock. A holder that waited for one would lose its isolation after a second, and
   * the transactions on the threads may be waiting for its locks.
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
    let needsThread = false;
    let database = server.acceptor.records.database(connection);
    for (const queued of this.#commands) {
      const { command, args } = queued;
      const run = runsScript(command) ? yield* prepareScript(server, client, queued) : undefined;
      if (run !== undefined && !(run instanceof Failure)) {
        const risk = yield* planLocks(server, this.#unit, { ...run, database });
        if (risk !== 'none') watched.add(nameOf(run));
        if (risk === 'known' || risk === 'unknown') wanted.add(ESCALATION_LOCK);
      } else if (hasKeys(command)) for (const lock of yield* locksOfRequest(database, command, args)) wanted.add(lock);
      needsThread ||= yield* maySplitScript(server, queued, database);
      database = selectedBy(queued, server.config.current.databases) ?? database;
      yield;
    }
    return { watched, needsThread };
  }

  *#attempt(): Work<Answer> {
    const commands = this.#commands;
    this.#reply = [Buffer.from(`*${commands.length}\r\n`)];
    // A SELECT changes the slots of the commands after it.
    for (let from = 0, end = 0; from < commands.length; from = end) {
      do end++;
      while (end < commands.length && commands[end - 1]?.command.name !== 'select');
      const error = yield* this.#runAll(commands.slice(from, end));
      if (error !== undefined) return this.#failure(error);
    }
    return new Pieces(this.#reply);
  }

  #failure(error: Failure): Failure {
    return this.#mayHaveWritten ? failedPartWay('transaction', error.text) : error;
  }

  /** Returns the error that has stopped it, if any. */
  *#runAll(commands: readonly QueuedCommand[]): Work<Failure | undefined> {
    const { server, client, connection } = this.#context;
    const parts = yield* partsOf(commands, server.acceptor.records.database(connection));
    for (let from = 0; from < parts.length;) {
      const next = nextParts(parts, from);
      const part = next[0] as Part;
      from += next.length;
      // This node's parts of a batch run on another connection, so they would overtake the client's requests in the log.
      if (awaitsForwarded(connection) || !connection.isDoneHere || !part.isPlain)
        yield* settled(server.routing.singles.afterEarlier(connection));
      for (const { command, args } of next.flatMap((one) => one.commands))
        server.routing.singles.forbidCaching(client, command, args);
      const error = isOnAcceptor(part.commands[0] as QueuedCommand)
        ? yield* this.#runHere(part.commands[0] as QueuedCommand)
        : this.#take(
            next,
            yield* settled(this.#isBatch ? this.#scatter(next, from === parts.length) : this.#send(next)),
          );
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
    const { server, connection } = this.#context;
    const { records } = server.acceptor;
    return { database: records.database(connection), protocol: records.protocol(connection) };
  }

  /** Resolves to the reply of each part, or to the error that has kept them from being sent. */
  #send(parts: readonly Part[]): Promise<Received[] | Failure> {
    const dialect = this.#dialect;
    const { slot, commands } = parts[0] as Part;
    const queued = commands[0] as QueuedCommand;
    if (runsScript(queued.command)) return this.#runScript(queued);
    if (slot < 0) return this.#unit.call(queued.command, queued.args, dialect);
    const steps = parts.map((part) => ({ lock: lockOfSlot(dialect.database, part.slot), requests: requestsOf(part) }));
    return this.#unit.send(steps, dialect, parts.some(writes));
  }

  /** As outside a transaction, a script is first tried as an atomic one. */
  async #runScript(queued: QueuedCommand): Promise<Received[] | Failure> {
    const { server, client, connection } = this.#context;
    const { command, args } = queued;
    const dialect = this.#dialect;
    const unit = this.#unit;
    if (unit.locks.isUnlocked)
      return (await unit.sendUnlocked([[[command.name, args]]], dialect)).map(wrapUnlessInterrupted);
    const [lock, other] = await server.slices.run(locksOfRequest(dialect.database, command, args));
    // A group that has all keys does not confine a script.
    const isConfined = server.routing.table.hasSlotRules || !mayReach(server, command, args);
    if (lock !== undefined && other === undefined && isConfined) {
      const requests: Words[] = [['multi', []], server.routing.singles.withSource(command, args), ['exec', []]];
      const sent = await unit.send([{ lock, requests }], dialect, mayWrite(command));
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

  /** Sends parts of a batch like the shares of an MSET. After the last, the client's next request may follow at once. */
  async #scatter(parts: readonly Part[], isLast: boolean): Promise<Received[]> {
    const { server, client, connection } = this.#context;
    const { table, singles } = server.routing;
    const dialect = this.#dialect;
    const outgoing: GroupRequest[] = [];
    const others: Words[][] = [];
    const places = parts.map((part) => {
      const route = part.isPlain ? table.routeOfSlot(dialect.database, part.slot) : 0;
      if (route < ROUTE_ELSEWHERE) return { isSent: false, at: others.push(requestsOf(part)) - 1 };
      return { isSent: true, at: outgoing.push(groupRequest(table.ownerOf(route), requestsOf(part), true)) - 1 };
    });
    const runOthers = (): Received[] | Promise<Received[]> =>
      others.length === 0 ? [] : this.#unit.sendUnlocked(others, dialect);
    const [sent, own] = await singles.scatter(connection, outgoing, runOthers, isLast && !client.isSubscribed);
    return places.map(({ isSent, at }) => (isSent ? sent : own)[at] as Received);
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
      const reply = Buffer.concat(received as Buffer[]);
      this.#reply.push(isWrapped(part) ? reply.subarray(reply.indexOf('\n') + 1) : reply);
      this.#mayHaveWritten ||= writes(part);
    }
    return stop === undefined ? undefined : new Failure(stop);
  }
}
