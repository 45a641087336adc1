/** Creates a server's Wasm memories, and the engines of the acceptor and the shards. */

import { randomBytes } from 'node:crypto';
import { READ_BYTES } from '../acceptor/turn/input.js';
import { leavesSpare, MEMORIES_GROW, NO_MORE_MEMORY } from '../base/system/growing-memory.js';
import { RUNTIME } from '../base/system/runtime.js';
import type { Config, LiveConfig } from '../config/index.js';
import { DiskMemory } from '../disk/memory.js';
import { portTo } from '../disk/port.js';
import { BudgetAccount } from '../rings/budget.js';
import { collectGarbage } from '../shards/wasm/collect-garbage.js';
import { Engine, type HashKey } from '../shards/wasm/engine.js';
import { reserveMemory, SPARE_BESIDE_DATA } from '../shards/wasm/memory.js';
import { writeTables } from '../shards/wasm/tables.js';
import { applyToAcceptor, initShard } from './shard-settings.js';

/** What a shard's thread, the consensus thread or the log's buffers commit later. V8 ends the process if they cannot. */
const THREAD_BYTES = 64 * 1024 ** 2;

/** Memory limit for the incomplete requests of all clients together. */
const ACCEPTOR_BYTES = 2 * 1024 ** 3;
/** What a small memory can hold beside its fixed areas and work in progress. */
const SMALL_MAXMEMORY = 64 * 1024 ** 2;
const PAGE = 4096;
/** Extra records for connections that are still closing while `maxclients` others are open. */
const SPARE_CONNECTIONS = 1024;
/** CONFIG SET can raise `maxclients` up to this. Unused connection records take no resident memory. */
const CLIENTS_MAX = 65536;

export interface Memories {
  /**
   * In order: the acceptor's memory, the shards' and the consensus thread's (reserved even while there is no log).
   * Each can be replaced (spare-memory.ts), so do not keep a reference to it.
   */
  readonly all: WebAssembly.Memory[];
  readonly acceptor: Engine;
  readonly shards: readonly Engine[];
  /** Set if there is a disk cache. */
  readonly disk: DiskMemory | undefined;
}

interface Capacity {
  /** Reserves little address space, and lowers `maxmemory` to fit. */
  readonly isSmall?: boolean;
  readonly connections?: number;
  /** For incomplete requests of all clients together. */
  readonly bytes?: number;
}

/** Number of clients for which connection records are reserved. */
export function clientCapacity({ maxclients }: Config): number {
  return Math.max(maxclients, CLIENTS_MAX);
}

export function hashKey(seed: string): HashKey {
  const bytes = seed === '' ? randomBytes(16) : Buffer.from(seed, 'hex');
  return [bytes.readBigInt64LE(0), bytes.readBigInt64LE(8)];
}

export function makeMemories(
  module: WebAssembly.Module,
  config: LiveConfig,
  key: HashKey,
  now: number,
  {
    isSmall = false,
    connections = clientCapacity(config.current) + SPARE_CONNECTIONS,
    bytes = ACCEPTOR_BYTES,
  }: Capacity = {},
): Memories {
  const { shards: count, maxmemory, diskCache } = config.current;
  if (isSmall) config.settle({ maxmemory: Math.min(maxmemory, SMALL_MAXMEMORY) });
  // Bun has eight places of 4 GiB, and 32 GiB for all other memories. If closed servers still hold the eight, this one
  // takes its share of the rest for good, and leaves too little for small servers.
  else if (RUNTIME === 'Bun') collectGarbage();
  const all: WebAssembly.Memory[] = [];
  try {
    for (let i = 0; i <= count + 1; i++) all.push(reserveMemory(isSmall));
    if (MEMORIES_GROW && !leavesSpare(SPARE_BESIDE_DATA + (count + 2) * THREAD_BYTES))
      throw new RangeError(NO_MORE_MEMORY);
  } catch (error) {
    if ((error as Error).message === NO_MORE_MEMORY)
      throw new Error(`too little memory for ${count} shards: ${NO_MORE_MEMORY}`);
    const hint = RUNTIME === 'Bun' ? '. Bun allows a process about 60 GiB: close other servers' : '';
    throw new Error(
      `too little address space for ${count} shards: each reserves ${isSmall ? '128 MiB' : '4 GiB'}${hint}`,
    );
  }
  const acceptor = new Engine(module, all[0] as WebAssembly.Memory);
  const disk = diskCache === 0 ? undefined : DiskMemory.create(count, diskCache);
  const shards = all
    .slice(1, -1)
    .map((memory, i) => new Engine(module, memory, new BudgetAccount(acceptor.memory, i), portTo(disk?.memory, i)));
  if (acceptor.exports.initAcceptor(count, connections, READ_BYTES, bytes / PAGE, ...key) === 0) {
    throw new Error(`too little memory for ${clientCapacity(config.current)} clients`);
  }
  acceptor.extendLow();
  acceptor.follow(() => {
    for (const { account } of shards) account?.use(acceptor.memory);
  });
  writeTables(acceptor);
  applyToAcceptor(config, acceptor);
  for (const [i, shard] of shards.entries()) {
    initShard(shard, i, config, key, now);
    writeTables(shard);
  }
  return { all, acceptor, shards, disk };
}
