/**
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH. Between MULTI and EXEC the framer copies the requests to the connection's
 * queue (acceptor/connection/command-queue.ts); queueing.ts answers those that it cannot. A transaction then has one of
 * three entrances. Each leaves to the next what it does not take:
 *
 *   exec-burst.ts    whole transactions in one read, with one key per command: many run as one unit
 *   quick-exec.ts    a short transaction of engine commands that nothing can refuse or delay
 *   this file        any transaction. Its connection waits for the reply
 *
 * Here EXEC finds the group that has the keys (divert.ts), waits until it may run, and becomes a unit (mixed.ts). All
 * entrances then go the same way:
 *
 *   without a log, or only reads    scheduler/units.ts > transaction.ts > session/frame-runner.ts > the engine
 *   with a log                      logged/requests.ts; logged.ts turns a queue into the parts for it
 *
 * The replies are collected in scheduler/exec-replies.ts. A transaction over several slots may go to exec-or-split.ts instead.
 */

import {
  type Answer,
  type CommandContext,
  type Handlers,
  NO_REPLY,
  Pieces,
} from '../../../acceptor/clients/handler.js';
import type { CommandQueue } from '../../../acceptor/connection/command-queue.js';
import { NO_MEMORY } from '../../../acceptor/internal/internal-requests.js';
import { runWork, settled, type Work } from '../../../acceptor/scheduling/work.js';
import { COMMAND_NOT_LOADING, COMMAND_UNIT, COMMAND_WRITE } from '../../../engine/layout/command.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { encodeAnswer } from '../../request/measure.js';
import { readBarrier } from '../../request/up-to-date.js';
import { gateRefusal } from './conditions.js';
import { divertExec } from './divert.js';
import { logMixed } from './logged.js';
import { MixedTransaction } from './mixed.js';
import type { TransactionParts } from './parts.js';
import { mayWrite } from './queued-command.js';
import { splitting } from './splitting.js';
import { beginQueue, discardTransaction, endWatching, execAbort } from './state.js';
import { watch } from './watch.js';

type Context = CommandContext<TransactionParts>;

function multi({ server, connection }: Context): Answer {
  if (connection.queue !== undefined) return new Failure('ERR MULTI calls can not be nested');
  return beginQueue(server, connection) ? OK : new Failure(NO_MEMORY);
}

function discard({ server, client, connection }: Context): Answer {
  if (connection.queue === undefined) return new Failure('ERR DISCARD without MULTI');
  discardTransaction(server, client);
  return OK;
}

function unwatch({ server, client }: Context): Answer {
  endWatching(server, client);
  return OK;
}

function* exec<Parts extends TransactionParts>(
  context: CommandContext<Parts>,
  handlers: Handlers<Parts>,
): Work<Answer> {
  const { server, client, connection } = context;
  const { queue } = connection;
  if (queue === undefined) return new Failure('ERR EXEC without MULTI');
  const answer = yield* routeAndRun(context, queue, handlers);
  // After a transaction that was forwarded, the client may have begun the next.
  if (connection.queue === queue) discardTransaction(server, client);
  if (client.isEnding) connection.endAfterReply();
  const messages = client.subscriber?.resume() ?? [];
  return messages.length === 0 ? answer : new Pieces(encodeAnswer(server, connection, answer).concat(messages));
}

function* routeAndRun<Parts extends TransactionParts>(
  context: CommandContext<Parts>,
  queue: CommandQueue,
  handlers: Handlers<Parts>,
): Work<Answer> {
  const { server, client } = context;
  const isSplittable = !queue.hasFailed;
  // This turns true at the cluster's first move, which may begin while the transaction waits.
  const maySplit = (): boolean => isSplittable && server.routing.crossSlot.splits(client);
  const answer = yield* routeAndAdmit(context, queue, maySplit);
  if (answer !== undefined) return answer;
  if (!maySplit()) return yield* runAdmitted(context, queue, handlers);
  return yield* splitting().execOrSplit(context, queue, handlers, function* () {
    const refusal = yield* routeAndAdmit(context, queue);
    return refusal === undefined ? yield* runAdmitted(context, queue, handlers) : refusal;
  });
}

