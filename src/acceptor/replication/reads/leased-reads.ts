/**
 * Decides which reads a follower with a read lease may answer by itself. Its log has every committed write, so a key is up
 * to date unless an entry that the shards have not finished may change it. Its clock is a little behind the leader's, so
 * the key must not be about to expire either.
 */

import { ANY_KEY, reachedArguments } from '../../../config/commands/reach.js';
import {
  ARG_EXTERNAL,
  BATCH_CONNECTION,
  BATCH_DATABASE,
  BATCH_FLAGS,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_REMOTE,
  BATCH_SIZE,
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import { SCRATCH_LIST } from '../../../engine/layout/memory.js';
import { LISTED_HASH_SIZE } from '../../../engine/layout/wait.js';
import type { LaneMemory } from '../../../rings/lane-memory.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { ShardPort } from '../../shards/shard-port.js';

/** A shard's `nextExpiry` is the end of a timer wheel's slot, which is this long. */
const WHEEL_TICK_MS = 64;

type Sought = 'any read' | 'every read' | 'written' | 'expiring';

export interface LeasedReadsOptions {
  /** The acceptor's engine. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  /** The log's time. */
  readonly now: () => number;
}

export class LeasedReads {
  readonly #options: LeasedReadsOptions;
  /** After `check`: the ids of the connections whose staged reads must ask the leader. */
  readonly doubtful = new Set<number>();
  /** The shards have finished the entries up to this index. */
  #done = 0;
  /** A later index, which is finished once each shard has passed its position. */
  #next = 0;
  readonly #positions: Int32Array;
  /** This node's time, and the latest that the leader's can be. */
  #nowMs = 0;
  #leaderMs = 0;

  constructor(options: LeasedReadsOptions) {
    this.#options = options;
    this.#positions = new Int32Array(options.ports.length);
  }

  /** Tells the consensus thread that a client has had a use for a lease. */
  noteRead(): void {
    this.#options.lane.pending.reads.add(1);
  }

  /** Whether a read may start now whatever its keys are. */
  coversAll(): boolean {
    const { lane, ports } = this.#options;
    this.noteRead();
    if (!lane.hasReadLease() || this.#hasPending()) return false;
    this.#readClock();
    return !ports.some((port) => this.#mayExpire(port));
  }

  /** Fills `doubtful`. Returns false if there is no lease. */
  check(): boolean {
    const { engine, lane, ports } = this.#options;
    if (!lane.hasReadLease()) return false;
    if (this.doubtful.size !== 0) this.doubtful.clear();
    const hasPending = this.#hasPending();
    let hasReads = false;
    this.#readClock();
    for (const port of ports) {
      const start = engine.exports.areaStart(port.shard) >>> 0;
      const end = engine.exports.areaNext(port.shard) >>> 0;
      if (start === end) continue;
      hasReads ||= this.#search(port, start, end, 'any read');
      if (hasPending) this.#search(port, start, end, 'written');
      if (!this.#mayExpire(port)) continue;
      const isLocked = port.lock.tryLock();
      this.#search(port, start, end, isLocked ? 'expiring' : 'every read');
      if (isLocked) port.lock.release();
    }
    if (hasReads) this.noteRead();
    return true;
  }

  #readClock(): void {
    this.#nowMs = this.#options.now();
    this.#leaderMs = this.#nowMs + this.#options.lane.pending.clockLag.get();
  }

  /** Needs no lock, because the engine only looks at the heads of the wheels' lists. */
  #mayExpire({ engine }: ShardPort): boolean {
    return engine.exports.nextExpiry() - WHEEL_TICK_MS <= this.#leaderMs;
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

  /** Adds the senders of the batches with a frame that is `sought`. For 'any read', only returns whether there is one. */
  #search(port: ShardPort, start: number, end: number, sought: Sought): boolean {
    const { bytes, halves, unsigned } = this.#options.engine;
    for (let batch = start; batch < end; batch += unsigned[(batch + BATCH_SIZE) >>> 2] as number) {
      let isFound = ((bytes[batch + BATCH_FLAGS] as number) & BATCH_REMOTE) !== 0;
      let frame = batch + BATCH_HEADER;
      for (let left = halves[(batch + BATCH_FRAMES) >>> 1] as number; left > 0 && !isFound; left--) {
        const count = reachedArguments(
          halves[(frame + FRAME_COMMAND) >>> 1] as number,
          unsigned[(frame + FRAME_ARGC) >>> 2] as number,
        );
        if (count === 0 || count === ANY_KEY) isFound = count === ANY_KEY;
        else if (sought === 'written') isFound = this.#isWritten(frame, count);
        else isFound = sought !== 'expiring' || this.#isExpiring(port, bytes[batch + BATCH_DATABASE] as number, frame);
        frame += unsigned[(frame + FRAME_SIZE) >>> 2] as number;
      }
      if (isFound && sought === 'any read') return true;
      if (isFound) this.doubtful.add(unsigned[(batch + BATCH_CONNECTION) >>> 2] as number);
    }
    return false;
  }

  #isWritten(frame: number, count: number): boolean {
    const { engine, lane } = this.#options;
    for (let at = frame + FRAME_HEADER, left = count; left > 0; left--) {
      const length = engine.unsigned[at >>> 2] as number;
      if ((length & ARG_EXTERNAL) !== 0 || lane.pending.lastOn(engine.view, at + 4, length) > this.#done) return true;
      at += 4 + ((length + 3) & ~3);
    }
    return lane.pending.lastOnAll > this.#done;
  }

  /** Whether a key of the frame, or a field of one, may have expired on the leader but not here. */
  #isExpiring(port: ShardPort, database: number, frame: number): boolean {
    const { exports, view } = this.#options.engine;
    let low = 0;
    let high = 0;
    do {
      const end = SCRATCH_LIST + exports.listHashes(frame, low, high) * LISTED_HASH_SIZE;
      for (let at = SCRATCH_LIST; at < end; at += LISTED_HASH_SIZE) {
        const expiry = port.engine.exports.nextExpiryOf(database, view.getBigInt64(at, true), this.#nowMs);
        if (expiry !== 0 && expiry <= this.#leaderMs) return true;
      }
      low = view.getUint32(end, true);
      high = view.getUint32(end + 4, true);
    } while (low !== 0);
    return false;
  }
}
