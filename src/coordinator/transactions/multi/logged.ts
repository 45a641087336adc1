/**
 * Transactions that may write, when there is a log. This node resolves what depends on the client: permissions,
 * databases and scripts. Every node runs the resulting *parts*: runs of frames, and scripts. This node runs the
 * acceptor's commands between them.
 *
 * Next: `transact` in logged/requests.ts.
 */

import { type Answer, Pieces } from '../../../acceptor/clients/handler.js';
import { copyArguments } from '../../../acceptor/replication/frame-copy.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { settled, type Work } from '../../../acceptor/scheduling/work.js';
import type { AcceptorReply } from '../../../acceptor/turn/acceptor-requests.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { type Command, commandByName, subcommandByName } from '../../../config/commands/table.js';
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER, FRAME_SIZE } from '../../../engine/layout/batch.js';
import { COMMAND_WRITE } from '../../../engine/layout/command.js';
import { frameSize, isWhole, writeFrame } from '../../../rings/messages/frames.js';
import { Failure } from '../../../rings/messages/value.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import { readInteger } from '../../request/arguments.js';
import { readBarrier } from '../../request/up-to-date.js';
import { isFlush } from '../eval/script-command.js';
import { hasResults, type LoggedTransaction, type Outcome, type PartResult, WATCH_CHANGED } from '../logged/outcome.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import type { Execution } from '../scheduler/execution.js';
import { NO_SCRIPT } from '../scripts/scripts.js';
import type { TransactionPart } from '../scripts/transaction-parts.js';
import type { MixedTransaction } from './mixed.js';
import type { TransactionParts } from './parts.js';
import { checkAgain, decodeQueued, prepareScript, type QueuedCommand } from './queued-command.js';
import type { Transaction } from './transaction.js';

/** A longer segment is one large request. */
const COPIED_AT_ONCE = 32 * 1024;
const EXISTS = subcommandByName(commandByName('script') as Command, 'exists') as Command;

/**
 * Logs a short transaction of engine commands, and ends it with the outcome. It is handed over before this returns,
 * which keeps a pipeline in order.
 */
export function logPlain(transaction: Transaction): void {
  const { server, client, queue } = transaction;
  const { records, engine } = server.acceptor;
  const database = records.database(client.connection);
  const protocol = records.protocol(client.connection);
  const parts: TransactionPart[] = [];
  for (let segment = queue.segment(); segment !== undefined; segment = queue.segment(segment)) {
    parts.push({ database, protocol, frames: copyOf(engine.bytes, segment.start, segment.end) });
  }
  void propose(transaction, { parts, isRead: !queue.has(COMMAND_WRITE) }).then((outcome) => {
    if (hasRun(transaction, outcome)) {
      transaction.replyHeader();
      for (const reply of outcome) for (const piece of reply as AcceptorReply) transaction.reply.add(piece);
    }
    transaction.end(undefined, 0);
  });
}

/** Logs any transaction, and returns EXEC's reply. */
export function* logMixed<Parts extends TransactionParts>(transaction: MixedTransaction<Parts>): Work<Answer> {
  const plan = new Plan(transaction);
  yield* plan.make();
  const isDone = hasRun(
    transaction,
    yield* settled(
      propose(transaction, {
        parts: plan.parts,
        blocksClient: plan.blocksClient,
        inPlace: (execution, result) => plan.advance(execution, result),
      }),
    ),
  );
  transaction.end(undefined, 0);
  const answer = yield* transaction.finish();
  if (isDone) plan.restoreScripts();
  return answer;
}

function propose(
  { server, client, watcher }: Transaction,
  logged: Omit<LoggedTransaction, 'client' | 'watcher'>,
): Promise<Outcome> {
  return server.loggedUnits.requests.transact({ client, watcher, ...logged });
}

/**
 * Whether the transaction has run. If not, this sets its reply. The log's error is no EXECABORT, because the outcome
 * may be unknown.
 */
function hasRun(transaction: Transaction, outcome: Outcome): outcome is readonly PartResult[] {
  if (outcome instanceof Failure) transaction.failure = outcome;
  else if (outcome === WATCH_CHANGED) transaction.replyNull();
  return hasResults(outcome);
}

/** Frames of the queue: those of a part, which may be a script, or a SCRIPT EXISTS with its answer. */
interface Span {
  readonly start: number;
  readonly end: number;
  readonly run?: ScriptRun;
  readonly answer?: number[];
}

/** Where the next replies come from. A number is the frame of an acceptor command. */
type Source = Failure | number | Span;

/**
 * Divides a queue into the parts for the log (`make`), and later puts EXEC's reply together from their results and the
 * acceptor's commands (`advance`).
 */
class Plan<Parts extends TransactionParts> {
  readonly parts: TransactionPart[] = [];
  blocksClient = false;
  readonly #sources: Source[] = [];
  readonly #transaction: MixedTransaction<Parts>;
  /** The connection's database and protocol after the commands that have been planned so far. */
  #database: number;
  #protocol: number;
  /** After a SCRIPT FLUSH in the transaction: the sources that the cache will have, by SHA-1. */
  #sinceFlush: Map<string, string> | undefined;
  /** The first source that has not been answered. */
  #next = 0;

