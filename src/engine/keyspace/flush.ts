/** Flushes a database in constant time, and frees its keys later, in steps (see databases.ts). */
import { journalDatabases, journalFlush } from "../unit/journal";
import { forgetDatabase } from "../curve/simulation";
import { slotAt, usedSlots } from "../index/bucket";
import { bucketAt, emptySegment, itemCount, SEGMENT_BUCKETS } from "../index/segment";
import { dropTable, entryOfPrefix, localDepth, nextPrefix, Root, segmentOf } from "../index/table";
import { STAT_LAZY_FREED } from "../layout/stats";
import { followDatabaseZero } from "../search/follow";
import { sweepIndexes } from "../search/sweep";
import { DATABASE_COUNT, DATABASE_MAP, state } from "../state";
import { countMany } from "../stats";
import { sweepTags } from "../tags/sweep";
import { physicalOf, rootOf, USE_FREE, USE_GARBAGE, USE_LIVE } from "./databases";
import { disposeItem } from "./dispose";

/** Empties a database; returns how many keys it had. */
export function flush(logical: u32): u32 {
  const old = physicalOf(logical);
  const root = rootOf(old);
  const keys = root.keys;
  journalDatabases();
  root.flushes++;
  forgetDatabase(old);
  if (keys == 0) return 0;
  let fresh = freeDatabase();
  while (fresh == DATABASE_COUNT) {
    freeGarbage();
    fresh = freeDatabase();
  }
  rootOf(fresh).use = USE_LIVE;
  rootOf(fresh).pool = root.pool;
  // In this order, `canFree` on another thread finds either the keys or their garbage.
  if (!journalFlush(old, fresh)) discardDatabase(root);
  store<u8>(DATABASE_MAP + logical, fresh);
  followDatabaseZero();
  return keys;
}

/** For a physical database that is no longer in the map. */
export function discardDatabase(root: Root): void {
  root.use = root.directory == 0 ? USE_FREE : USE_GARBAGE;
  if (root.use == USE_FREE) return;
  state().garbageDatabases++;
  state().garbageKeys += root.keys;
}

function freeDatabase(): u32 {
  for (let i: u32 = 0; i < DATABASE_COUNT; i++) if (rootOf(i).use == USE_FREE) return i;
  return DATABASE_COUNT;
}

/** One step of freeing the keys of flushed databases and invalidated tags, or dead rows. False if there are none. */
export function freeDeadKeys(): bool {
  return freeGarbage() || sweepTags() || sweepIndexes();
}

/** Frees at most one segment of a flushed database's index. */
function freeGarbage(): bool {
  const s = state();
  if (s.garbageDatabases == 0) return false;
  let root = rootOf(s.sweptDatabase);
  if (root.use != USE_GARBAGE) {
    while (rootOf(s.sweptDatabase).use != USE_GARBAGE) s.sweptDatabase = (s.sweptDatabase + 1) % DATABASE_COUNT;
    s.sweptPrefix = 0;
    s.sweptDone = 0;
    root = rootOf(s.sweptDatabase);
  }
  if (s.sweptDone == 0) {
    const entry = entryOfPrefix(root, s.sweptPrefix);
    freeSegment(root, segmentOf(entry));
    s.sweptPrefix = nextPrefix(s.sweptPrefix, localDepth(entry));
    if (s.sweptPrefix == 0) s.sweptDone = 1;
    return true;
  }
  dropTable(root);
  root.use = USE_FREE;
  // Reset, because this database may be reused and be the next one flushed.
  s.sweptDone = 0;
  s.garbageDatabases--;
  return true;
}

function freeSegment(root: Root, segment: usize): void {
  const keys = itemCount(segment);
  for (let i: u32 = 0; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segment, i);
    let bits = usedSlots(bucket);
    while (bits != 0) {
      disposeItem(root, load<u32>(slotAt(bucket, ctz<u32>(bits))));
      bits &= bits - 1;
    }
  }
  emptySegment(segment);
  root.keys -= keys;
  const s = state();
  s.garbageKeys -= min(keys, s.garbageKeys);
  countMany(STAT_LAZY_FREED, keys);
}
