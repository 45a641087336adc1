/**
 * The acceptor's turn. While the event loop reads sockets, the framer stages their requests by shard; at the end of the
 * turn each shard's requests go one of two ways:
 *
 *   direct   the shard is idle: borrow it and run them here and now
 *   ring     hand them over to the shard's thread, with one wake-up at the most
 *
 * Replies come back in the order of the requests (connection.ts).
 */

import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { Gatherer } from '../connection/gather.js';
import type { DirectFailure, OnDirectFailure } from '../shards/direct-lane.js';
import type { ShardPort } from '../shards/shard-port.js';
import { AwaitedReplies } from './awaited-replies.js';
import type { LogRoute } from './log-route.js';
import { type InternalReply, ReplyDelivery } from './reply-delivery.js';
import { StagedExchanges } from './staged-exchanges.js';
import { TurnVolume } from './turn-volume.js';

export type Dispatch = 'auto' | 'direct' | 'ring';

/**
 * In auto mode, a turn that has at least so many bytes for a shard hands them over, if there are cores to spare for the
 * shards: a turn grows that long only when the acceptor is busy. With two cores, one of them the client's, running
 * them here is faster at every length (measured: native-free-notes.md).
 */
const AUTO_RING_BYTES = 64 * 1024;
const AUTO_RING_CORES = 3;

export interface DispatcherOptions {
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly gatherer: Gatherer;
  readonly dispatch: Dispatch;
  /** Threads that can run at the same time. */
  readonly cores: number;
  readonly now: () => number;
  readonly connection: (id: number) => Connection | undefined;
  readonly onInternal: (reply: InternalReply) => void;
}

export class Dispatcher {
  readonly ports: readonly ShardPort[];
  readonly #engine: Engine;
  readonly #gatherer: Gatherer;
  readonly #now: () => number;
  readonly dispatch: Dispatch;
  readonly #handsOver: boolean;
  /** The way of what changes data, if there is a log. */
  log: LogRoute | undefined;
  readonly awaited: AwaitedReplies;
  readonly #staged: StagedExchanges;
  readonly #volume = new TurnVolume();
  readonly #deliver: ReplyDelivery['deliver'];
  #scheduled = false;
  #feeds: (() => void)[] = [];
  /** Clients that are held until there is room in the rings. */
  #withoutRoom: Connection[] = [];
  /** Commands by the way they went, for INFO. */
  directTurns = 0;
  ringTurns = 0;

  constructor({ engine, ports, gatherer, dispatch, cores, now, connection, onInternal }: DispatcherOptions) {
    this.#engine = engine;
    this.ports = ports;
    this.#gatherer = gatherer;
    this.dispatch = dispatch;
    this.#handsOver = dispatch === 'auto' && cores >= AUTO_RING_CORES;
    this.#now = now;
    this.awaited = new AwaitedReplies({
      engine,
      hasNews: () => this.#hasNews(),
      rung: this.turn,
      found: () => this.#schedule(),
    });
    this.#staged = new StagedExchanges(engine, ports.length, this.awaited);
    this.#deliver = new ReplyDelivery({ gatherer, volume: this.#volume, connection, onInternal }).deliver;
  }

  /** Notes that the framer has just staged requests of a connection; they are dispatched when the turn ends. */
  noteStaged(connection: Connection): void {
    const { count, changes } = this.#staged.add(connection);
    this.#volume.noteDue(count);
    if (changes && this.log !== undefined) connection.writes = true;
    this.#schedule();
  }

