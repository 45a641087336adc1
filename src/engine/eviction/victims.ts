/**
 * Eviction with a log. Shards do not evict on their own: the leader's acceptor asks a shard for victims, and has all
 * replicas remove them (replication/memory/evictor.ts).
 */
import { lastInteger, readInteger } from "../command/arguments";
import { argc, argData, argLength, firstArg, nextArg, root } from "../command/context";
import { compressInstead, startCompression } from "../compression/schedule";
import { limitStubs } from "../disk/drop";
import { diskIsBehind } from "../disk/host";
import { spill } from "../disk/spill";
import { expireFields } from "../expiry/fields";
import { listSoonest } from "../expiry/wheel";
import { hashOf } from "../index/hash";
import { rootOf, USE_LIVE } from "../keyspace/databases";
import { freeDeadKeys } from "../keyspace/flush";
import { databaseOf, flagsOf, keyLength, keyOf, VOLATILE } from "../keyspace/item";
import { countChange, find, lastSlot, removeItem } from "../keyspace/keys";
import { SCRATCH_LIST, SCRATCH_LIST_SIZE } from "../layout/memory";
import { NOTE_EVICTED } from "../layout/note";
import { POLICY_VOLATILE_TTL } from "../layout/policy";
import { STAT_EVICTED } from "../layout/stats";
import { logicalOf, noteItem } from "../notify";
import { weightInIndexes } from "../search/follow";
import { sweepEvicted } from "../search/sweep";
import { state } from "../state";
import { count } from "../stats";
import { weightOfOwnTags } from "../tags/tag-set";
import { freeNodes } from "../value/nodes";
import { weightOfItem } from "../value/value";
import { array, bulk, integer } from "../wire/resp";
import { isJournaling } from "../unit/records";
import { canEvict, pickPool, pickVictimIn } from "./policy";
import { kindOf, ownPool, poolAt, SHARED_POOL } from "./pools";
import { followVictim, requeue } from "./queues";
import { closeGaps } from "./reclaim";
import { hasGarbage } from "./usage";

const LIST_MAX: u32 = SCRATCH_LIST_SIZE >> 2;
const GARBAGE_BLOCKS: i32 = 2048;
/** A step frees up to one index segment of keys. */
const DEAD_KEY_STEPS: u32 = 4;
/** Slabs that one round of eviction may free by compaction: 2 MiB. */
const COMPACTED_MAX: u32 = 64;

/** Whether rounds of eviction would free anything. It may be called without the shard's lock. */
export function canFree(): bool {
  return canEvict() || hasGarbage();
}

/**
 * `_victims bytes most database`: lists up to `most` keys whose eviction would free `bytes`, as a flat array of database
 * and key. `database` has a limit of its own, or is -1 for any. The keys are not removed, but requeued at the tail.
 * Replies 0 while garbage or expired fields can be freed, or strings compressed.
 *
 * A disk cache is for a group of one, so victims become cold without the log, and are not listed.
 */
export function victimsCommand(): void {
  if (!readInteger(firstArg)) return;
  const wanted = lastInteger();
  if (!readInteger(nextArg(firstArg))) return;
  const most = <u32>min<i64>(lastInteger(), LIST_MAX);
  if (!readInteger(nextArg(nextArg(firstArg)))) return;
  const logical = <i32>lastInteger();
  const areFieldsDue = expireFields();
  // Flushed keys are still in the queues and the wheel, where they would hide the live ones.
  let steps: u32 = 0;
  while (steps < DEAD_KEY_STEPS && freeDeadKeys()) steps++;
  // Earlier victims still count as used memory until their nodes are freed.
  freeNodes(GARBAGE_BLOCKS);
  if (areFieldsDue || steps != 0 || state().garbageNodes != 0 || compressInstead() != 0 || isFileBehind()) {
    integer(0);
    return;
  }
  const usesWheel = logical < 0 && kindOf(poolAt(SHARED_POOL)) == POLICY_VOLATILE_TTL;
  const listed = usesWheel ? listSoonest(SCRATCH_LIST, most) : listPicked(wanted, most, logical);
  let bytes: i64 = 0;
  let taken: u32 = 0;
  while (taken < listed && bytes < wanted) bytes += bytesFreedBy(itemAt(taken++));
  const spills = state().hasDisk ? spillListed(taken) : 0;
  if (spills != 0 && spills == taken) integer(0);
  else replyVictims(taken - spills);
  limitStubs(spills);
  closeGapsOf(spills);
}

function isFileBehind(): bool {
  return state().hasDisk && diskIsBehind();
}

/** Makes as many of the first `count` listed items cold as it can, and moves the others up. Returns how many. */
function spillListed(count: u32): u32 {
  let kept: u32 = 0;
  for (let i: u32 = 0; i < count; i++) if (!spill(itemAt(i))) store<u32>(SCRATCH_LIST + (kept++ << 2), <u32>itemAt(i));
  return count - kept;
}

function replyVictims(count: u32): void {
  let live: u32 = 0;
  for (let i: u32 = 0; i < count; i++) if (isLive(itemAt(i))) live++;
  array(2 * live);
  for (let i: u32 = 0; i < count; i++) {
    const item = itemAt(i);
    if (!isLive(item)) continue;
    integer(logicalOf(databaseOf(item)));
    bulk(keyOf(item), keyLength(item));
  }
}

/** A busy shard does no housekeeping. A journal refers to blocks, so none may move under it. */
function closeGapsOf(victims: u32): void {
  for (let slabs: u32 = 0; slabs < min(victims, COMPACTED_MAX) && !isJournaling() && closeGaps(); ) slabs++;
}

function bytesFreedBy(item: usize): u32 {
  return weightOfItem(item) + weightOfOwnTags(item) + weightInIndexes(item);
}

@inline
function itemAt(i: u32): usize {
  return load<u32>(SCRATCH_LIST + (i << 2));
}

/** False for items of a database whose flush may still be rolled back. */
@inline
function isLive(item: usize): bool {
  return rootOf(databaseOf(item)).use == USE_LIVE;
}

function listPicked(wanted: i64, most: u32, logical: i32): u32 {
  let bytes: i64 = 0;
  let listed: u32 = 0;
  while (listed < most && bytes < wanted) {
    const item = pickVictimIn(logical < 0 ? pickPool() : ownPool(logical), listed != 0);
    if (item == 0) break;
    store<u32>(SCRATCH_LIST + (listed++ << 2), <u32>item);
    bytes += bytesFreedBy(item);
  }
  for (let i: u32 = 0; i < listed; i++) requeue(itemAt(i));
  return listed;
}

/**
 * `_evict volatile key...`: evicts the keys, or with `volatile` 1 only those with an expiry. Replies with the count.
 */
export function evictCommand(): void {
  if (!readInteger(firstArg)) return;
  // The leader has compressed what it could, and this replica must fit the same keys.
  startCompression();
  const onlyVolatile = lastInteger() != 0;
  let gone: u32 = 0;
  let key = nextArg(firstArg);
  for (let i: u32 = 1; i < argc; i++) {
    const keyHash = hashOf(argData(key), argLength(key));
    const item = find(root, argData(key), argLength(key), keyHash);
    if (item != 0 && (!onlyVolatile || (flagsOf(item) & VOLATILE) != 0)) {
      if (state().isFollower && !isJournaling()) followVictim(item);
      noteItem(NOTE_EVICTED, item);
      removeItem(root, lastSlot(), keyHash, item, true);
      sweepEvicted();
      count(STAT_EVICTED);
      countChange();
      gone++;
    }
    key = nextArg(key);
  }
  closeGapsOf(gone);
  integer(gone);
}
