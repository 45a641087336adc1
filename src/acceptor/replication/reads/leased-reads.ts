/**
 * Decides which staged reads a node with a lease may answer at once.
 *
 * The leader has applied every committed write, so it doubts only the keys that have become due since the safe time
 * (safe-time.ts). A follower with a read lease has every committed write in its log, so it also doubts the keys that an
 * entry may change which the shards have not finished. Its clock is a little behind the leader's, so a key must not be
 * about to expire either.
 */

import { ANY_KEY, reachedArguments } from '../../../config/commands/reach.js';
import { ARG_EXTERNAL, BATCH_DATABASE, BATCH_FLAGS, BATCH_REMOTE, FRAME_HEADER } from '../../../engine/layout/batch.js';
import type { LaneMemory } from '../../../rings/lane-memory.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { ShardPort } from '../../shards/shard-port.js';
import { eachStaged, someFrame, someHash } from './frame-keys.js';
import { mayBeDue, type SafeTime, TOLERANCE_MS } from './safe-time.js';

/** Gets a frame's address, and how many of its arguments may be keys. */
type FrameTest = (frame: number, count: number) => boolean;

const ALWAYS: FrameTest = () => true;

export interface LeasedReadsOptions {
  /** The acceptor's engine. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  readonly safeTime: SafeTime;
  /** The log's time. */
  readonly now: () => number;
}

export class LeasedReads {
  readonly #options: LeasedReadsOptions;
  /** After a check: the ids of the connections whose staged reads need a read index. */
  readonly doubtful = new Set<number>();
  /** The shards have finished the entries up to this index. */
  #done = 0;
  /** A later index, which is finished once each shard has passed its position. */
  #next = 0;
  readonly #positions: Int32Array;
  /** The batch that is being searched. */
  #batch = 0;

  constructor(options: LeasedReadsOptions) {
    this.#options = options;
    this.#positions = new Int32Array(options.ports.length);
  }

  /** Tells the consensus thread that a client has had a use for a lease. */
  noteRead(): void {
    this.#options.lane.pending.reads.add(1);
  }

  /** On a follower: whether a read may start now whatever its keys are. */
  coversAll(): boolean {
    const { lane, ports } = this.#options;
    this.noteRead();
    if (!lane.hasReadLease() || this.#hasPending()) return false;
    const leaderMs = this.#leaderMs;
    return !ports.some((port) => mayBeDue(port, leaderMs));
  }

  /** On the leader: fills `doubtful`. */
  checkOnLeader(nowMs: number): void {
    const { lane, ports, safeTime } = this.#options;
    if (this.doubtful.size !== 0) this.doubtful.clear();
    if (nowMs <= safeTime.ms || lane.isCommitStalled()) return;
    for (const port of ports) this.#doubtDue(port, nowMs, nowMs - safeTime.ms > TOLERANCE_MS);
  }

  /** On a follower: fills `doubtful`. Returns false if there is no lease. */
  checkOnFollower(): boolean {
    const { engine, lane, ports } = this.#options;
    if (!lane.hasReadLease()) return false;
    if (this.doubtful.size !== 0) this.doubtful.clear();
    const hasPending = this.#hasPending();
    const leaderMs = this.#leaderMs;
    let hasReads = false;
    for (const port of ports) {
      eachStaged(engine, port.shard, (batch) => {
        hasReads ||= someFrame(engine, batch, reachedArguments, ALWAYS);
      });
      if (hasPending) this.#doubt(port, this.#isWritten);
      this.#doubtDue(port, leaderMs, true);
    }
    if (hasReads) this.noteRead();
    return true;
  }

  /** The latest that the leader's time can be. */
  get #leaderMs(): number {
    return this.#options.now() + this.#options.lane.pending.clockLag.get();
  }

  /** Advances `#done` in steps, since busy shards may never all be idle at once. */
  #hasPending(): boolean {
    const { lane, ports } = this.#options;
    for (let steps = 0; steps < 2 && lane.pending.last > this.#done; steps++) {
      if (this.#next === this.#done) {
        this.#next = lane.pending.passed;
        for (const { committed, shard } of ports) this.#positions[shard] = committed.head;
      }
      // A position is too old to compare once its ring has advanced by 2 GiB.
      for (const { committed, shard } of ports)
        if (!committed.isDone && !committed.hasRun(this.#positions[shard] as number)) return true;
      this.#done = this.#next;
    }
    return lane.pending.last > this.#done;
  }

  /** Doubts the senders of the batches with a frame that passes the test, or does not name its keys. */
  #doubt({ shard }: ShardPort, test: FrameTest): void {
    const { engine } = this.#options;
    const isDoubtful: FrameTest = (frame, count) => count === ANY_KEY || test(frame, count);
    eachStaged(engine, shard, (batch, connection) => {
      this.#batch = batch;
      const isRemote = ((engine.bytes[batch + BATCH_FLAGS] as number) & BATCH_REMOTE) !== 0;
      if (isRemote || someFrame(engine, batch, reachedArguments, isDoubtful)) this.doubtful.add(connection);
    });
  }

  readonly #isWritten: FrameTest = (frame, count) => {
    const { engine, lane } = this.#options;
    for (let at = frame + FRAME_HEADER, left = count; left > 0; left--) {
      const length = engine.unsigned[at >>> 2] as number;
      if ((length & ARG_EXTERNAL) !== 0 || lane.pending.lastOn(engine.view, at + 4, length) > this.#done) return true;
      at += 4 + ((length + 3) & ~3);
    }
    return lane.pending.lastOnAll > this.#done;
  };

  /**
   * Doubts the reads of keys and fields that become due between the safe time and `untilMs`. The keys of a busy shard
   * cannot be looked up, and `doubtsBusy` decides for them.
   */
  #doubtDue(port: ShardPort, untilMs: number, doubtsBusy: boolean): void {
    const { engine, safeTime } = this.#options;
    const { exports } = port.engine;
    if (engine.exports.areaStart(port.shard) === engine.exports.areaNext(port.shard) || !mayBeDue(port, untilMs))
      return;
    if (!port.lock.tryLock()) {
      if (doubtsBusy) this.#doubt(port, ALWAYS);
      return;
    }
    const fromMs = Math.max(safeTime.ms, exports.logMs());
    const isDue = (hash: number): boolean => {
      const database = engine.bytes[this.#batch + BATCH_DATABASE] as number;
      const expiry = exports.nextExpiryOf(database, engine.view.getBigInt64(hash, true), fromMs);
      return expiry !== 0 && expiry <= untilMs;
    };
    this.#doubt(port, (frame, count) => someHash(engine, frame, count, isDue));
    port.lock.release();
  }
}
