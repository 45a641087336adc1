/**
 * The log lane: the path of a write when there is a log. At the end of a turn, the staged batches of connections that
 * write become one log entry. Once committed, they reach the shards through the commit rings (shards/committed.ts) and
 * are answered as usual.
 *
 * A shard does not order its request ring against its commit ring, so two rules keep a connection's requests in order.
 * While one of them is in the log, all later ones go there too. And a write waits for earlier reads to be answered.
 *
 * Next: proposals.ts. Reads go to reads/staged-reads.ts.
 */

import { setTimeout as after, setImmediate as nextTurn } from 'node:timers/promises';
import { debugAssert } from '../../base/assert.js';
import { commandById } from '../../config/commands/table.js';
import {
  BATCH_FLAGS,
  BATCH_HEADER,
  BATCH_LOGGED,
  BATCH_STALE,
  FRAME_ARGC,
  FRAME_BOUND,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_JOIN,
  FRAME_SIZE,
  JOIN_NONE,
} from '../../engine/layout/batch.js';
import type { LaneMemory } from '../../rings/lane-memory.js';
import { PLACES_MAX } from '../../rings/messages/commit.js';
import type { Refused, ToConsensus } from '../../rings/messages/consensus.js';
import { EntryWriter } from '../../rings/messages/entry-writer.js';
import { writeBatchHeader } from '../../rings/messages/frames.js';
import { ENTRY_KIND, LOG_BATCHES, readSections } from '../../rings/messages/log-entry.js';
import { Failure } from '../../rings/messages/value.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { DeferredBatch, Exchange } from '../connection/exchange.js';
import type { Slices, Steps } from '../scheduling/slices.js';
import { runWork, settled, type Work } from '../scheduling/work.js';
import { CATCH_UP_POLL_MS } from '../shards/committed.js';
import { INTERNAL } from '../shards/internal-connection.js';
import type { ShardPort } from '../shards/shard-port.js';
import { Durations } from '../stats/durations.js';
import type { LargeWrite, LogRoute, ReadBarrier } from '../turn/log-route.js';
import type { StagedExchanges } from '../turn/staged-exchanges.js';
import { eachSender, entriesOf, takeBatches } from './batches.js';
import type { FailBatch } from './fail-batch.js';
import { copyArguments } from './frame-copy.js';
import type { LogEnd } from './log-end.js';
import { Proposals } from './proposals.js';
import { BegunReads, type BegunReadsOptions } from './reads/begun-reads.js';
import { EarlierWrites } from './reads/earlier-writes.js';
import { LeasedReads } from './reads/leased-reads.js';
import { LogPause } from './reads/log-pause.js';
import { ParkedReads, type ParkedReadsOptions } from './reads/parked-reads.js';
import { neededOnLeader, SafeTime } from './reads/safe-time.js';
import { StagedReads } from './reads/staged-reads.js';

const SLOWEST_POLL_MS = 50;
/**
 * After a write, this many scripts, transactions and messages that need no entry may get one to keep their order. Without
 * a limit, each would draw the next into the log for as long as the connection is busy.
 */
const READS_ALONG_MAX = 128;

export interface LogLaneOptions extends Pick<ParkedReadsOptions, 'arrivalOf'>, Pick<BegunReadsOptions, 'units'> {
  /** The acceptor's engine. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  readonly end: LogEnd;
  readonly slices: Slices;
  /** The log's time. */
  readonly now: () => number;
  /** Sends the consensus thread a message. */
  readonly post: (message: ToConsensus) => void;
  /** Reserves memory for a large request, or refuses it (memory/admission.ts). */
  readonly admit: (bytes: number, count: number) => number | Failure | Promise<number | Failure>;
  readonly release: (bytes: number) => void;
  /** The limit on strings that entries record. */
  readonly stringMax: () => number;
  readonly connection: (id: number) => Connection | undefined;
  readonly fail: FailBatch;
  /** Counts refused batches in the command statistics. */
  readonly refused: (batches: readonly Uint8Array[], error: string) => void;
  /** Makes a connection wait until the rings have space. */
  readonly waitForRoom: (connection: Connection) => void;
  /** Applies committed entries on idle shards. */
  readonly runCommitted: () => void;
  /** Runs batches on an idle shard, or else writes them to its request ring. */
  readonly send: (port: ShardPort, batches: Uint8Array) => void;
  /** Whether the acceptor applies batches that it has committed itself. */
  readonly commitsBatches: boolean;
  /** Whether this node is no member of a cluster. */
  readonly isAlone: boolean;
  readonly refusesWrites: () => boolean;
  /** See turn/forwarding.ts. */
  readonly missesLocks: (connection?: Connection) => boolean;
  /** Runs a dispatcher turn. */
  readonly turn: () => void;
  /** Like `fail`, for an internal request. */
  readonly failInternal: (exchange: number, error: Buffer) => void;
}

