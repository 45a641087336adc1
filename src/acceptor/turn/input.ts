/**
 * The first half of a turn: what happens to the bytes that a client has sent. The methods stand in the order in which
 * they run.
 *
 *   read        copies the bytes into the engine's read buffer
 *   received    keeps them for later, if the client or the server makes them wait
 *   #frameAll   runs the framer (engine/wire/resp-framer.ts), which parses requests and stages them by shard
 *
 * Next: dispatcher.ts for the staged requests, such as GET and SET, and framer-stops.ts for all others.
 */

import { assert, IS_DEBUG } from '../../base/assert.js';
import { FRAMED_ALL } from '../../engine/layout/connection.js';
import { DIRECT_IN } from '../../engine/layout/memory.js';
import { PUBLISH_COMMAND, PUBLISH_COUNT } from '../../engine/layout/publish.js';
import { copyBytes, copyWords, WORDS_MOST, type WordViews } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import { PendingInput } from '../connection/pending-input.js';
import type { AcceptorCommands } from './acceptor-requests.js';
import type { ArrivalOrder } from './arrival-order.js';
import type { Dispatcher } from './dispatcher.js';
import { FramerStops, type FramerStopsOptions, type StopParts } from './framer-stops.js';
import { type Intake, LONG_BYTES } from './intake.js';
import type { ReadAhead } from './read-ahead.js';
import type { ReplyBudget } from './reply-budget.js';
import { ScriptIntake } from './script-intake.js';
import type { UnitReplies } from './unit-replies.js';

export type InputOptions = FramerStopsOptions;

/** What the input needs of the acceptor. */
interface Owner extends StopParts {
  readonly intake: Intake;
  readonly readAhead: ReadAhead;
  readonly time: number;
  reads: number;
  end(connection: Connection): void;
}

/** The size of the read buffer, and so the most input that is framed at once. */
export const READ_BYTES = 64 * 1024;
/** The most request bytes that a client may have in flight. */
const UNANSWERED_MAX = 128 * 1024;
/** A read up to this size is processed without yielding to other clients, however long that takes. */
const UNBROKEN_BYTES = 1024;
/** Stands for an address in the read buffer, when the rest of the read must wait. */
const STOPPED = 0;

export class Input {
  /** The engine's read buffer, which all clients share. It is free again when `received` returns. Do not keep it. */
  readBuffer!: Uint8Array;
  /** A feature adds a check here while it is on. The checks run before any input is framed. */
  readonly checks = new Set<() => void>();
  readonly scripts: ScriptIntake;
  readonly stops: FramerStops;
  /** The address of `readBuffer`, cached because V8 does not inline `byteOffset`. */
  readonly #readStart: number;
  #readWords!: BigInt64Array;
  #socketBuffer: WordViews | undefined;
  readonly #engine: Engine;
  readonly #owner: Owner;
  readonly #records: ConnectionRecords;
  readonly #dispatcher: Dispatcher;
  readonly #order: ArrivalOrder;
  readonly #commands: AcceptorCommands;
  readonly #units: UnitReplies;
  readonly #replyBudget: ReplyBudget;
  readonly #pendingInput: PendingInput;
  /** The connection that is being framed, and the size of its read. */
  #framed: Connection | undefined;
  #framedBytes = 0;
  /** The rest of that read waits for earlier requests to be placed (arrival-order.ts). */
  #awaitsOrder = false;
  /** The connection whose requests were framed last. */
  #latest: Connection | undefined;

