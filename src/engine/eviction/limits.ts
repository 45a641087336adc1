/**
 * Keeps databases within their own memory limits, without a log. The acceptor divides each limit into a quota for
 * every shard, and refuses writes where nothing can be evicted (acceptor/shards/database-limits.ts).
 */
import { allowsCompression } from "../compression/candidates";
import { compressInstead } from "../compression/schedule";
import { sweepIndexes } from "../search/sweep";
import { state } from "../state";
import { evict, pickVictimIn } from "./policy";
import { bytesIn, ownPool, poolAt } from "./pools";

/** One check evicts what has been added since the last, and at most this many bytes more. */
const BYTES_PER_STEP: f64 = 16384;

/** It may be called without the shard's lock. */
export function setQuota(logical: u32, bytes: f64): void {
  poolAt(ownPool(logical)).quota = bytes;
}

/** Call when a database has got other keys or another limit, so that the excess is evicted in steps. */
export function restartLimit(logical: u32): void {
  poolAt(ownPool(logical)).checkedBytes = bytesIn(logical);
}

/** Call between commands. Evicts from the databases that exceed their quotas, and returns whether it did. */
@inline
export function enforceLimits(): bool {
  return state().limitedDatabases != 0 && enforceEach();
}

function enforceEach(): bool {
  const s = state();
  // A replicated shard evicts through the log, and a unit when it ends.
  if (s.replicated != 0 || s.unitPages != 0) return false;
  const changing = s.changing;
  s.changing = 1;
  let hasEvicted = false;
  for (let left = s.limitedDatabases; left != 0; left &= left - 1) hasEvicted = enforce(<u32>ctz(left)) || hasEvicted;
  s.changing = changing;
  return hasEvicted;
}

function enforce(logical: u32): bool {
  const pool = poolAt(ownPool(logical));
  const target = max(pool.quota, pool.checkedBytes - BYTES_PER_STEP);
  let hasEvicted = false;
  while (bytesIn(logical) > target) {
    if (logical == 0 && sweepIndexes()) continue;
    if (allowsCompression(pool) && compressInstead() != 0) continue;
    const victim = pickVictimIn(ownPool(logical));
    if (victim == 0) break;
    evict(victim);
    hasEvicted = true;
  }
  pool.checkedBytes = bytesIn(logical);
  return hasEvicted;
}