export class LogLane implements LogRoute {
  readonly proposals: Proposals;
  readonly reads: ParkedReads;
  readonly leased: LeasedReads;
  readonly pause: LogPause;
  readonly begun: BegunReads;
  readonly end: LogEnd;
  /** The commit rings have batches that no thread has been woken for. */
  #hasCommitted = false;
  #isInTurn = false;
  /** This turn has dispatched requests, and none to the log. */
  #hasOnlyRead = false;
  /** The time of requests in the log, from their dispatch to their replies. */
  readonly durations = new Durations();
  readonly #stagedReads: StagedReads;
  readonly #safeTime: SafeTime;
  /** Only on a single node. */
  readonly #earlier: EarlierWrites | undefined;
  readonly #options: LogLaneOptions;
  /** The bytes that admission has reserved for each large write in flight. */
  readonly #reserved = new Map<Exchange, number>();
  /** Entries proposed, and batches in them, for INFO. */
  entries = 0;
  batches = 0;
  /** Total size of the unanswered batches from this node's clients. */
  unanswered = 0;
  /** Called at the end of each turn, and for a large write. */
  onTurn: ((hasOnlyRead: boolean) => void) | undefined;

  constructor(options: LogLaneOptions) {
    this.#options = options;
    this.proposals = new Proposals(options.lane, options.post, options.stringMax);
    this.end = options.end;
    if (options.commitsBatches) this.proposals.commitHere = (data) => this.#commitHere(data);
    this.#earlier = options.isAlone ? new EarlierWrites({ ...options, proposals: this.proposals }) : undefined;
    const safeTime = new SafeTime(options.ports);
    this.#safeTime = safeTime;
    this.reads = new ParkedReads({
      ...options,
      safeTime,
      earlierWrites: () => (options.isAlone ? this.proposals.count : 0),
      ask: (number, isStrict) => this.proposals.askRead(number, isStrict),
      publish: () => this.proposals.publish(),
    });
    this.pause = new LogPause(options);
    this.begun = new BegunReads({ ...options, pause: this.pause });
    this.leased = new LeasedReads({ ...options, safeTime });
    this.#stagedReads = new StagedReads({ ...options, leased: this.leased, parked: this.reads, pause: this.pause });
  }

  /** A node that commits on its acceptor has nothing to gain: its writes are answered within their turn. */
  get isPipelined(): boolean {
    return this.end.tail === undefined;
  }

  /** Whether a request of the acceptor that does not write may follow the connection's writes into the log. */
  takesReads(connection: Connection): boolean {
    return this.isPipelined && connection.log.readsAlong < READS_ALONG_MAX;
  }

  /** Call when a request of the acceptor has been proposed. Returns whether the next may follow before its reply. */
  mayGoOn(connection: Connection, writes: boolean): boolean {
    connection.log.noteLogged(!writes);
    return this.takesReads(connection);
  }

  get leadsForCertain(): boolean {
    return this.#options.lane.leadsForCertain();
  }

  /** Whether this node leads, and its shards have applied all committed entries. If so, the safe time advances. */
  hasLease(nowMs = this.#options.now()): boolean {
    const { lane, ports } = this.#options;
    const { uncommittedMs } = lane;
    if (!lane.hasLease() || !ports.every(({ committed }) => committed.isDone || committed.isBypassed)) return false;
    this.#safeTime.advanceTo(Math.min(nowMs, uncommittedMs));
    return true;
  }

  /** Whether a read of any keys may start now on the leader. */
  isCurrent(): boolean {
    const nowMs = this.#options.now();
    if (!this.reads.isEmpty || this.readBarrier() !== 'acknowledged' || !this.hasLease(nowMs)) return false;
    return !this.#safeTime.isBehind(neededOnLeader(nowMs, this.#options.lane.isCommitStalled()));
  }

