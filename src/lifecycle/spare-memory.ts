/**
 * Returns unused memory to the operating system. A WebAssembly memory cannot shrink, so the pages in use are copied to
 * the same addresses in a new memory, and the old one is garbage-collected. request-memories.ts does that for the
 * memories that are no shard's. A shard moves in three steps:
 *
 *   1  the shard's task stops once it is idle; new requests wait in the ring
 *   2  heap pages in use are copied in slices; no thread runs the engine meanwhile
 *   3  without yielding: state and rings are copied, all references switch to the new memory, and the task restarts
 */

import { performance } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { Lifecycle } from '../acceptor/lifecycle.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { ShardPort } from '../acceptor/shards/shard-port.js';
import type { LoggedUnitParts } from '../coordinator/transactions/logged/logged-units.js';
import { CONTROL, HEAP, PAGE, REQUESTS } from '../engine/layout/memory.js';
import { isEmpty, type RingMemory } from '../rings/ring.js';
import { commitRing, replyRing, requestRing } from '../rings/shard-rings.js';
import type { ShardPool } from '../shards/pool.js';
import { collectGarbage } from '../shards/wasm/collect-garbage.js';
import { copyBytes } from '../shards/wasm/copy.js';
import { Engine } from '../shards/wasm/engine.js';
import { reserveMemory } from '../shards/wasm/memory.js';
import { growForCopy, heapRanges } from '../shards/wasm/move.js';
import type { ServerClock } from './clock.js';
import { RequestMemories, type RequestMemoriesOptions } from './request-memories.js';
import type { Snapshots } from './snapshot/snapshots.js';

/** A move must free at least this much. */
const MIN_FREED_PAGES = (64 * 1024 ** 2) / PAGE;
/** A move must also free this fraction of the shard's resident pages. */
const FREE_PART = 0.75;
/** A shard that uses more is moved only on request (`purge`), because its clients would wait too long. */
const AUTO_MAX_PAGES = (16 * 1024 ** 2) / PAGE;
/**
 * Pages that a shard gives to another, or to a guest, are resident in both. When the shards exceed their limit by this
 * fraction, those with this fraction free are moved at once, however large they are.
 */
const EXCESS_PART = 0.25;
/** Delay before collecting garbage again if an old memory survives. Doubles each time. */
const COLLECT_RETRY_MS = 500;
/** Memory must be spare for this long, so that a cache that is flushed and refilled repeatedly keeps it. */
const MIN_SPARE_MS = 5000;
/** Duration of a slice of copying, during which all clients wait. */
const SLICE_MS = 0.5;
const SLICE_BYTES = 256 * 1024;

export interface SpareMemoryOptions {
  readonly server: Pick<
    Environment & Lifecycle & RequestParts & SchedulingParts & LoggedUnitParts,
    'config' | 'log' | 'gate' | 'isStopping' | 'elapsed' | 'dispatcher' | 'loggedUnits'
  > &
    RequestMemoriesOptions['server'];
  readonly module: WebAssembly.Module;
  readonly pool: ShardPool;
  /** The server's shared list (`Memories.all`). Its entries are replaced in place. */
  readonly memories: WebAssembly.Memory[];
  readonly clock: ServerClock;
  readonly snapshots: Snapshots;
}

export class SpareMemory {
  readonly #options: SpareMemoryOptions;
  readonly #requestMemories: RequestMemories;
  #underWay: Promise<void> | undefined;
  #holds = 0;
  /** The buffers of replaced memories. Replies that are being sent may refer to them for a while. */
  #oldMemories: WeakRef<SharedArrayBuffer>[] = [];
  #collectAt = 0;
  #pauseMs = 0;
  /** No urgent move starts before this time, because the last one failed. */
  #retryAt = 0;
  /** When a move first became worthwhile. Undefined if none is. */
  #spareSince: number | undefined;

  constructor(options: SpareMemoryOptions) {
    this.#options = options;
    this.#requestMemories = new RequestMemories(options);
  }