  constructor(transaction: MixedTransaction<Parts>) {
    const { server, client } = transaction;
    this.#transaction = transaction;
    this.#database = server.acceptor.records.database(client.connection);
    this.#protocol = server.acceptor.records.protocol(client.connection);
  }

  *make(): Work<void> {
    const { queue, server, client, isSuspect } = this.#transaction;
    const { blocking } = server;
    // Many more commands than pushes end the wait of a group's reader.
    const isUnclear = queue.bytes > COPIED_AT_ONCE || blocking.keys.withGroupReaders !== 0;
    this.blocksClient = isUnclear ? blocking.hasWaiters : blocking.mayBeWokenBy(queue, client.connection);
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
      this.#sources.push(run instanceof Failure ? run : { start: frame, end, run });
      if (!(run instanceof Failure)) this.parts.push({ run });
    } else if (queued.command === EXISTS) {
      const error = yield* settled(readBarrier(server, client.connection));
      this.#sources.push(
        error ?? { start: frame, end, answer: queued.words.map((sha) => Number(this.#isCached(sha))) },
      );
    } else {
      this.blocksClient ||= !queued.command.name.endsWith('publish');
      this.#foresee(queued);
      this.#sources.push(frame);
    }
    yield;
  }

  /**
   * Finds a script or function. If it is missing, this node first catches up with the log: another node may have
   * acknowledged its loading.
   */
  *#prepare(queued: QueuedCommand): Work<ScriptRun | Failure> {
    const { server, client } = this.#transaction;
    let run = yield* prepareScript(server, client, queued);
    if (run instanceof Failure)
      run = (yield* settled(readBarrier(server, client.connection))) ?? (yield* prepareScript(server, client, queued));
    if (run instanceof Failure) return run;
    if (queued.command.name.startsWith('evalsha') && !this.#isCached(run.code.sha)) return NO_SCRIPT;
    if (run.functionName === undefined) this.#sinceFlush?.set(run.code.sha, run.code.source);
    return { ...run, database: this.#database, protocol: this.#protocol };
  }

  #isCached(sha: string): boolean {
    return this.#sinceFlush?.has(sha.toLowerCase()) ?? this.#transaction.server.scripts.cache.find(sha) !== undefined;
  }

  #addFrames(frames: Uint8Array, start: number, end: number): void {
    this.parts.push({ database: this.#database, protocol: this.#protocol, frames });
    this.#sources.push({ start, end });
  }

  /** Notes what an acceptor command means for the commands after it. */
  #foresee({ command: { name }, words, args }: QueuedCommand): void {
    const { config, scripts } = this.#transaction.server;
    const loaded = name === 'script|load' ? scripts.findScript(latin1(args[0] as Uint8Array), false) : undefined;
    if (loaded !== undefined && !(loaded instanceof Failure))
      this.#sinceFlush?.set(loaded.code.sha, loaded.code.source);
    if (name === 'script|flush' && isFlush(words)) this.#sinceFlush = new Map();
    if (name === 'hello' && (words[0] === '2' || words[0] === '3')) this.#protocol = Number(words[0]);
    const database = name === 'select' ? (readInteger(words[0] as string) ?? -1) : -1;
    if (database >= 0 && database < config.current.databases) this.#database = database;
  }

  /**
   * The transaction's `InPlace`: adds a part's result to the reply, and runs the acceptor's commands up to the next
   * part.
   */
  *advance(execution: Execution, result: PartResult | undefined): Work<void> {
    const transaction = this.#transaction;
    const { server, client, queue } = transaction;
    if (result === undefined) {
      transaction.replyHeader();
      client.subscriber?.hold();
    } else {
      yield* this.#completePart(this.#sources[this.#next++] as Span, result);
    }
    for (; this.#next < this.#sources.length; this.#next++) {
      const source = this.#sources[this.#next] as Source;
      if (source instanceof Failure) transaction.addAnswer(source);
      else if (typeof source === 'number')
        yield* transaction.runOrDefer(yield* decodeQueued(server, queue, source), execution, true);
      else if (source.answer === undefined) return;
      else yield* this.#completePart(source, undefined);
      yield;
    }
  }

  *#completePart({ start, end, run, answer }: Span, result: PartResult | undefined): Steps<void> {
    const transaction = this.#transaction;
    const { server, client, queue } = transaction;
    for (let frame = start; frame < end && transaction.reportsCommands; frame = queue.endOf(frame)) {
      transaction.report(frame, yield* decodeQueued(server, queue, frame));
    }
    if (answer !== undefined) {
      server.stats.note(EXISTS, 0, false);
      transaction.addAnswer(answer);
    } else if (run === undefined) {
      transaction.addAnswer(new Pieces(result as AcceptorReply));
    } else {
      const outcome = result as ScriptResult | Failure;
      server.stats.note(queue.commandOf(start), 0, outcome instanceof Failure || outcome.failure !== undefined);
      if (outcome instanceof Failure) transaction.addAnswer(outcome);
      else transaction.reply.add(server.scripts.finish(client, run, outcome));
    }
  }

  /** SCRIPT FLUSH takes effect last, because it has an entry of its own. The scripts that follow it stay. */
  restoreScripts(): void {
    for (const source of this.#sinceFlush?.values() ?? []) this.#transaction.server.scripts.cache.remember(source);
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