  /** What a read of any keys must see. */
  readBarrier(): ReadBarrier {
    return this.#earlier?.exist() === true ? 'proposals' : 'acknowledged';
  }

  /** Applies committed entries on idle shards. Returns true if all shards have caught up. */
  catchUp(): boolean {
    this.#options.runCommitted();
    return this.#options.ports.every(({ committed }) => committed.isDone);
  }

  /** Resolves when all shards have caught up. That mostly takes microseconds, and a timer takes a millisecond. */
  async caughtUp(): Promise<void> {
    const until = performance.now() + CATCH_UP_POLL_MS;
    while (!this.catchUp()) {
      const late = performance.now() - until;
      // A script may lock a shard for seconds, so the polling slows down.
      await (late < 0 ? nextTurn() : after(Math.min(CATCH_UP_POLL_MS + late / 32, SLOWEST_POLL_MS)));
    }
  }

  /**
   * Whether a read of this connection may start now. A READONLY client needs no lease, but no read may overtake parked
   * ones. `arrival` is that of a read which has waited for earlier requests of its connection.
   */
  mayRead(connection: Connection, arrival = Number.POSITIVE_INFINITY): boolean {
    const { reads } = this;
    if (this.readBarrier() !== 'acknowledged') return false;
    if (reads.covers(arrival) || reads.isConfirmed(connection)) return true;
    if (!reads.isEmpty) return false;
    return this.isCurrent() || reads.startStaleRead() || reads.acceptsStale(connection) || this.leased.coversAll();
  }

  /** Whether its reads of keys must go through the log, where the leader keeps them clear of its slot locks. */
  logsReads(connection: Connection): boolean {
    return this.#options.missesLocks(connection) && !connection.readsStale;
  }

  /** On a former leader: resolves when the entries of its successor, which has other slot locks, may be applied. */
  async yieldToSuccessor(): Promise<void> {
    // The reads that were parked under the lease are allowed in the next turn, and wait only for the shards.
    await nextTurn();
    while (this.reads.hasAllowed) await after(CATCH_UP_POLL_MS);
    this.reads.noteSuccessor((sender) => this.logsReads(sender));
    await this.begun.letPass();
  }

  waitsForPause(connection: Connection): boolean {
    return this.#stagedReads.waitsForPause(connection);
  }

  /** Moves this turn's writes from the staging areas to the log, and parks reads that must wait. */
  takeTurn(staged: StagedExchanges): void {
    this.#chooseForLog(staged);
    let logged = 0;
    for (let i = 0; i < staged.count; i++) {
      const exchange = staged.at(i);
      const { connection } = exchange;
      if (!connection.log.takesTurn) continue;
      logged++;
      if (connection.hasStagedWrites) connection.log.noteLogged(false);
      else if (this.#earlier !== undefined) limitReadsAlong(connection);
      exchange.isLogged = true;
    }
    this.#hasOnlyRead = logged === 0;
    if (logged !== 0) {
      this.#takeBatches(staged.count <= PLACES_MAX);
      for (let i = 0; i < staged.count; i++) {
        const { connection } = staged.at(i);
        connection.log.takeTurn(false);
        if (this.proposals.hasBacklog) this.#options.waitForRoom(connection);
      }
    }
    if (logged === staged.count) return;
    const nowMs = this.#options.now();
    if (this.hasLease(nowMs)) this.#stagedReads.admitOnLeader(staged, nowMs);
    else this.#stagedReads.park(staged);
  }

  /** Chooses the staged connections whose batches go to the log. */
  #chooseForLog(staged: StagedExchanges): void {
    const readers = this.#options.missesLocks() ? this.#stagedReads.readersOfData() : undefined;
    let count = 0;
    for (let i = 0; i < staged.count; i++) {
      const { connection } = staged.at(i);
      const follows = connection.isInLog || connection.log.deferred.length !== 0;
      const isLoggedReader = readers?.has(connection.id) === true && this.logsReads(connection);
      connection.log.takeTurn(connection.hasStagedWrites || follows || isLoggedReader);
      if (connection.log.takesTurn) count++;
    }
    if (count !== 0) this.#earlier?.noteStaged();
    if (count !== staged.count) this.#earlier?.markReaders();
  }

