/**
 * The second half of a turn. While the event loop reads sockets, input.ts stages their requests by shard. `turn` then
 * sends each shard's batches down one of three lanes. The methods stand in the order in which they run.
 *
 *   log      writes, if there is a log: propose them, run them on commit  next: replication/log-lane.ts
 *   direct   the shard is idle: lock it and run them on this thread       next: shards/direct-lane.ts
 *   ring     pass them to the shard's thread, with at most one wake-up    next: shards/shard-port.ts
 *
 * scheduling/lane-choice.ts may choose the ring for idle shards too. Replies from all lanes return through reply-delivery.ts.
 */

import { performance } from 'node:perf_hooks';
import { assert, IS_DEBUG } from '../../base/assert.js';
import { DIRECT_IN } from '../../engine/layout/memory.js';
import { copyBetween, copyBytes } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { Loader } from '../../shards/wasm/loader.js';
import type { Connection, WaitReason } from '../connection/connection.js';
import type { Exchange, Part } from '../connection/exchange.js';
import type { Gatherer } from '../connection/gather.js';
import type { DirectFailure, OnDirectFailure } from '../shards/direct-lane.js';
import type { ShardPort } from '../shards/shard-port.js';
import { ArrivalOrder } from './arrival-order.js';
import { AwaitedReplies } from './awaited-replies.js';
import type { Forwarding } from './forwarding.js';
import type { LogRoute } from './log-route.js';
import { LongLocks } from './long-locks.js';
import { type InternalReply, ReplyDelivery } from './reply-delivery.js';
import { StagedExchanges } from './staged-exchanges.js';

export type Dispatch = 'auto' | 'direct' | 'ring';

/** After this long without a turn, the next one finds the load light. */
const LANE_LAPSE_MS = 500;
/** That many steps of KEYS cover about 4,000 keys, and take less than a slice. */
const STEPS_AT_ONCE = 8;
/** A turn stops draining the rings after this many bytes of key notes, about 130 of them. */
const NOTE_BYTES = 4 * 1024;
/**
 * A turn ends early at this many bytes of expected replies or of long requests, a quarter of a core's typical cache.
 * Long values then stay in that cache while they are copied, and few replies must be buffered for merging.
 */
const LONG_TURN_BYTES = 128 * 1024;
/** From this size on, a request takes longer to copy than to run. */
const LONG_REQUEST = 4096;
/** The moving average of the reply size covers this many turns. */
const AVERAGED_TURNS = 8;
/**
 * A *lone read* is the only one of its event-loop iteration. It ends the turn itself, which saves a second call from
 * Node.js into JavaScript. Node.js does not tell how many sockets are readable, so after LONE_EVIDENCE iterations in a
 * row with one read each, the next LONE_PREDICTED reads are taken to be alone.
 */
const LONE_EVIDENCE = 3;
const LONE_PREDICTED = 48;

export interface DispatcherOptions {
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly gatherer: Gatherer;
  readonly dispatch: Dispatch;
  readonly now: () => number;
  readonly onInternal: (reply: InternalReply) => void;
}

export class Dispatcher {
  readonly ports: readonly ShardPort[];
  /** The acceptor's connections, by id. Id 0 stays empty, because it marks internal requests. */
  readonly connections: (Connection | undefined)[] = [undefined];
  readonly gatherer: Gatherer;
  readonly dispatch: Dispatch;
  /** Whether staged batches go by ring even if their shard is idle. */
  usesRings: boolean;
  /** With `dispatch auto`, it calls `useRings`. The time is that of `performance.now`. */
  reviewLane: ((time: number) => void) | undefined;
  #reviewLaneAt = 0;
  /** Called after the direct lane has run, while a shard compresses (turn/idle-compression.ts). */
  afterDirect: (() => void) | undefined;
  /** The log lane, if there is a log. */
  log: LogRoute | undefined;
  /** Set in a partitioned cluster. */
  forwarding: Forwarding | undefined;
  readonly awaited: AwaitedReplies;
  readonly longLocks: LongLocks;
  readonly order = new ArrivalOrder();
  /** Dispatches per lane, counted once per shard and turn, for INFO. */
  directTurns = 0;
  ringTurns = 0;
  readonly #engine: Engine;
  readonly #now: () => number;
  readonly #staged: StagedExchanges;
  readonly #delivery: ReplyDelivery;
  readonly #deliver: ReplyDelivery['deliver'];
  /** By shard. They fetch large requests from the acceptor's memory. */
  #loaders: readonly Loader[] = [];
  #isScheduled = false;
  /** How many calls of `turn` are running. */
  #turns = 0;
  #feeds: (() => void)[] = [];
  readonly #afterTurn: (() => void)[] = [];
  /** The counted reads of this iteration, the iterations in a row with one, and the reads still predicted to be alone. */
  #reads = 0;
  #loneTurns = 0;
  #loneReadsLeft = 0;
  #isInLoneRead = false;
  /** The replies that the staged requests expect, and the average size of recent ones. */
  #dueReplies = 0;
  #meanReplyBytes = 0;
  /** The reply rings are drained in rotation, so that none is always last. */
  #lastDrained = 0;
  #waitingForSpace: Connection[] = [];
  readonly #ringSpace: WaitReason = { name: 'ring-space', willEnd: (one) => this.#waitingForSpace.includes(one) };