  /** Call periodically. */
  review(): void {
    const { ports, elapsed } = this.#options.server;
    if (this.#oldMemories.length !== 0 && elapsed() >= this.#collectAt) this.#collectOld();
    const isUrgent = elapsed() >= this.#retryAt && ports.some((port) => this.#causesExcess(port));
    if (isUrgent && this.#isPossible) void this.#begin(0);
    const hasSpare = ports.some((port) => isWorthMoving(port, AUTO_MAX_PAGES)) || this.#requestMemories.hasSpare;
    if (hasSpare) this.#spareSince ??= elapsed();
    else this.#spareSince = undefined;
    if (this.#spareSince === undefined || elapsed() - this.#spareSince < MIN_SPARE_MS || !this.#isPossible) return;
    this.#spareSince = undefined;
    void this.#begin(AUTO_MAX_PAGES);
  }

  /** Moves every memory that is worth moving now, however large a shard is. */
  async purge(): Promise<void> {
    await this.#underWay;
    // Wait for pending snapshots, which read the current memories.
    await this.#options.snapshots.exclusively(async () => {});
    if (this.#isPossible) await this.#begin(Number.POSITIVE_INFINITY);
  }

  /** `hold(true)` waits for a move in progress and prevents new ones until `hold(false)`. */
  async hold(on: boolean): Promise<void> {
    this.#holds += on ? 1 : -1;
    if (on) await this.#underWay;
  }

  get #isPossible(): boolean {
    const { server, snapshots } = this.#options;
    const isBusy = this.#underWay !== undefined || snapshots.isTaking || server.gate.isLoading || server.isStopping();
    return this.#holds === 0 && !isBusy;
  }

  #causesExcess(port: ShardPort): boolean {
    const { ports, config } = this.#options.server;
    const sharesMemory = ports.length > 1 || config.memoryLimit < config.current.maxmemory;
    if (!sharesMemory || port.residentPages - usedPages(port) <= port.residentPages * EXCESS_PART) return false;
    const resident = ports.reduce((total, { residentPages }) => total + residentPages, 0);
    const used = ports.reduce((total, one) => total + usedPages(one), 0);
    const needed = Math.max(used, config.memoryLimit / PAGE);
    if (resident - needed < Math.max(MIN_FREED_PAGES, needed * EXCESS_PART)) return false;
    // A nearly empty shard would otherwise be moved again and again for a few pages.
    return port.residentPages - usedPages(port) >= MIN_FREED_PAGES / ports.length;
  }

  #begin(most: number): Promise<void> {
    this.#underWay = this.#options.snapshots
      .exclusively(() => this.#reclaim(most))
      .finally(() => {
        this.#underWay = undefined;
      });
    return this.#underWay;
  }

  async #reclaim(most: number): Promise<void> {
    const { server, snapshots } = this.#options;
    const resident = () => server.ports.reduce((total, { residentPages }) => total + residentPages, 0) * PAGE;
    const before = resident();
    let shards = 0;
    let requestBytes = 0;
    try {
      await this.#requestMemories.move(({ memory, bytes }) => {
        this.#oldMemories.push(new WeakRef(memory.buffer));
        requestBytes += bytes;
      });
      for (const port of server.ports) {
        if ((isWorthMoving(port, most) || this.#causesExcess(port)) && (await this.#move(port))) shards++;
      }
    } catch (error) {
      // The system has no room for another memory.
      if (!(error instanceof RangeError)) throw error;
      this.#retryAt = server.elapsed() + MIN_SPARE_MS;
      server.log.verbose('no memory could be given back', { error: error.message });
    }
    if (shards === 0 && requestBytes === 0) return;
    await snapshots.forgetMemories();
    server.loggedUnits.trim();
    collectGarbage();
    this.#pauseMs = COLLECT_RETRY_MS;
    this.#collectAt = server.elapsed() + COLLECT_RETRY_MS;
    server.log.notice('memory was given back', { shards, bytes: before - resident() + requestBytes });
  }

  #collectOld(): void {
    this.#oldMemories = this.#oldMemories.filter((memory) => memory.deref() !== undefined);
    this.#pauseMs *= 2;
    this.#collectAt = this.#options.server.elapsed() + this.#pauseMs;
    // `deref` keeps its target alive until the current task ends, so collect later.
    if (this.#oldMemories.length !== 0) setImmediate(collectGarbage);
  }

  async #move(port: ShardPort): Promise<boolean> {
    const { pool, memories, clock, server } = this.#options;
    const { shard, engine } = port;
    if (port.isLongLocked) return false;
    const log = server.replication();
    const memory = reserveMemory();
    await log?.holdShard(shard);
    if (!(await pool.pause(shard))) {
      log?.shardMoved(shard, engine.memory);
      return false;
    }
    while (port.isLongLocked) await server.dispatcher.longLocks.whenFree([port]);
    port.lock.seize();
    try {
      growForCopy(engine, memory);
      await this.#copyHeap(engine, memory);
      port.publish();
      const to = new Uint8Array(memory.buffer);
      copyBytes(to, CONTROL, engine.bytes, CONTROL, REQUESTS - CONTROL);
      for (const ring of [requestRing, replyRing, commitRing]) copyRing(ring(engine.words), to, engine.bytes);
      memories[shard + 1] = memory;
      clock.replace(shard + 1, memory);
      this.#oldMemories.push(new WeakRef(engine.memory.buffer));
      port.moveTo(memory);
      server.executor.threads.retire();
    } finally {
      log?.shardMoved(shard, engine.memory);
      pool.start(shard, true);
      port.lock.release();
      port.wake();
    }
    return true;
  }

  async #copyHeap(engine: Engine, memory: WebAssembly.Memory): Promise<void> {
    const from = engine.bytes;
    const { bytes: to, exports: moved } = new Engine(this.#options.module, memory);
    const copy = async (start: number, end: number) => {
      for (let at = start; at < end; at += SLICE_BYTES) {
        if (performance.now() >= until) {
          await nextTurn();
          until = performance.now() + SLICE_MS;
        }
        copyBytes(to, at, from, at, Math.min(SLICE_BYTES, end - at));
      }
    };
    let until = performance.now() + SLICE_MS;
    for (const [start, end] of heapRanges(engine)) {
      if (start >= HEAP) moved.touchPages(start / PAGE, (end - start) / PAGE);
      await copy(start, end);
    }
  }
}

function copyRing(ring: RingMemory, to: Uint8Array, from: Uint8Array): void {
  if (!isEmpty(ring)) copyBytes(to, ring.data, from, ring.data, ring.capacity);
}

function usedPages({ engine }: ShardPort): number {
  return engine.exports.usedPages() >>> 0;
}

function isWorthMoving(port: ShardPort, most: number): boolean {
  const used = usedPages(port);
  const resident = port.residentPages;
  return used <= most && resident - used >= Math.max(MIN_FREED_PAGES, resident * FREE_PART);
}