  constructor(options: InputOptions, owner: Owner) {
    const { engine, dispatcher, commands } = options;
    this.#engine = engine;
    this.#owner = owner;
    this.#records = owner.records;
    this.#dispatcher = dispatcher;
    this.#order = dispatcher.order;
    this.#commands = commands;
    this.#units = owner.units;
    this.#replyBudget = owner.replyBudget;
    this.#readStart = engine.exports.readBuffer() >>> 0;
    engine.follow(() => {
      this.readBuffer = new Uint8Array(engine.memory.buffer, this.#readStart, READ_BYTES);
      this.#readWords = new BigInt64Array(engine.memory.buffer, this.#readStart, READ_BYTES / 8);
    });
    this.stops = new FramerStops(options, owner);
    this.#pendingInput = new PendingInput({
      input: this,
      order: dispatcher.order,
      readAhead: owner.readAhead,
      frame: (connection, length) => this.#frame(connection, length),
      tried: (connection) => connection.ended && owner.end(connection),
    });
    this.scripts = new ScriptIntake({
      ...options,
      units: owner.units,
      mayShareBurst: () => {
        for (const check of this.checks) check();
        return !owner.intake.pausesAnyWriters && !this.#order.hasWaiting;
      },
      mustWait: (connection) => this.stops.parked.has(connection) || this.#replyBudget.delays(connection),
      noteRead: (connection) => connection.noteRead(owner.time, ++owner.reads),
      readRest: (connection, start, end) => {
        engine.bytes.copyWithin(this.#readStart, start, end);
        this.received(connection, end - start);
      },
    });
  }

  /**
   * The buffer that all sockets of the main thread read into. They cannot use the engine's, because kept reads
   * (script-intake.ts) may have to pass through that first. An embedded server often has no socket, and never needs it.
   */
  socketBuffer(): Buffer {
    if (this.#socketBuffer === undefined) {
      const bytes = Buffer.allocUnsafeSlow(READ_BYTES);
      this.#socketBuffer = { bytes, words: new BigInt64Array(bytes.buffer) };
    }
    return this.#socketBuffer.bytes as Buffer;
  }

