/**
 * Transactions that may write, when there is a log. This node resolves what depends on the client: permissions,
 * databases and scripts. Every node runs the resulting parts. Then this node runs the acceptor's commands.
 */

import { latin1 } from '../../../commands/ascii.js';
import { runsScript } from '../../../commands/queueing.js';
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER, FRAME_SIZE } from '../../../engine/layout/batch.js';
import { frameSize, isWhole, writeFrame } from '../../../message/frames.js';
import { Failure } from '../../../message/value.js';
import type { ScriptRun } from '../../../script/run.js';
import { copyOf } from '../../../wasm/copy.js';
import { Pieces } from '../../handler.js';
import type { TransactionOutcome, TransactionPart } from '../../logged-units/transaction.js';
import { copyArguments } from '../../replicated/frame-copy.js';
import type { Steps } from '../../scheduling/slices.js';
import { settled, type Work } from '../../scheduling/work.js';
import type { AcceptorReply } from '../../turn/acceptor-requests.js';
import { readInteger } from '../arguments.js';
import type { MixedTransaction } from './mixed.js';
import type { TransactionParts } from './parts.js';
import { checkAgain, decodeQueued, prepareScript, type QueuedCommand } from './queued-command.js';
import type { Transaction } from './transaction.js';
import { readBarrier } from './watch.js';

/** A longer segment is one large request. */
const COPIED_AT_ONCE = 32 * 1024;
const MINUS = 0x2d;

/** For a short transaction of engine commands. It is proposed at once, which keeps a pipeline in order. */
export function logPlain(transaction: Transaction): void {
  const { server, client, queue } = transaction;
  const { records, engine } = server.acceptor;
  const database = records.database(client.connection);
  const protocol = records.protocol(client.connection);
  const parts: TransactionPart[] = [];
  for (let segment = queue.segment(); segment !== undefined; segment = queue.segment(segment)) {
    parts.push({ database, protocol, frames: copyOf(engine.bytes, segment.start, segment.end) });
  }
  void propose(transaction, parts).then((outcome) => {
    for (const reply of beginReply(transaction, outcome) ?? []) for (const piece of reply) transaction.reply.add(piece);
    transaction.end(undefined, 0);
  });
}

export function* logMixed<Parts extends TransactionParts>(transaction: MixedTransaction<Parts>): Work<void> {
  const plan = new Plan(transaction);
  yield* plan.make();
  const replies = beginReply(transaction, yield* settled(propose(transaction, plan.parts)));
  transaction.end(undefined, 0);
  if (replies !== undefined) yield* plan.complete(replies);
}

function propose({ server, client, watcher }: Transaction, parts: TransactionPart[]): Promise<TransactionOutcome> {
  return server.loggedUnits.requests.transact({ client, parts, watcher });
}

/** Returns the parts' replies, if they have run. The log's error is no EXECABORT: the outcome may be unknown. */
function beginReply(transaction: Transaction, outcome: TransactionOutcome): readonly AcceptorReply[] | undefined {
  if (outcome instanceof Failure) {
    transaction.failure = outcome;
    return undefined;
  }
  if (outcome === null) transaction.replyNull();
  else transaction.replyHeader();
  return outcome ?? undefined;
}

/** Where the next replies come from: a refusal, an acceptor command's frame, or the frames of the next part. */
type Source = Failure | number | { readonly start: number; readonly end: number };

class Plan<Parts extends TransactionParts> {
  readonly parts: TransactionPart[] = [];
  readonly #sources: Source[] = [];
  readonly #transaction: MixedTransaction<Parts>;
  /** What the connection will have after the commands so far. */
  #database: number;
  #protocol: number;

  constructor(transaction: MixedTransaction<Parts>) {
    const { server, client } = transaction;
    this.#transaction = transaction;
    this.#database = server.acceptor.records.database(client.connection);
    this.#protocol = server.acceptor.records.protocol(client.connection);
  }