  /** Writes the batches of the chosen connections into an entry, or into several unless it `fits`. */
  #takeBatches(fits: boolean): void {
    const { engine, ports } = this.#options;
    const { areaNext, areaStart } = engine.exports;
    let bytes = 0;
    for (const { shard } of ports) bytes += (areaNext(shard) >>> 0) - (areaStart(shard) >>> 0);
    const overflow: DeferredBatch[] = [];
    this.proposals.writeEntry(EntryWriter.bound(bytes, ports.length), false, (writer) => {
      for (const { shard } of ports) this.#takeArea(shard, fits ? writer : undefined, overflow);
      if (!writer.isEmpty) this.entries++;
    });
    if (overflow.length !== 0) this.#propose(overflow);
  }

  #takeArea(shard: number, writer: EntryWriter | undefined, overflow: DeferredBatch[]): void {
    const { engine, connection: find } = this.#options;
    const { bytes } = engine.low;
    // Consecutive batches for the entry are copied together, before any other is moved over them.
    let start = 0;
    let end = 0;
    const addRun = (): void => {
      if (start !== end) writer?.add(shard, bytes, start, end);
      start = end;
    };
    takeBatches(engine, shard, (id, at, size) => {
      const connection = find(id);
      const isTaken = connection?.log.takesTurn === true;
      const defers = isTaken && (connection.log.deferred.length !== 0 || connection.isReading);
      if (!isTaken || defers) addRun();
      if (!isTaken) return false;
      this.batches++;
      this.unanswered += size;
      connection.log.addBatch(size);
      if (defers) connection.log.defer({ shard, bytes: bytes.slice(at, at + size) });
      else if (writer === undefined) overflow.push({ shard, bytes: bytes.slice(at, at + size) });
      else {
        if (start === end) start = at;
        end = at + size;
      }
      return true;
    });
    addRun();
  }

  /** Called when an exchange ends. Proposes the batches that were deferred for it. */
  finishExchange(connection: Connection, exchange: Exchange): void {
    this.unanswered -= exchange.logBytes;
    debugAssert(this.unanswered >= 0, 'logged bytes are answered once');
    if (exchange.isLogged) this.durations.note(exchange.ageMicros, exchange.count);
    if (this.#reserved.size !== 0) {
      this.#options.release(this.#reserved.get(exchange) ?? 0);
      this.#reserved.delete(exchange);
    }
    this.proposeDeferred(connection);
  }

  proposeDeferred(connection: Connection): void {
    if (connection.log.deferred.length === 0 || connection.isReading) return;
    this.#propose(connection.log.takeDeferred());
    this.proposals.publish();
  }

  #commitHere(data: Uint8Array): boolean {
    if (!this.pause.isIdle || !this.end.commitBatches(data)) return false;
    if (!this.#isInTurn && !this.#hasCommitted) setImmediate(this.#options.turn);
    this.#hasCommitted = true;
    return true;
  }

  /** On a single node, this turn's writes are committed and applied before it ends. */
  afterDispatch(staged: StagedExchanges): void {
    if (!this.commitsInTurn) return;
    const began = staged.unopenedWrites === 0 ? 0 : performance.now();
    this.#isInTurn = true;
    this.proposals.publish();
    this.#isInTurn = false;
    if (this.#hasCommitted) {
      this.#hasCommitted = false;
      this.#options.runCommitted();
    }
    if (staged.unopenedWrites === 0) return;
    const { replies, logBytes } = staged.settleWrites();
    this.unanswered -= logBytes;
    this.durations.note((performance.now() - began) * 1000, replies);
  }

  get commitsInTurn(): boolean {
    return this.proposals.commitHere !== undefined;
  }

  /** Publishes this turn's proposals. */
  endTurn(): void {
    this.#stagedReads.endTurn();
    this.pause.advance();
    this.reads.review();
    const hasOnlyRead = this.#hasOnlyRead;
    this.#hasOnlyRead = false;
    this.onTurn?.(hasOnlyRead);
    this.proposals.publish();
  }

  /**
   * Proposes a frame that is too large for staging, and frees it. Its connection's other requests must have been proposed,
   * and it waits while the frame is copied and admitted.
   */
  proposeLarge(connection: Connection, write: LargeWrite): void {
    const copying = runWork(this.#admitLarge(connection, write));
    if (copying instanceof Promise) connection.waitUntil('large-write', copying);
  }

  *#admitLarge(connection: Connection, write: LargeWrite): Work<void> {
    const { engine, slices, admit, release } = this.#options;
    const { frame, exchange } = write;
    const count = engine.unsigned[(frame + FRAME_ARGC) >>> 2] as number;
    const stores = commandById(engine.halves[(frame + FRAME_COMMAND) >>> 1] as number)?.flags.has('denyoom');
    const data = yield* settled(slices.run(this.#entryOf(write)));
    const admitted = stores ? yield* settled(admit(data.byteLength, count)) : 0;
    if (admitted instanceof Failure) {
      this.refuse({ data, error: admitted.text });
      return;
    }
    if (admitted !== 0 && connection.exchanges.includes(exchange)) this.#reserved.set(exchange, admitted);
    else release(admitted);
    this.batches++;
    this.entries++;
    this.proposals.sendEntry(data);
    this.proposals.publish();
  }

  *#entryOf({ shard, frame, header, exchange }: LargeWrite): Steps<Uint8Array> {
    const { engine } = this.#options;
    const batchAt = EntryWriter.bound(0, 1);
    const frameAt = batchAt + BATCH_HEADER;
    const data = yield* copyArguments(engine, frame, frameAt + FRAME_HEADER, (bytes) => {
      exchange.logBytes = bytes;
      this.unanswered += bytes;
      this.onTurn?.(false);
    });
    data.set(engine.bytes.subarray(frame, frame + FRAME_HEADER), frameAt);
    const bound = engine.bytes[frame + FRAME_BOUND] as number;
    engine.exports.releaseRequest(frame);
    const view = new DataView(data.buffer, frameAt);
    view.setUint32(FRAME_SIZE, view.byteLength, true);
    view.setUint32(FRAME_JOIN, JOIN_NONE, true);
    view.setUint8(FRAME_BOUND, bound);
    writeBatchHeader(new DataView(data.buffer, batchAt), header, data.byteLength - batchAt);
    new EntryWriter(data).addInPlace(shard, data.byteLength - batchAt);
    return data;
  }

  /** Proposes the batches of internal requests. See `Proposals.writeEntry` for `holdsReads`. */
  proposeOwn(batches: readonly DeferredBatch[], holdsReads = true): void {
    this.batches += batches.length;
    this.#propose(batches, holdsReads);
    this.proposals.publish();
  }

  /** Proposes batches as one entry, or as several if they don't fit. */
  #propose(batches: readonly DeferredBatch[], holdsReads = true): void {
    for (const entry of entriesOf(batches)) {
      const size = entry.reduce((sum, batch) => sum + batch.bytes.byteLength, 0);
      this.entries++;
      this.proposals.writeEntry(EntryWriter.bound(size, entry.length), holdsReads, (writer) => {
        for (const { shard, bytes } of entry) writer.add(shard, bytes, 0, bytes.byteLength);
      });
    }
  }

  /** Fails the requests of an entry that was rejected or whose outcome is unknown. */
  refuse({ data, error }: Pick<Refused, 'data' | 'error'>): void {
    if (data[ENTRY_KIND] !== LOG_BATCHES) return;
    const text = Buffer.from(`-${error}\r\n`);
    const refused: Uint8Array[] = [];
    for (const { shard, start, end } of readSections(data)) {
      eachSender(data, start, end, (id, exchange, batch) => {
        const connection = this.#options.connection(id);
        if (this.#earlier !== undefined && connection?.find(exchange)?.changes === false) {
          this.#runUnlogged(shard, batch);
          return;
        }
        refused.push(batch);
        if (id === INTERNAL) this.#options.failInternal(exchange, text);
        else if (connection !== undefined) this.#options.fail(connection, shard, exchange, text, batch);
      });
    }
    this.#options.refused(refused, error);
  }

  /** On a single node, reads do not fail with the writes that they have gone along with. */
  #runUnlogged(shard: number, batch: Uint8Array): void {
    const port = this.#options.ports[shard] as ShardPort;
    batch[BATCH_FLAGS] = (batch[BATCH_FLAGS] as number) & ~BATCH_LOGGED;
    batch[BATCH_STALE] = 1;
    port.send(batch, 0, batch.byteLength);
    setImmediate(this.#options.turn);
  }
}

/** A busy connection that only reads would stay in the log for good, so after a while it waits for its replies. */
function limitReadsAlong(connection: Connection): void {
  const { log } = connection;
  if (!connection.isInLog) return;
  log.noteLogged(true);
  if (log.readsAlong < READS_ALONG_MAX) return;
  log.noteLogged(false);
  connection.awaitAnswers();
}