  /** Takes `length` bytes from the socket buffer. Under a light load, the turn ends before this returns. */
  readSocket(connection: Connection, length: number): void {
    const isAlone = this.#dispatcher.beginsLoneRead();
    this.read(connection, this.#socketBuffer as WordViews, 0, length);
    if (isAlone) this.#dispatcher.endLoneRead();
  }

  /** Takes `length` bytes from the offset `at`, which is a multiple of 8. */
  read(connection: Connection, from: WordViews, at: number, length: number): void {
    const { scripts } = this;
    if (length > WORDS_MOST) this.readLong(connection, from.bytes, at, at + length);
    else if (!connection.runsScripts || !scripts.keep(connection, from.words, at, length)) {
      if (scripts.keptReads !== 0) scripts.runKept();
      copyWords(this.#readWords, 0, from.words, at >> 3, (length + 7) >> 3);
      this.received(connection, length);
    }
  }

  /** Takes any number of bytes. Those that continue a long argument bypass the read buffer. */
  readLong(connection: Connection, bytes: Uint8Array, start: number, end: number): void {
    this.scripts.runKept();
    let at = this.#records.outstanding(connection) === 0 ? start : this.continueArgument(connection, bytes, start, end);
    for (; at < end && !connection.closed; at += READ_BYTES) {
      const length = Math.min(end - at, READ_BYTES);
      copyBytes(this.readBuffer, 0, bytes, at, length);
      this.received(connection, length);
    }
  }

  /** Takes `length` bytes from the read buffer. UDP and in-process clients begin here. */
  received(connection: Connection, length: number): void {
    connection.noteRead(this.#owner.time, ++this.#owner.reads);
    if (length > UNBROKEN_BYTES) this.#replyBudget.noteLongRead(connection);
    if (this.#mustWait(connection, length)) {
      this.#pendingInput.keep(connection, 0, length);
    } else if (this.#order.hasWaiting) {
      this.#pendingInput.keep(connection, 0, length);
      this.#pendingInput.queue(connection);
    } else if (!this.#frame(connection, length)) {
      this.#pendingInput.queueFirst(connection);
    }
  }

  /** Whether the client waits, or must begin to: for its unread replies, or because writes are backed up. */
  #mustWait(connection: Connection, length: number): boolean {
    if (connection.isWaiting || connection.unframed.head !== undefined || this.#replyBudget.delays(connection))
      return true;
    const { intake } = this.#owner;
    return intake.pausesAnyWriters && intake.delays(connection, length);
  }

  /** Frames a read, and then applies backpressure. Returns false if its rest waits for earlier requests to be placed. */
  #frame(connection: Connection, length: number): boolean {
    if (IS_DEBUG) assert(this.#framed === undefined, 'the read buffer is free');
    if (this.checks.size !== 0) for (const check of this.checks) check();
    const units = this.#units;
    this.#awaitsOrder = false;
    this.#framed = connection;
    this.#framedBytes = length;
    units.isFraming = true;
    this.#frameAll(connection, length);
    units.isFraming = false;
    if (units.recipient !== undefined) units.endRead();
    if (this.stops.hasStopped) this.stops.endRead(connection);
    this.#framed = undefined;

    // Bytes that were put back count when they are framed.
    connection.noteFramed(length - (connection.unframed.head?.length ?? 0));
    const { intake } = this.#owner;
    if (length >= LONG_BYTES || connection === intake.finisher) intake.noteFramed(connection, length);
    this.#dispatcher.endLongTurn(length);
    if (connection.unanswered >= UNANSWERED_MAX) this.#awaitAnswers(connection);
    return !this.#awaitsOrder;
  }

  /** Frames the first `length` bytes of the read buffer. If the connection must wait, the rest is kept. */
  #frameAll(connection: Connection, length: number): void {
    const record = this.#engine.exports.recordOf(connection.id) >>> 0;
    const end = this.#readStart + length;
    const mayYield = length > UNBROKEN_BYTES;
    let at = this.#readStart;
    if (connection.runsScripts) at = this.scripts.take(connection, at, end, mayYield);
    const hasBegun = at !== this.#readStart || connection.isWaiting;
    if (hasBegun && (at === end || this.#stopsAt(connection, at, end))) return;
    do {
      const meetsUnits = !this.#order.isAllPlaced || connection.transacts || connection.units.count !== 0;
      if (meetsUnits) at = this.#passUnits(connection, record, at, end);
      else this.#latest = connection;
      if (at === STOPPED || connection.closed) return;
      const result = this.#stage(connection, record, at, end, mayYield);
      if (result === FRAMED_ALL) return;
      at = this.#engine.exports.stoppedAt() >>> 0;
      if (!this.stops.handle(connection, result, at < end, mayYield)) return;
      if (connection.runsScripts) at = this.scripts.take(connection, at, end, mayYield);
    } while (!this.#stopsAt(connection, at, end));
  }

  /** Runs the framer up to the next request that it cannot stage, and tells the dispatcher. Returns FRAMED_... */
  #stage(connection: Connection, record: number, start: number, end: number, mayYield: boolean): number {
    const { exports } = this.#engine;
    const { forwarding } = this.#dispatcher;
    const { parked } = this.stops;
    if (connection.replyMode.skips !== 0) connection.replyMode.beginSkip();
    forwarding?.prepare(connection);
    const replies = this.#replyBudget.repliesAtOnce(connection, mayYield);
    let result: number;
    if (parked.size !== 0 && parked.has(connection)) result = exports.routeParked(record, connection.id, start);
    else if (connection.isMemcached) result = exports.frameMemcached(record, connection.id, start, end, replies);
    else if (connection.publishes) result = this.#framePublishes(connection, record, start, end, replies);
    else result = exports.frameResp(record, connection.id, start, end, replies);
    const remote = forwarding === undefined ? 0 : forwarding.take(connection);
    if (remote !== 0 || exports.touchedCount() !== 0) this.#dispatcher.noteStaged(connection, remote);
    if (connection.queue !== undefined) this.#units.confirmQueued(connection, connection.queue);
    return result;
  }

  // An ordinary request needs nothing below this line.

  /** Like `frameResp`, but the framer gathers consecutive messages to one channel, which are then published. */
  #framePublishes(connection: Connection, record: number, start: number, end: number, replies: number): number {
    const { exports } = this.#engine;
    const { unsigned } = this.#engine.low;
    // The replies to gathered messages bypass the connection's queue, so no other request may be in flight.
    const isNext = connection.staged === 0 && connection.exchanges.length === 0;
    unsigned[(DIRECT_IN + PUBLISH_COMMAND) >> 2] = isNext ? this.#commands.gathered(connection) : 0;
    const result = exports.frameResp(record, connection.id, start, end, replies);
    unsigned[(DIRECT_IN + PUBLISH_COMMAND) >> 2] = 0;
    if (unsigned[(DIRECT_IN + PUBLISH_COUNT) >> 2] !== 0) {
      this.#commands.runGathered(connection, result === FRAMED_ALL);
      unsigned[(DIRECT_IN + PUBLISH_COUNT) >> 2] = 0;
    }
    return result;
  }

  /**
   * Keeps the input in order with the transactions and scripts of all clients, and runs a burst of its own. Returns
   * where the framer goes on, or STOPPED.
   */
  #passUnits(connection: Connection, record: number, at: number, end: number): number {
    if (this.#stopsForOrder(connection, record, at, end)) return STOPPED;
    this.#latest = connection;
    const rest = connection.transacts ? this.#takeTransactions(connection, record, at, end) : at;
    if (connection.closed || (rest !== at && this.#stopsForOrder(connection, record, rest, end))) return STOPPED;
    return connection.units.count !== 0 && this.#stopsForUnits(connection, record, rest, end) ? STOPPED : rest;
  }

  /** Runs the whole transactions at `at` as a burst. Returns where the rest of the input begins. */
  #takeTransactions(connection: Connection, record: number, at: number, end: number): number {
    const dispatcher = this.#dispatcher;
    if (connection.queue !== undefined || connection.staged !== 0) return at;
    if (dispatcher.hasStaged && (at === end || !this.#isAtUnit(connection, record, at, end))) return at;
    dispatcher.flushStaged();
    if (connection.closed) return at;
    const isPipelined = dispatcher.log?.isPipelined === true;
    const mayFollow = isPipelined ? connection.isInOrder : connection.exchanges.length === connection.units.count;
    return mayFollow ? this.#commands.takeBursts(connection, at, end) : at;
  }

  /** Whether the input at `at` belongs to a transaction or a script. */
  #isAtUnit(connection: Connection, record: number, at: number, end: number): boolean {
    // Amid a request, `continuesUnits` is always true.
    const isKnown = connection.queue !== undefined || !this.#records.isAmidRequest(connection);
    return isKnown && !connection.isMemcached && this.#engine.exports.continuesUnits(record, at, end) !== 0;
  }

  /** Whether the connection has closed or must wait. Like the next two, this keeps the rest of the read if it must. */
  #stopsAt(connection: Connection, at: number, end: number): boolean {
    if (connection.closed) return true;
    if (!connection.isWaiting && !this.#replyBudget.delays(connection)) return false;
    this.#keep(connection, at, end);
    return true;
  }

  /** Whether the request at `at` must wait for unplaced requests of any client, or the connection has closed. */
  #stopsForOrder(connection: Connection, record: number, at: number, end: number): boolean {
    const isParked = this.stops.parked.has(connection);
    if (this.#order.isAllPlaced || (at === end && !isParked)) return false;
    // A client's units run in sequence, so it may queue another only if no other client has queued one since its last.
    const mayJoin = !isParked && (connection.units.count === 0 || connection === this.#latest);
    const isAdmitted = this.#order.admits(mayJoin && this.#isAtUnit(connection, record, at, end));
    if (connection.closed) return true;
    if (isAdmitted && !connection.isWaiting) return false;
    this.#keep(connection, at, end);
    connection.unframed.append();
    this.#awaitsOrder = !isAdmitted;
    return true;
  }

  /**
   * Whether the request at `at` must wait for the connection's own transactions or scripts. More of those may follow
   * them up to a limit, and any request may once they have been proposed or forwarded.
   */
  #stopsForUnits(connection: Connection, record: number, at: number, end: number): boolean {
    if (at === end) return false;
    const isPipelined = this.#dispatcher.log?.isPipelined === true;
    const forwards = connection.forwarded.count !== 0;
    const takesAny = (isPipelined && connection.log.unproposed === 0) || (forwards && connection.isDoneHere);
    if (!takesAny && this.#engine.exports.continuesUnits(record, at, end) === 0) {
      if (forwards && !isPipelined) connection.whenDoneHere(() => {});
      else connection.awaitProposals();
    } else if (this.#units.reachesLimit(connection, isPipelined || forwards)) connection.whenIdle(() => {});
    else return false;
    this.#keep(connection, at, end);
    return true;
  }

  #keep(connection: Connection, at: number, end: number): void {
    this.#pendingInput.keep(connection, at - this.#readStart, end - this.#readStart);
  }

  /** Makes a client wait until its requests are answered, because short requests may have long replies. */
  #awaitAnswers(connection: Connection): void {
    if (this.#dispatcher.forwarding?.maySendMore(connection) === true) return;
    this.#dispatcher.turn();
    if (connection.exchanges.length !== 0) {
      connection.awaitAnswers();
      return;
    }
    connection.noteFramed(-connection.unanswered);
    // Node.js reads a stream (TCP, TLS) up to 32 times in a row. Framing 2 MiB of short arguments takes milliseconds.
    const isStream = connection.socket.cork !== undefined;
    if (isStream && this.#records.partialFrame(connection) >= READ_BYTES) connection.yieldToOthers();
  }

  /** Frames a connection's pending input, after its last wait has ended. */
  resume(connection: Connection): void {
    // While the client waited for another reason, nothing has checked its output.
    if (!this.#replyBudget.delays(connection)) this.#pendingInput.resume(connection);
  }

  /**
   * Where the next bytes of a long argument belong, so that a socket can read them there and pass them to `readLong`.
   * The space is valid until the connection's next input is framed, or its socket is closed.
   */
  argumentSpace(connection: Connection, expected: number): Uint8Array | undefined {
    // Kept and pending input would be framed before that read, and could overwrite or free the space.
    this.scripts.runKept();
    if (connection.closed || connection.unframed.head !== undefined) return undefined;
    const { exports, bytes } = this.#engine;
    const record = exports.recordOf(connection.id) >>> 0;
    const start = exports.reserveExternal(record, expected) >>> 0;
    return start === 0 ? undefined : bytes.subarray(start, start + exports.reservedBytes(record));
  }

  /** Copies bytes straight to the long argument that they continue. Returns the offset of the first other byte. */
  continueArgument(connection: Connection, bytes: Uint8Array, start: number, end: number): number {
    if (connection.closed || this.#mustWait(connection, end - start)) return start;
    const { exports } = this.#engine;
    const record = exports.recordOf(connection.id) >>> 0;
    const outstanding = this.#records.outstanding(connection);
    let at = start;
    while (at < end) {
      const to = exports.claimExternal(record, end - at) >>> 0;
      if (to === 0) break;
      const next = start + outstanding - this.#records.outstanding(connection);
      const isInPlace = bytes.buffer === this.#engine.bytes.buffer && bytes.byteOffset + at === to;
      if (!isInPlace) copyBytes(this.#engine.bytes, to, bytes, at, next - at);
      at = next;
    }
    connection.noteRead(this.#owner.time, ++this.#owner.reads);
    connection.noteFramed(at - start);
    this.#owner.intake.noteFramed(connection, at - start);
    return at;
  }

  /** The bytes that have been received and not framed. A read counts in full until all of it is framed. */
  unframed(connection: Connection): number {
    return connection.unframed.bytes + (this.#framed === connection ? this.#framedBytes : 0);
  }
}
