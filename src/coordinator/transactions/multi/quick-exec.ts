/**
 * The fast path of MULTI and EXEC, for short transactions of engine commands. The connection does not wait, so
 * pipelined transactions share a lock round or a log entry. Anything unusual is left to the handlers (multi.ts).
 *
 * Next: scheduler/units.ts, which runs a transaction.ts; with a log, `logPlain` in logged.ts.
 */

import { refusalOf } from '../../../acceptor/acl/check.js';
import type { Segment } from '../../../acceptor/connection/command-queue.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { QUICK_TRANSACTION } from '../../../acceptor/connection/special-states.js';
import type { Work } from '../../../acceptor/scheduling/work.js';
import { releaseReferences } from '../../../acceptor/shards/reference.js';
import type { ReplySlot } from '../../../acceptor/turn/unit-replies.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { COMMAND_LOCAL, COMMAND_WRITE } from '../../../engine/layout/command.js';
import { encodeAnswer } from '../../request/measure.js';
import type { Execution } from '../scheduler/execution.js';
import { gateRefusal, mayHaveLostRights } from './conditions.js';
import { staysHere } from './divert.js';
import { logPlain } from './logged.js';
import type { TransactionParts } from './parts.js';
import { beginQueue } from './state.js';
import { runFrames, Transaction } from './transaction.js';

const MULTI = commandByName('multi') as Command;
const EXEC = commandByName('exec') as Command;
const OK_TEXT = Buffer.from('+OK\r\n');
/** A queue up to this size has no large request, and is copied to the log in one step. */
const BYTES_MAX = 16 * 1024;

/** Answers MULTI. Returns false, with nothing changed, if it is left to the handler. */
export function quickMulti(server: TransactionParts, connection: Connection): boolean {
  if (connection.queue !== undefined || !mayTake(server, connection, MULTI)) return false;
  if (!beginQueue(server, connection)) return false;
  connection.transacts = true;
  server.stats.note(MULTI, 0, false);
  server.acceptor.units.write(connection, OK_TEXT, 0, OK_TEXT.length);
  return true;
}

/**
 * Starts the queued transaction, whose reply is sent when it ends. Returns false, with nothing changed, if EXEC is left
 * to the handler.
 */
export function quickExec(server: TransactionParts, connection: Connection): boolean {
  const { queue } = connection;
  if (queue === undefined || queue.hasFailed || queue.length === 0) return false;
  if (queue.has(COMMAND_LOCAL) || queue.bytes > BYTES_MAX) return false;
  const client = server.clients.of(connection);
  if (!mayTake(server, connection, EXEC) || mayHaveLostRights(server, connection, queue)) return false;
  if (gateRefusal(server, connection, queue) !== undefined) return false;
  if (!staysHere(server, client, queue)) return false;
  const log = server.replication();
  const hasLog = log !== undefined;
  // Behind a transaction that must wait, the next ones would come between its reply and its invalidations.
  if (!hasLog && client.tracking !== undefined) return false;
  // Reads keep their place behind the connection's writes by going along with them.
  const goesAlong = connection.isInLog && log?.lane.takesReads(connection);
  if (hasLog && (!(queue.has(COMMAND_WRITE) || goesAlong) || server.blocking.mayBeWokenBy(queue, connection)))
    return false;
  const transaction = new QuickTransaction(server, client, queue);
  if (hasLog) logPlain(transaction);
  else server.units.submit(transaction);
  if (!transaction.hasEnded) transaction.slot = server.acceptor.units.open(connection);
  return true;
}

function mayTake({ acceptor }: TransactionParts, connection: Connection, command: Command): boolean {
  const { user } = connection;
  if (!acceptor.states.allow(QUICK_TRANSACTION, connection)) return false;
  return user === undefined || user.isUnrestricted || refusalOf(user, command, []) === undefined;
}

class QuickTransaction extends Transaction {
  /** The reply's place in the connection's order. It is opened only if the transaction does not end at once. */
  slot: ReplySlot | undefined;
  hasEnded = false;

  protected runCommands(execution: Execution): Work<void> {
    const first = this.queue.segment() as Segment;
    return first.next === 0 ? runFrames(this, execution, first.start, first.end) : this.#runSegments(execution, first);
  }

  *#runSegments(execution: Execution, segment: Segment | undefined): Work<void> {
    for (; segment !== undefined; segment = this.queue.segment(segment)) {
      yield* runFrames(this, execution, segment.start, segment.end);
    }
  }

  protected ended(micros: number): void {
    const { server } = this;
    const { connection } = this.client;
    const { units } = server.acceptor;
    this.hasEnded = true;
    server.stats.note(EXEC, micros, this.failure !== undefined);
    this.queue.free();
    if (this.failure !== undefined) {
      releaseReferences(this.reply.take());
      for (const piece of encodeAnswer(server, connection, this.failure)) this.reply.add(piece);
    }
    this.reply.send(units, connection, this.slot);
    this.client.replyBytes = 0;
  }
}
