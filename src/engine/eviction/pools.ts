/**
 * A pool is a set of databases with one eviction policy and its queues. A database with a policy or a limit of its own
 * has its own pool, and all others share pool 0. Pools belong to logical databases. Each physical one records the pool
 * that its items are queued in (`Root.pool`).
 */
import { databaseRoot, physicalOf, rootOf } from "../keyspace/databases";
import { PAGE } from "../layout/memory";
import { POLICY_FIFO, POLICY_KIND, POLICY_VOLATILE_FIFO } from "../layout/policy";
import { POOL_ENTRY, POOLS, state } from "../state";

/** Followed in memory by the pool's queues (bands.ts). */
@unmanaged
export class Pool {
  /** POLICY_... with its flags, and the one that the next `setPolicy` puts in force. */
  policy: u32;
  nextPolicy: u32;
  /** limits.ts: the bytes that the database may have in this shard, and those that it had after the last check. */
  quota: f64;
  checkedBytes: f64;
  /** The database's limit in all shards together, or 0. */
  limit: f64;
  /** bands.ts: the last draws among the small queues and among the main ones. */
  smallDraw: u32;
  mainDraw: u32;
  /** balance.ts: the part of the bytes for the small queues, and the last misses in a row: negative for the main ones. */
  smallShare: f64;
  streak: i32;
  /** The small queues' victims since the main ones were in demand, and the bytes to examine in those regardless. */
  quietVictims: u32;
  mainDue: f64;
}

export const SHARED_POOL: u32 = 0;

@inline
export function poolAt(index: u32): Pool {
  return changetype<Pool>(POOLS + index * POOL_ENTRY);
}

@inline
export function poolOf(item: usize): Pool {
  return poolAt(databaseRoot(item).pool);
}

/** The index that a logical database's own pool has, whether or not it is in use. */
@inline
export function ownPool(logical: u32): u32 {
  return logical + 1;
}

export function poolOfDatabase(logical: u32): u32 {
  return ((state().ownPools >> logical) & 1) != 0 ? ownPool(logical) : SHARED_POOL;
}

/** The policy without its flags. */
@inline
export function kindOf(pool: Pool): u32 {
  return pool.policy & POLICY_KIND;
}

@inline
export function hasQueues(pool: Pool): bool {
  return kindOf(pool) == POLICY_FIFO || kindOf(pool) == POLICY_VOLATILE_FIFO;
}

/** The memory of a logical database's keys, values, tags and indexes. It may be read without the shard's lock. */
export function bytesIn(logical: u32): f64 {
  const root = rootOf(physicalOf(logical));
  const searchBytes = logical == 0 ? <f64>state().indexBytes : 0;
  return root.keys == 0 ? 0 : <f64>root.bytes + <f64>root.tagBytes + <f64>root.segments * <f64>PAGE + searchBytes;
}