function* runAdmitted<Parts extends TransactionParts>(
  context: CommandContext<Parts>,
  queue: CommandQueue,
  handlers: Handlers<Parts>,
): Work<Answer> {
  const { server } = context;
  const writes = queue.has(COMMAND_WRITE | COMMAND_UNIT);
  const transaction = new MixedTransaction(context, queue, handlers);
  const answer = yield* needsLog(context, queue) ? logMixed(transaction) : transaction.submit();
  if (writes) yield* settled(server.blocking.afterServing(undefined));
  return answer;
}

/** A transaction of up to this many commands is short. */
const SHORT_COMMANDS = 64;
/** The steps of EXEC that run without a pause, for each command of a short transaction. */
const STEPS_PER_COMMAND = 4;

/** A short transaction is handed on in one go, however slow the machine, so that no later request overtakes it. */
function stepsToPlace(queue: CommandQueue | undefined): number {
  return queue === undefined || queue.length > SHORT_COMMANDS ? 0 : STEPS_PER_COMMAND * (queue.length + 1);
}

function needsLog({ server, connection }: Context, queue: CommandQueue): boolean {
  const log = server.replication();
  const loggedReads = log?.lane.logsReads(connection) ? COMMAND_NOT_LOADING : 0;
  return log !== undefined && queue.has(COMMAND_WRITE | COMMAND_UNIT | loggedReads);
}

/**
 * Like `admit`, but if another group has the keys, runs the transaction there and returns its reply. The keys may move
 * while it waits, so they are located again afterwards. It returns undefined as soon as `givesUp` holds.
 */
function* routeAndAdmit(context: Context, queue: CommandQueue, givesUp?: () => boolean): Work<Answer | undefined> {
  const { pause, routing } = context.server;
  if (givesUp?.()) return undefined;
  // The group that has the keys knows nothing of this node's pause.
  while (pause.mode !== undefined && routing.isDivided && !queue.hasFailed && queue.has(COMMAND_WRITE | COMMAND_UNIT)) {
    if (context.client.isGone || !(yield* settled(pause.waitForEnd(context.client)))) return NO_REPLY;
    yield* settled(routing.runAlone(context.connection));
  }
  for (let isAdmitted = false; !givesUp?.();) {
    const diverted = divertExec(context.server, context.client, queue);
    if (diverted === undefined && isAdmitted) return undefined;
    isAdmitted = diverted === undefined;
    const answer = yield* diverted === undefined ? admit(context, queue) : settled<Answer | undefined>(diverted);
    if (answer !== undefined) return answer;
  }
  return undefined;
}

/** Waits until the transaction may run. Returns EXEC's reply if it may not. */
function* admit(context: Context, queue: CommandQueue): Work<Answer | undefined> {
  const { server, client, connection } = context;
  const { longLocks } = server.dispatcher;
  if (longLocks.busy.overlaps(queue.shards())) return execAbort(longLocks.busyError);
  if (queue.hasFailed) return new Failure('EXECABORT Transaction discarded because of previous errors.');
  const waits =
    server.pause.mode !== undefined && ((yield* mayWrite(server, client, queue)) || needsLog(context, queue));
  while (waits && server.pause.mode !== undefined) {
    if (client.isGone || !(yield* settled(server.pause.waitForEnd(client)))) return NO_REPLY;
  }
  let error = gateRefusal(server, connection, queue) ?? (needsLog(context, queue) ? server.gate.downError : undefined);
  const reads = queue.has(COMMAND_NOT_LOADING);
  if ((reads || client.watcher !== undefined) && !needsLog(context, queue))
    error ??= (yield* settled(readBarrier(server, connection, reads)))?.text;
  // A disconnect has ended the client's watches, so the transaction would run unguarded.
  if (client.isGone) return NO_REPLY;
  return error === undefined ? undefined : execAbort(error);
}

/** Adds these commands to the handlers, which EXEC needs for queued commands. */
export function withTransactions<Parts extends TransactionParts>(others: Handlers<Parts>): Handlers<Parts> {
  const all: Handlers<Parts> = {
    ...others,
    multi,
    discard,
    watch,
    unwatch,
    exec: (context) => runWork(exec(context, all), stepsToPlace(context.connection.queue)),
  };
  return all;
}
