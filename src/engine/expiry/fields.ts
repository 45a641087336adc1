/**
 * Frees the expired fields of hashes: some whenever a command opens the hash, the rest when its timer is due. Budgets
 * count entries looked at.
 */
import { firstOf, secondOf } from "../base/pair";
import { isFrozen, now } from "../command/context";
import { purgeDict } from "../dict/expiry";
import { Dict } from "../dict/header";
import { freeDict, pinDict } from "../dict/version";
import { reweigh } from "../eviction/queues";
import { hasFieldListeners, noteExpiredFields } from "../field-notes";
import { hashOf } from "../index/hash";
import { slotOf } from "../index/table";
import { isKeyHeld } from "../job/filter";
import { databaseRoot } from "../keyspace/databases";
import { keyLength, keyOf } from "../keyspace/item";
import { noteExpired, removeByAddress } from "../keyspace/keys";
import { shrinkItem } from "../keyspace/move";
import { NOTE_HEXPIRED } from "../layout/note";
import { STAT_EXPIRED_FIELDS } from "../layout/stats";
import { noteItem } from "../notify";
import { noteForIndexes } from "../search/follow";
import { keepOldItem } from "../snapshot/copy-on-write";
import { state } from "../state";
import { countMany } from "../stats";
import { dictChanged, dictOf, hasExpired, outsideBytes } from "../value/value";
import { fieldTimerTime, hasFieldTimer, itemOfTimer, startFieldTimer, stopFieldTimer } from "./field-timer";
import { fieldWheel, nextDue, TICK_MS } from "./wheel";

/** A command purges a packed hash, or a few leaves. */
const COMMAND_BUDGET: i32 = 128;
const STEP_BUDGET: i32 = 512;
/** The work of reaching a hash. */
const HASH_COST: i32 = 4;

/** For an item that `find` has returned. It stays in its place. */
@inline
export function purgeOnAccess(item: usize): void {
  if (hasFieldTimer(item) && !isFrozen && fieldTimerTime(item) <= now) purgeItem(item, now, COMMAND_BUDGET);
}

/** The hash must have a live field. Returns the budget left. */
function purgeItem(item: usize, time: i64, budget: i32): i32 {
  const dict = dictOf(item);
  const fieldsBefore = dict.count;
  const bytesBefore = outsideBytes(item);
  keepOldItem(item);
  noteForIndexes(item);
  stopFieldTimer(item);
  // The pinned version keeps the field names for the note. Without memory for the pin, the event has no fields.
  const before: Dict | null = hasFieldListeners() ? pinDict(dict) : null;
  budget = purgeDict(dict, time, budget);
  dictChanged(item);
  reweigh(item, bytesBefore, outsideBytes(item));
  countMany(STAT_EXPIRED_FIELDS, fieldsBefore - dict.count);
  if (dict.count != fieldsBefore) noteItem(NOTE_HEXPIRED, item);
  // There was no memory to copy shared nodes.
  else postpone(item, time);
  if (before != null) noteExpiredFields(item, before, fieldsBefore - dict.count, time);
  freeDict(before);
  return budget;
}

function postpone(item: usize, time: i64): void {
  stopFieldTimer(item);
  startFieldTimer(item, time + TICK_MS);
}

/** The time by which expired data is freed outside commands; 0 if none may be. */
export function reclaimTime(): i64 {
  const s = state();
  // With a log, use its time: a pending entry may still change a key that has expired by the local clock.
  return s.activeExpire == 0 ? 0 : s.replicated != 0 ? s.logMs : s.nowMs;
}

/** Works on the hashes whose timers are due. It may move their items. Returns true if it has spent the budget. */
export function expireFields(budget: i32 = STEP_BUDGET): bool {
  const time = reclaimTime();
  while (time != 0 && budget > 0) {
    const due = nextDue(fieldWheel(), time, budget);
    budget = <i32>secondOf(due);
    if (firstOf(due) == 0) break;
    state().hasFieldGaps = true;
    budget = expireHash(itemOfTimer(firstOf(due)), time, max(budget, 1)) - HASH_COST;
  }
  return budget <= 0;
}

function expireHash(item: usize, time: i64, budget: i32): i32 {
  const keyHash = hashOf(keyOf(item), keyLength(item));
  if (isKeyHeld(keyHash)) {
    // A long write takes effect as of its start, so it may yet keep these fields.
    postpone(item, time);
  } else if (hasExpired(item, time)) {
    noteExpired(item, time);
    removeByAddress(item);
  } else {
    budget = purgeItem(item, time, budget);
    shrinkItem(item, slotOf(databaseRoot(item), item, keyHash));
  }
  return budget;
}