  *make(): Work<void> {
    const { queue, server, isSuspect } = this.#transaction;
    const { bytes } = server.acceptor.engine;
    for (let segment = queue.segment(); segment !== undefined; segment = queue.segment(segment)) {
      const { start, end, isLocal } = segment;
      if (isLocal || isSuspect || end - start > COPIED_AT_ONCE || !isWhole(bytes, start)) {
        for (let frame = start; frame < end; frame = queue.endOf(frame)) yield* this.#add(frame, isSuspect);
      } else {
        this.#addFrames(copyOf(bytes, start, end), start, end);
        yield;
      }
    }
  }

  *#add(frame: number, isSuspect: boolean): Work<void> {
    const { server, client, queue } = this.#transaction;
    const queued = yield* decodeQueued(server, queue, frame);
    const end = queue.endOf(frame);
    const refusal = isSuspect ? yield* checkAgain(server, client, queued) : undefined;
    if (refusal !== undefined) {
      this.#sources.push(refusal);
    } else if (queued.command.place !== 'acceptor') {
      this.#addFrames(yield* copyFrame(server, frame, queued), frame, end);
    } else if (runsScript(queued.command)) {
      const run = yield* this.#prepare(queued);
      this.#sources.push(run instanceof Failure ? run : { start: frame, end });
      if (!(run instanceof Failure))
        this.parts.push({ run: { ...run, database: this.#database, protocol: this.#protocol } });
    } else {
      this.#foresee(queued);
      this.#sources.push(frame);
    }
    yield;
  }

  /** Another node may have acknowledged the loading of a script or function that this one has yet to apply. */
  *#prepare(queued: QueuedCommand): Work<ScriptRun | Failure> {
    const { server, client } = this.#transaction;
    const run = yield* prepareScript(server, client, queued);
    if (!(run instanceof Failure)) return run;
    return (yield* settled(readBarrier(server, client.connection))) ?? (yield* prepareScript(server, client, queued));
  }

  #addFrames(frames: Uint8Array, start: number, end: number): void {
    this.parts.push({ database: this.#database, protocol: this.#protocol, frames });
    this.#sources.push({ start, end });
  }

  /** Notes what an acceptor command means for the commands after it. */
  #foresee({ command: { name }, words, args }: QueuedCommand): void {
    const { config, scripts } = this.#transaction.server;
    if (name === 'script|load') scripts.findScript(latin1(args[0] as Uint8Array), false);
    if (name === 'hello' && (words[0] === '2' || words[0] === '3')) this.#protocol = Number(words[0]);
    const database = name === 'select' ? (readInteger(words[0] as string) ?? -1) : -1;
    if (database >= 0 && database < config.current.databases) this.#database = database;
  }

  *complete(replies: readonly AcceptorReply[]): Work<void> {
    const transaction = this.#transaction;
    const { server, queue } = transaction;
    let next = 0;
    for (const source of this.#sources) {
      if (source instanceof Failure) transaction.addAnswer(source);
      else if (typeof source === 'number') yield* transaction.runLocal(yield* decodeQueued(server, queue, source));
      else yield* this.#completePart(source.start, source.end, replies[next++] as AcceptorReply);
      yield;
    }
  }

  *#completePart(start: number, end: number, reply: AcceptorReply): Steps<void> {
    const transaction = this.#transaction;
    const { server, queue } = transaction;
    const command = queue.commandOf(start);
    if (runsScript(command)) server.stats.note(command, 0, Buffer.isBuffer(reply[0]) && reply[0][0] === MINUS);
    transaction.addAnswer(new Pieces(reply));
    for (let frame = start; frame < end && transaction.reportsCommands; frame = queue.endOf(frame)) {
      transaction.report(frame, yield* decodeQueued(server, queue, frame));
    }
  }
}

/** Inlines external arguments, and replaces a container's number, which is not permanent, by its subcommand's. */
function* copyFrame(server: TransactionParts, frame: number, { command, args }: QueuedCommand): Steps<Uint8Array> {
  if (command.container !== undefined) {
    const short = new Uint8Array(frameSize(args));
    writeFrame(new DataView(short.buffer), command.id, args, 0n);
    return short;
  }
  const copy = yield* copyArguments(server.acceptor.engine, frame, FRAME_HEADER);
  const view = new DataView(copy.buffer);
  view.setUint32(FRAME_SIZE, copy.length, true);
  view.setUint16(FRAME_COMMAND, command.id, true);
  view.setUint32(FRAME_ARGC, args.length, true);
  return copy;
}
