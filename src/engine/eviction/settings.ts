/** Puts the policies and limits in force, and assigns the databases to their pools (pools.ts). */
import { reviewCompression } from "../compression/schedule";
import { physicalOf, rootOf } from "../keyspace/databases";
import { DATABASES_MAX } from "../layout/placement";
import { POLICY_BY_MODIFICATION, POLICY_COMPRESSES, POLICY_COMPRESSES_ALL, POLICY_NONE } from "../layout/policy";
import { POOL_COUNT, state } from "../state";
import { restartLimit, setQuota } from "./limits";
import { adoptSome } from "./policy";
import { hasQueues, kindOf, ownPool, poolAt, poolOfDatabase, SHARED_POOL } from "./pools";
import { beginEra, clearQueues } from "./queues";

/** The flags of a policy that can change without a change to the queues. */
const NOT_FOR_QUEUES: u32 = POLICY_COMPRESSES | POLICY_COMPRESSES_ALL;

/** Gives a database its own policy, and a limit unless that is 0, from the next `setPolicy` to the one after it. */
export function addDatabaseRule(logical: u32, policy: u32, limit: f64): void {
  const s = state();
  s.nextOwnPools |= <u64>1 << logical;
  if (limit != 0) s.nextLimitedDatabases |= <u64>1 << logical;
  poolAt(ownPool(logical)).nextPolicy = policy;
  poolAt(ownPool(logical)).limit = limit;
  // With several shards the acceptor soon lowers it.
  setQuota(logical, limit);
}

/** Sets the policy of the shared pool, and replaces the databases' rules by those added since the last call. */
export function setPolicy(policy: u32): void {
  const s = state();
  poolAt(SHARED_POOL).nextPolicy = policy;
  let differs = s.ownPools != s.nextOwnPools;
  for (let i: u32 = 0; i < POOL_COUNT; i++) {
    if (((poolAt(i).policy ^ poolAt(i).nextPolicy) & ~NOT_FOR_QUEUES) != 0) differs = true;
  }
  if (differs) endQueues();
  for (let i: u32 = 0; i < POOL_COUNT; i++) {
    poolAt(i).policy = poolAt(i).nextPolicy;
    poolAt(i).nextPolicy = POLICY_NONE;
  }
  s.ownPools = s.nextOwnPools;
  s.limitedDatabases = s.nextLimitedDatabases;
  s.nextOwnPools = 0;
  s.nextLimitedDatabases = 0;
  if (differs) beginQueues();
  for (let logical: u32 = 0; logical < DATABASES_MAX; logical++) restartLimit(logical);
  reviewCompression(differs);
}

/** Call after SWAPDB or a rollback has changed the map of databases. Policy and limit stay with the logical number. */
export function followDatabaseMap(): void {
  if (state().ownPools == 0) return;
  let differs = false;
  for (let logical: u32 = 0; logical < DATABASES_MAX; logical++) {
    if (rootOf(physicalOf(logical)).pool == poolOfDatabase(logical)) continue;
    differs = true;
    restartLimit(logical);
  }
  if (!differs) return;
  endQueues();
  beginQueues();
  reviewCompression(true);
}

function endQueues(): void {
  // The era is one bit, so the previous adoption must finish first. Housekeeping has usually done that.
  while (adoptSome()) {}
  clearQueues();
}

function beginQueues(): void {
  const s = state();
  for (let logical: u32 = 0; logical < DATABASES_MAX; logical++) {
    rootOf(physicalOf(logical)).pool = poolOfDatabase(logical);
  }
  s.evicts = false;
  s.byModification = 0;
  for (let i: u32 = 0; i < POOL_COUNT; i++) {
    const pool = poolAt(i);
    if (kindOf(pool) != POLICY_NONE) s.evicts = true;
    if (hasQueues(pool)) s.adopting = 1;
    s.byModification |= pool.policy & POLICY_BY_MODIFICATION;
  }
  if (s.adopting != 0) beginEra();
  s.adoptDatabase = 0;
  s.adoptPrefix = 0;
}