  constructor({ engine, ports, gatherer, dispatch, now, onInternal }: DispatcherOptions) {
    this.#engine = engine;
    this.ports = ports;
    engine.follow(() => {
      this.#loaders = ports.map((port) => new Loader(port.engine, [engine.memory]));
    });
    this.gatherer = gatherer;
    this.dispatch = dispatch;
    this.usesRings = dispatch === 'ring';
    this.#now = now;
    this.awaited = new AwaitedReplies({
      engine,
      hasWork: () => ports.some((port) => port.hasReplies() || (this.#runsCommitted && port.hasCommitted())),
      rung: this.turn,
      found: () => this.#schedule(),
    });
    this.longLocks = new LongLocks(engine);
    this.#staged = new StagedExchanges(engine, ports.length, this.awaited);
    this.#delivery = new ReplyDelivery({ gatherer, connections: this.connections, onInternal });
    this.#deliver = this.#delivery.deliver;
  }

  /** Call before a socket read is handled. If it returns true, no earlier input waits, and `endLoneRead` must follow. */
  beginsLoneRead(): boolean {
    if (this.#loneReadsLeft === 0) {
      this.#reads++;
      return false;
    }
    this.#loneReadsLeft--;
    this.#isInLoneRead = !this.#isScheduled && this.#feeds.length === 0;
    return this.#isInLoneRead;
  }

  /** Call when the framer has staged requests of a connection. `remote` other groups answer some of them. */
  noteStaged(connection: Connection, remote: number): void {
    this.#dueReplies += this.#staged.add(connection, remote).count;
    this.#schedule();
  }

  /** Call after a read has been framed. Ends the turn early if it has grown large. */
  endLongTurn(readBytes: number): void {
    let stagedBytes = 0;
    if (readBytes >= LONG_REQUEST) for (const port of this.ports) stagedBytes += this.#bytesStaged(port);
    const hasLongRequests = stagedBytes >= LONG_TURN_BYTES && stagedBytes >= this.#dueReplies * LONG_REQUEST;
    if (hasLongRequests || this.#dueReplies * this.#meanReplyBytes >= LONG_TURN_BYTES) this.flushStaged();
  }

  /** Runs the turn that a lone read has asked for. */
  endLoneRead(): void {
    this.#isInLoneRead = false;
    if (this.#isScheduled || this.#feeds.length !== 0 || this.#afterTurn.length !== 0) this.#runScheduled();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    if (!this.#isInLoneRead) setImmediate(this.#runScheduled);
  }

  /** Only a scheduled turn reads the feeds, because any other may run amid framing, when the read buffer is in use. */
  readonly #runScheduled = (): void => {
    if (this.#reads !== 0) this.#predictLoneReads();
    if (this.#feeds.length !== 0) this.readFeeds();
    this.turn();
    for (let left = this.#afterTurn.length; left > 0; left--) this.#afterTurn.shift()?.();
    // A feed that another feed has added could not schedule a turn, because one was still scheduled.
    if (this.#feeds.length !== 0) this.#schedule();
  };

  /**
   * Runs one turn. Afterwards nothing is staged, the rings are published, and the doorbell is armed if replies are
   * outstanding. Delivering those may close any connection. To keep only the order, use `flushStaged`.
   */
  readonly turn = (): void => {
    if (IS_DEBUG) assert(!this.#delivery.isDelivering, 'no turn begins amid the delivery of a reply');
    const { awaited, gatherer } = this;
    this.#isScheduled = false;
    this.#turns++;
    // Earlier work goes first: the replies in the rings, and committed writes.
    if (awaited.count + awaited.sources !== 0) this.drain(awaited.expectsNotes);
    if (this.log !== undefined) this.runCommitted();
    if (this.#staged.count !== 0) this.#dispatchStaged();
    this.log?.afterDispatch(this.#staged);
    for (const port of this.ports) {
      if (port.releasedBlobs.length !== 0) this.#unpinReleased(port);
      port.publish();
    }
    if (IS_DEBUG) assert(this.#staged.count === 0, 'a turn leaves nothing staged');
    this.log?.endTurn();
    if (gatherer.isInUse) gatherer.endTurn();
    this.#averageReplies();
    if (awaited.count + awaited.sources !== 0) awaited.arm();
    this.#turns--;
  };

  /** Proposes the staged writes, locks the idle shards, sends the busy ones their batches, and runs the locked ones. */
  #dispatchStaged(): void {
    const staged = this.#staged;
    this.log?.takeTurn(staged);
    const time = performance.now();
    if (time >= this.#reviewLaneAt) this.reviewLane?.(time);
    // Bit k of these two words says that shard k is locked.
    let low = 0;
    let high = 0;
    for (const port of this.ports) {
      if (this.usesRings || this.#bytesStaged(port) === 0 || !port.tryLock(true)) continue;
      if (port.shard < 32) low |= 1 << port.shard;
      else high |= 1 << (port.shard - 32);
    }
    this.#dueReplies = 0;
    staged.open(low, high, this.log?.commitsInTurn === true);
    for (const port of this.ports)
      if (!isIn(port.shard, low, high) && this.#bytesStaged(port) !== 0) this.#sendStaged(port);
    if ((low | high) !== 0) this.#runDirect(low, high, this.#now());
    staged.count = 0;
  }

  #bytesStaged(port: ShardPort): number {
    const { exports } = this.#engine;
    return (exports.areaNext(port.shard) >>> 0) - (exports.areaStart(port.shard) >>> 0);
  }

  #sendStaged(port: ShardPort): void {
    const { exports, low } = this.#engine;
    this.ringTurns++;
    port.send(low.bytes, exports.areaStart(port.shard) >>> 0, exports.areaNext(port.shard) >>> 0);
    exports.emptyArea(port.shard);
    port.publish();
    if (!port.hasBacklog) return;
    // The ring is full: stop reading from this turn's clients until it has space.
    for (let i = 0; i < this.#staged.count; i++) this.waitForRoom(this.#staged.at(i).connection);
  }

  #runDirect(low: number, high: number, nowMs: number): void {
    const { exports } = this.#engine;
    for (const port of this.ports) {
      if (!isIn(port.shard, low, high)) continue;
      this.directTurns++;
      const start = exports.areaStart(port.shard) >>> 0;
      const length = (exports.areaNext(port.shard) >>> 0) - start;
      copyBetween(port.engine.low, DIRECT_IN, this.#engine.low, start, length);
      port.direct.execute(length, nowMs, this.#deliver, this.onFailure);
      exports.emptyArea(port.shard);
    }
    for (const port of this.ports) {
      if (!isIn(port.shard, low, high)) continue;
      if (port.engine.exports.suspendedBatches() !== 0) this.#staged.openSuspended(port.shard);
      port.unlock();
    }
    this.afterDirect?.();
  }

  #averageReplies(): void {
    const delivery = this.#delivery;
    if (delivery.replies === 0) return;
    this.#meanReplyBytes += (delivery.replyBytes / delivery.replies - this.#meanReplyBytes) / AVERAGED_TURNS;
    delivery.replies = 0;
    delivery.replyBytes = 0;
  }

  #predictLoneReads(): void {
    this.#loneTurns = this.#reads === 1 ? this.#loneTurns + 1 : 0;
    this.#reads = 0;
    if (this.#loneTurns < LONE_EVIDENCE) return;
    this.#loneTurns = 0;
    this.#loneReadsLeft = LONE_PREDICTED;
  }

  // An ordinary request needs nothing below this line.

  /** The lane of idle shards, for INFO. A choice that no turn has renewed for long has lapsed. */
  get lane(): 'direct' | 'ring' {
    const hasLapsed = this.dispatch === 'auto' && performance.now() > this.#reviewLaneAt + LANE_LAPSE_MS;
    return this.usesRings && !hasLapsed ? 'ring' : 'direct';
  }

  /** Chooses the lane until the first turn after the time `until`. */
  useRings(usesRings: boolean, until: number): void {
    this.usesRings = usesRings;
    this.#reviewLaneAt = until;
  }

  get hasStaged(): boolean {
    return this.#staged.count !== 0;
  }

  /** Dispatches the staged requests, so that the caller's work follows them. Without any, nothing happens. */
  flushStaged(): void {
    if (this.hasStaged) this.turn();
  }

  /** Gives each of a connection's requests in flight an open exchange. CLIENT KILL may call this amid a turn. */
  accountFor(connection: Connection): void {
    if (connection.staged !== 0) this.flushStaged();
    else this.#staged.openWriteOf(connection);
  }

  /** A command that has waited for earlier replies begins while the last is delivered. It must not call `turn` then. */
  get isAmidTurn(): boolean {
    return this.#turns !== 0 || this.#delivery.isDelivering;
  }

  /** Calls `feed` once before the next scheduled turn. In-process clients supply their input this way. */
  beforeTurn(feed: () => void): void {
    this.#feeds.push(feed);
    this.#schedule();
  }

  /** Calls `run` once after the next scheduled turn, which is sooner and cheaper than a `setImmediate` of its own. */
  afterTurn(run: () => void): void {
    this.#afterTurn.push(run);
    this.#schedule();
  }

  /** Reads once from each in-process client that has input. */
  readFeeds(): void {
    const feeds = this.#feeds;
    this.#feeds = [];
    for (const feed of feeds) feed();
  }

  /** Reads all input of in-process clients, however long that takes. */
  readAllFeeds(): void {
    while (this.#feeds.length !== 0) this.readFeeds();
  }

  get #runsCommitted(): boolean {
    return this.log !== undefined && this.dispatch !== 'ring';
  }

  /** Applies committed batches on idle shards. */
  readonly runCommitted = (): void => {
    if (!this.#runsCommitted) return;
    for (const port of this.ports) port.runCommitted(this.#now, this.#deliver, this.onFailure);
  };

  /** Makes a connection wait until no ring has a backlog. */
  waitForRoom(connection: Connection): void {
    connection.wait(this.#ringSpace);
    this.#waitingForSpace.push(connection);
  }

  readonly onFailure: OnDirectFailure = ({ shard }, failure) => {
    this.#staged.openLost(failure.lost);
    this.onDirectFailure?.(this.ports[shard] as ShardPort, failure);
  };

  /** Called when the engine has failed on a shard that was locked. */
  onDirectFailure: ((port: ShardPort, failure: DirectFailure) => void) | undefined;

  /** Sends a batch by ring, for an internal request or one too large to stage. */
  send(port: ShardPort, batch: Uint8Array): void {
    port.send(batch, 0, batch.byteLength);
    this.#noteSent(port);
  }

  /** Runs a large request directly if the shard is idle, while its bytes are in this core's cache. Otherwise like `send`. */
  sendLarge(port: ShardPort, batch: Uint8Array): void {
    if (this.dispatch !== 'ring' && port.tryLock()) {
      const loader = this.#loaders[port.shard] as Loader;
      const hasRun = port.direct.fetch(batch, loader, this.#now(), this.#deliver, this.onFailure);
      port.unlock();
      if (hasRun) {
        this.directTurns++;
        // Values that the reply referred to are unpinned in a turn, and a job's reply comes through the ring.
        this.#schedule();
        return;
      }
    }
    this.send(port, batch);
  }

  /** Like `send`, but an idle shard runs the batch at once, and the first steps of the job that it may start. */
  sendAtOnce(port: ShardPort, batch: Uint8Array): void {
    if (this.isAmidTurn || !this.#runIfIdle(port, batch, false, STEPS_AT_ONCE)) {
      this.send(port, batch);
      return;
    }
    // Text that the reply referred to is unpinned in a turn.
    if (port.releasedBlobs.length !== 0) this.#schedule();
    this.awaited.arm();
  }

  /** Like `sendShort`, but publishes the ring immediately. */
  sendUrgent(port: ShardPort, batch: Uint8Array, amidHolds: boolean): void {
    this.sendShort(port, batch, amidHolds);
    this.#noteSent(port);
  }

  #noteSent(port: ShardPort): void {
    port.publish();
    this.awaited.arm();
  }

  /**
   * Runs a short batch directly if the shard is idle, which is faster than waking its thread. Otherwise it goes by ring
   * at the end of the turn. With `amidHolds`, the shard is locked even while keys are held.
   */
  sendShort(port: ShardPort, batch: Uint8Array, amidHolds: boolean): void {
    if (!this.#runIfIdle(port, batch, amidHolds, 0)) port.send(batch, 0, batch.byteLength);
  }

  /** Runs a batch directly, and up to `steps` of the job that it may start. Returns false if it must go by ring. */
  #runIfIdle(port: ShardPort, batch: Uint8Array, amidHolds: boolean, steps: number): boolean {
    if (this.dispatch === 'ring' || !port.tryLock(amidHolds)) return false;
    const nowMs = this.#now();
    copyBytes(port.engine.low.bytes, DIRECT_IN, batch, 0, batch.byteLength);
    port.direct.execute(batch.byteLength, nowMs, this.#deliver, this.onFailure);
    for (let left = steps; left > 0 && port.engine.exports.wantsRescan() !== 0; left--)
      if (!port.direct.stepJob(nowMs, this.#deliver, this.onFailure)) break;
    port.unlock();
    return true;
  }

  /** Delivers the replies in all rings, and ends the waits for space in them. `isBounded`: see NOTE_BYTES. */
  drain(isBounded = false): void {
    if (isBounded) this.#drainSome();
    else for (const port of this.ports) port.drain(this.#deliver);
    if (this.#waitingForSpace.length === 0) return;
    if (this.ports.some((port) => port.hasBacklog) || this.log?.proposals.hasBacklog === true) return;
    const waiting = this.#waitingForSpace;
    this.#waitingForSpace = [];
    for (const connection of waiting) connection.endWait(this.#ringSpace);
  }

  #drainSome(): void {
    const { ports } = this;
    for (let left = ports.length, noteBytes = NOTE_BYTES; left > 0 && noteBytes > 0; left--) {
      this.#lastDrained = (this.#lastDrained + 1) % ports.length;
      noteBytes = (ports[this.#lastDrained] as ShardPort).drainSome(this.#deliver, noteBytes);
    }
  }

  /** Replaces a shard's outstanding replies to a connection with an error, in all exchanges or in `only`. */
  failShard(connection: Connection, shard: number, error: Buffer, only?: number): void {
    connection.failShard(shard, error, this.gatherer, only);
  }

  /** Delivers replies from another group. */
  deliverRemote(connection: Connection, exchange: Exchange, part: Part, count: number, isLast: boolean): void {
    connection.noteReplies(count, part.end - part.start, part.references);
    connection.deliver(exchange, part, count, isLast, this.gatherer);
  }

  /** Tells a shard which blobs it can unpin. */
  #unpinReleased(port: ShardPort): void {
    if (port.isLongLocked) return;
    const blobs = port.releasedBlobs.splice(0);
    if (this.dispatch !== 'ring' && port.tryLock()) {
      port.direct.unpin(blobs, this.onFailure);
      port.unlock();
    } else this.onRead?.(port, blobs);
  }

  /** Must unpin blobs through the ring of a shard that is busy. */
  onRead: ((port: ShardPort, blobs: readonly number[]) => void) | undefined;
}

/** Whether bit `shard` is set in two words. */
function isIn(shard: number, low: number, high: number): boolean {
  return ((shard < 32 ? low >>> shard : high >>> (shard - 32)) & 1) !== 0;
}
