/**
 * Replaces the two memories through which long requests pass: the acceptor's, and the consensus thread's. They hold
 * little once such a request is done, so they are copied at once. The shards fetch from both, and the acceptor's has
 * their budget, so the tasks of all shards stop meanwhile.
 */

import type { RequestParts } from '../acceptor/internal/parts.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import { within } from '../base/system/within.js';
import type { ClusterParts } from '../coordinator/topology/parts.js';
import type { UnitParts } from '../coordinator/transactions/parts.js';
import { MIB, PAGE, TOUCHED_COUNT, USED_BYTES } from '../engine/layout/memory.js';
import type { ShardPool } from '../shards/pool.js';
import { reserveMemory } from '../shards/wasm/memory.js';
import { moveEngine } from '../shards/wasm/move.js';
import type { ServerClock } from './clock.js';

/** A memory moves if this much of it is resident but free, and it uses at most USED_MAX more than at the start. */
const SPARE_MIN = 32 * MIB;
const USED_MAX = 16 * MIB;
/** A shard that has stopped may have a request that keeps another from stopping. All go on after this time. */
const STOP_MS = 100;

export interface RequestMemoriesOptions {
  readonly server: Pick<
    RequestParts & SchedulingParts & ClusterParts & UnitParts,
    'acceptor' | 'ports' | 'slices' | 'replication' | 'executor'
  >;
  readonly pool: ShardPool;
  /** The server's shared list (`Memories.all`). Its entries are replaced in place. */
  readonly memories: WebAssembly.Memory[];
  readonly clock: ServerClock;
}

/** A memory that has been left, and the bytes that are free once it has been collected. */
export interface LeftMemory {
  readonly memory: WebAssembly.Memory;
  readonly bytes: number;
}

export class RequestMemories {
  readonly #options: RequestMemoriesOptions;
  /** The acceptor's permanent areas. */
  readonly #firstBytes: number;

  constructor(options: RequestMemoriesOptions) {
    this.#options = options;
    this.#firstBytes = usedBytesOf(options.server.acceptor.engine.memory);
  }

  get hasSpare(): boolean {
    return this.#spareIn(0) !== 0 || this.#spareIn(-1) !== 0;
  }

  /** The bytes that a move of the memory with this index would free; 0 if it is not worth one. */
  #spareIn(index: 0 | -1): number {
    const memory = this.#options.memories.at(index) as WebAssembly.Memory;
    const used = usedBytesOf(memory);
    const spare = wordOf(memory, TOUCHED_COUNT) * PAGE - used;
    return spare >= SPARE_MIN && used <= USED_MAX + (index === 0 ? this.#firstBytes : 0) ? spare : 0;
  }

  /** Moves those that are worth it, unless the server is too busy. Throws a RangeError if the system has no memory. */
  async move(onLeft: (left: LeftMemory) => void): Promise<void> {
    const { server, pool } = this.#options;
    if (!this.hasSpare) return;
    const { promise: moved, resolve: endMove } = Promise.withResolvers<void>();
    const stops = server.ports.map(({ shard }) => pool.pause(shard));
    const restarts = server.ports.map(async (port) => {
      if (!(await stops[port.shard])) return;
      await moved;
      pool.start(port.shard, true);
      port.wake();
    });
    try {
      const stopped = await within(STOP_MS, Promise.all(stops));
      if (stopped === undefined || stopped.includes(false)) return;
      this.#moveAcceptor(onLeft);
      await this.#moveConsensus(onLeft);
    } finally {
      endMove();
      await Promise.all(restarts);
    }
  }

  #moveAcceptor(onLeft: (left: LeftMemory) => void): void {
    const { server, memories, clock } = this.#options;
    const { engine } = server.acceptor;
    const left = { memory: engine.memory, bytes: this.#spareIn(0) };
    // A suspended task may write through a view that it has kept, and a script's thread may draw from the budget.
    if (left.bytes === 0 || !server.slices.isIdle || server.ports.some((port) => port.isLongLocked)) return;
    moveEngine(engine, reserveMemory());
    memories[0] = engine.memory;
    clock.replace(0, engine.memory);
    server.executor.threads.retire();
    server.replication()?.acceptorMoved(engine.memory);
    onLeft(left);
  }

  async #moveConsensus(onLeft: (left: LeftMemory) => void): Promise<void> {
    const { server, memories } = this.#options;
    const left = { memory: memories.at(-1) as WebAssembly.Memory, bytes: this.#spareIn(-1) };
    if (left.bytes === 0) return;
    const memory = reserveMemory();
    // Without a log nothing has to be copied: the next consensus thread starts with an empty heap.
    if ((await server.replication()?.moveTo(memory)) === false) return;
    memories[memories.length - 1] = memory;
    onLeft(left);
  }
}

function wordOf({ buffer }: WebAssembly.Memory, address: number): number {
  return new DataView(buffer).getUint32(address, true);
}

function usedBytesOf(memory: WebAssembly.Memory): number {
  return wordOf(memory, USED_BYTES);
}