  /** A client's input has been framed: ends the turn when it has become long. */
  endLongTurn(): void {
    if (this.#staged.count !== 0 && this.#volume.isLong) this.turn();
  }

  /** Calls `feed` once, before the next turn that begins by itself: that is when clients without a socket are read. */
  beforeTurn(feed: () => void): void {
    this.#feeds.push(feed);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(this.#begin);
  }

  /** A turn may also be asked for while input is being framed: then nobody else's can be. */
  readonly #begin = (): void => {
    this.readFeeds();
    this.turn();
    // What a feed has caused may have asked for another, when this turn still counted as the next one.
    if (this.#feeds.length !== 0) this.#schedule();
  };

  /** Reads clients without a socket that have something to say. */
  readFeeds(): void {
    const feeds = this.#feeds;
    if (feeds.length === 0) return;
    this.#feeds = [];
    for (const feed of feeds) feed();
  }

  /** Reads all that they have said, however long that takes. */
  readAllFeeds(): void {
    while (this.#feeds.length !== 0) this.readFeeds();
  }

  /** Dispatches what has been staged, and takes what has come back. */
  readonly turn = (): void => {
    this.#scheduled = false;
    if (this.awaited.mayCome) this.drain();
    this.runCommitted();
    if (this.#staged.count !== 0) this.#dispatchStaged();
    for (const port of this.ports) {
      this.#sendRead(port);
      port.publish();
    }
    this.log?.endTurn();
    this.#gatherer.endTurn();
    this.#volume.end();
    this.awaited.arm();
  };

  #dispatchStaged(): void {
    this.log?.takeTurn(this.#staged);
    const nowMs = this.#now();
    this.#volume.begin();
    let directLow = 0;
    let directHigh = 0;
    for (const port of this.ports) {
      const bytes = this.#bytesStaged(port);
      if (bytes === 0 || this.#goesByRing(bytes) || !port.tryBorrow()) continue;
      if (port.shard < 32) directLow |= 1 << port.shard;
      else directHigh |= 1 << (port.shard - 32);
    }
    this.#staged.open(directLow, directHigh);
    for (const port of this.ports) {
      if (this.#bytesStaged(port) === 0 || isIn(port.shard, directLow, directHigh)) continue;
      this.ringTurns++;
      this.#sendStaged(port);
    }
    if ((directLow | directHigh) !== 0) this.#runDirect(directLow, directHigh, nowMs);
    this.#staged.clear();
  }

  #hasNews(): boolean {
    return this.ports.some((port) => port.hasReplies() || (this.#runsCommitted && port.hasCommitted()));
  }

  get #runsCommitted(): boolean {
    return this.log !== undefined && this.dispatch !== 'ring';
  }

  /** Runs what the log has brought to shards that are idle. */
  readonly runCommitted = (): void => {
    if (!this.#runsCommitted) return;
    const nowMs = this.#now();
    for (const port of this.ports) port.runCommitted(nowMs, this.#deliver, this.#onFailure);
  };

  #goesByRing(bytes: number): boolean {
    return this.dispatch === 'ring' || (this.#handsOver && bytes >= AUTO_RING_BYTES);
  }

  #bytesStaged(port: ShardPort): number {
    const { exports } = this.#engine;
    return (exports.areaNext(port.shard) >>> 0) - (exports.areaStart(port.shard) >>> 0);
  }

  #sendStaged(port: ShardPort): void {
    const { exports, bytes } = this.#engine;
    port.send(bytes, exports.areaStart(port.shard) >>> 0, exports.areaNext(port.shard) >>> 0);
    exports.emptyArea(port.shard);
    port.publish();
    if (!port.hasBacklog) return;
    // The ring is full: nothing more is read from those who feed it until there is room.
    for (let i = 0; i < this.#staged.count; i++) this.holdUntilRoom(this.#staged.at(i).connection);
  }

  /** Takes nothing more from a client until all that waits for room in a ring has found some. */
  holdUntilRoom(connection: Connection): void {
    connection.hold();
    this.#withoutRoom.push(connection);
  }

  #runDirect(low: number, high: number, nowMs: number): void {
    const { exports, bytes } = this.#engine;
    for (const port of this.ports) {
      if (!isIn(port.shard, low, high)) continue;
      this.directTurns++;
      const start = exports.areaStart(port.shard) >>> 0;
      port.direct.execute(bytes, start, exports.areaNext(port.shard) >>> 0, nowMs, this.#deliver, this.#onFailure);
      exports.emptyArea(port.shard);
    }
    for (const port of this.ports) {
      if (!isIn(port.shard, low, high)) continue;
      if (port.engine.exports.suspendedBatches() !== 0) this.#staged.openSuspended(port.shard);
      port.giveBack();
    }
  }

  readonly #onFailure: OnDirectFailure = ({ shard }, failure) => {
    this.#staged.openLost(failure.lost);
    this.onDirectFailure?.(this.ports[shard] as ShardPort, failure);
  };

  /** Called when the engine has failed on a shard that was borrowed. */
  onDirectFailure: ((port: ShardPort, failure: DirectFailure) => void) | undefined;

  /** Sends a batch for the acceptor itself, or one that is too large for staging. */
  send(port: ShardPort, batch: Uint8Array): void {
    port.send(batch, 0, batch.byteLength);
    this.#noteSent(port);
  }

  /** The same for one that takes no time and is waited for. */
  sendUrgent(port: ShardPort, batch: Uint8Array, amidHolds: boolean): void {
    this.sendShort(port, batch, amidHolds);
    this.#noteSent(port);
  }

  #noteSent(port: ShardPort): void {
    port.publish();
    this.awaited.arm();
  }

  /**
   * Has one run at once if the shard is idle, since waking its thread takes longer; else with the end of the turn. `amidHolds`:
   * also while somebody holds keys there.
   */
  sendShort(port: ShardPort, batch: Uint8Array, amidHolds: boolean): void {
    if (this.dispatch === 'ring' || !port.tryBorrow(amidHolds)) {
      port.send(batch, 0, batch.byteLength);
      return;
    }
    port.direct.execute(batch, 0, batch.byteLength, this.#now(), this.#deliver, this.#onFailure);
    port.giveBack();
  }

  /** Takes replies from all rings. */
  drain(): void {
    for (const port of this.ports) port.drain(this.#deliver);
    if (this.#withoutRoom.length === 0) return;
    if (this.ports.some((port) => port.hasBacklog) || this.log?.proposals.hasBacklog === true) return;
    const waiting = this.#withoutRoom;
    this.#withoutRoom = [];
    for (const connection of waiting) connection.release();
  }

  /** A shard will not answer what it owes a connection, or for one exchange of it: an error is sent instead. */
  failShard(connection: Connection, shard: number, error: Buffer, only?: number): void {
    connection.failShard(shard, error, this.#gatherer, only);
  }

  /** Tells the shards which blobs have been read. */
  #sendRead(port: ShardPort): void {
    const blobs = port.takeRead();
    if (blobs.length !== 0) this.onRead?.(port, blobs);
  }

  onRead: ((port: ShardPort, blobs: readonly number[]) => void) | undefined;
}

/** Whether bit `shard` is set in two words. */
function isIn(shard: number, low: number, high: number): boolean {
  return ((shard < 32 ? low >>> shard : high >>> (shard - 32)) & 1) !== 0;
}
