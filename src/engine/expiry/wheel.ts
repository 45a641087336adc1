/**
 * Timer wheels (Varghese and Lauck, 1987, scheme 7: hierarchical). One has the keys that expire. The other has the
 * hashes with expiring fields, whose timers (field-timer.ts) are laid out like items.
 *
 *   level 0   256 slots of 1 tick (64 ms)          16 s
 *   level 1   256 slots of 256 ticks               70 min
 *   level 2   256 slots of 2^16 ticks              12 days
 *   level 3   256 slots of 2^24 ticks              8.7 years; what is due later waits here again
 *
 * A slot is an intrusive list of items. Each item stores the address of the word that points to it (the list head or
 * its predecessor's `next`), so it can be unlinked without knowing its slot.
 *
 * The caller bounds the work per call. When time reaches a slot of a higher level, its list is detached and cascaded
 * item by item. Expired keys are returned one at a time. After a clock jump, all lists are redistributed.
 */
import { pair, Pair } from "../base/pair";
import { databaseRoot } from "../keyspace/databases";
import {
  ANNOUNCED, expiryOf, HEADER, setWheelNext, setWheelPrevious, wheelNext, wheelPrevious,
} from "../keyspace/item";
import { state, WHEEL_HEADER, WHEEL_LEVELS, WHEEL_SIZE, WHEEL_SLOTS, WHEELS } from "../state";

const TICK_SHIFT: i64 = 6;
export const TICK_MS: i64 = 1 << TICK_SHIFT;
const SLOT_BITS: i64 = 8;
const SLOT_MASK: i64 = 255;
const HORIZON: i64 = (1 << 32) - 1;
/** Beyond this many ticks (19 hours), redistributing all items is faster than stepping through the ticks. */
const JUMP: i64 = 1 << 20;
/** Consecutive polls (ten per second) that must find the time earlier than the wheel before the wheel is set back. */
const EARLY_POLLS: u32 = 50;
/** A log's time that is this many ticks behind the wheel is that of a replay. The wheel is set back at once. */
const REPLAY_TICKS: i64 = 4;

/** The list heads follow, at WHEEL_HEADER. */
@unmanaged
class Wheel {
  /** The first unprocessed tick. */
  tick: i64;
  count: u32;
  /** The list being cascaded, and a bit for each level still to cascade. */
  cascading: u32;
  levels: u32;
  /** Slots left to redistribute after a clock jump, and consecutive polls with the time earlier than the wheel. */
  stale: u32;
  early: u32;
}

@inline
export function keyWheel(): Wheel {
  return changetype<Wheel>(WHEELS);
}

@inline
export function fieldWheel(): Wheel {
  return changetype<Wheel>(WHEELS + WHEEL_SIZE);
}

@inline
function slot(wheel: Wheel, level: u32, index: u32): usize {
  return changetype<usize>(wheel) + WHEEL_HEADER + ((level * WHEEL_SLOTS + index) << 2);
}

/** Address of the item's `next` word, which its successor points back to. */
@inline
function nextWord(item: usize): usize {
  return item + HEADER + 12;
}

export function initWheels(now: i64): void {
  memory.fill(WHEELS, 0, 2 * WHEEL_SIZE);
  keyWheel().tick = now >> TICK_SHIFT;
  fieldWheel().tick = now >> TICK_SHIFT;
}

/** Schedules an item whose expiry is set and which is in no list. */
export function schedule(wheel: Wheel, item: usize): void {
  wheel.count++;
  setWheelPrevious(item, 0, 0);
  enter(wheel, item);
}

/** Only keys have a flag in their link. The timer of a hash's fields follows its key, so its address may be odd. */
@inline
function flagsIn(wheel: Wheel): u32 {
  return wheel == keyWheel() ? ANNOUNCED : 0;
}

function enter(wheel: Wheel, item: usize): void {
  const now = wheel.tick;
  let tick = expiryOf(item) >> TICK_SHIFT;
  if (tick < now) tick = now;
  let distance = tick - now;
  if (distance > HORIZON) {
    distance = HORIZON;
    tick = now + HORIZON;
  }
  let level: u32 = 0;
  while (distance > SLOT_MASK) {
    distance >>= SLOT_BITS;
    tick >>= SLOT_BITS;
    level++;
  }
  link(slot(wheel, level, <u32>(tick & SLOT_MASK)), item, flagsIn(wheel));
}

function link(head: usize, item: usize, flags: u32): void {
  const next = load<u32>(head);
  setWheelPrevious(item, head, flags);
  setWheelNext(item, next);
  if (next != 0) setWheelPrevious(next, nextWord(item), flags);
  store<u32>(head, item);
}

function unlink(wheel: Wheel, item: usize): void {
  const before = wheelPrevious(item, flagsIn(wheel));
  const next = wheelNext(item);
  store<u32>(before, next);
  if (next != 0) setWheelPrevious(next, before, flagsIn(wheel));
}

export function unschedule(wheel: Wheel, item: usize): void {
  wheel.count--;
  unlink(wheel, item);
}

/** Repairs the list after an item was copied to a new address. */
export function relink(wheel: Wheel, item: usize): void {
  store<u32>(wheelPrevious(item, flagsIn(wheel)), item);
  const next = wheelNext(item);
  if (next != 0) setWheelPrevious(next, nextWord(item), flagsIn(wheel));
}

/** Resets the wheel if the clock has jumped, for example after a correction. Call once per poll. */
export function followJump(wheel: Wheel, now: i64): void {
  const distance = (now >> TICK_SHIFT) - wheel.tick;
  wheel.early = distance < 0 ? wheel.early + 1 : 0;
  const isReplay = state().replicated != 0 && distance < -REPLAY_TICKS;
  if (distance <= JUMP && wheel.early < EARLY_POLLS && !isReplay) return;
  wheel.early = 0;
  // One tick early, so that overdue items are found at once.
  wheel.tick += distance - 1;
  wheel.levels = 0;
  wheel.stale = WHEEL_SLOTS * WHEEL_LEVELS;
}

/**
 * Advances the wheel towards `now`, in at most `budget` steps. Returns (an expired item, the remaining budget). The
 * caller removes the item and calls again. The item is 0 if none is due or the budget is spent.
 */
export function nextDue(wheel: Wheel, now: i64, budget: i32): Pair {
  const today = now >> TICK_SHIFT;
  while (true) {
    if (budget <= 0) break;
    if (wheel.cascading != 0) {
      const item = wheel.cascading;
      unlink(wheel, item);
      enter(wheel, item);
      budget--;
      continue;
    }
    if (wheel.stale != 0) {
      detach(wheel, slot(wheel, 0, --wheel.stale));
      budget--;
      continue;
    }
    if (wheel.levels != 0) {
      const level = 31 - clz<u32>(wheel.levels);
      wheel.levels &= ~(1 << level);
      detach(wheel, slot(wheel, level, <u32>((wheel.tick >> (SLOT_BITS * <i64>level)) & SLOT_MASK)));
      continue;
    }
    if (wheel.tick >= today) break;
    if (wheel.count == 0) {
      wheel.tick = today;
      break;
    }
    const due = load<u32>(slot(wheel, 0, <u32>(wheel.tick & SLOT_MASK)));
    if (due != 0) return pair(due, budget - 1);
    advance(wheel);
    budget--;
  }
  return pair(0, budget);
}

/** The time from which `nextDue` has an item to return or a list to cascade; Infinity if the wheel is empty. */
export function nextWork(wheel: Wheel): f64 {
  if (wheel.count == 0) return Infinity;
  if ((wheel.cascading | wheel.stale | wheel.levels) != 0) return 0;
  let first = i64.MAX_VALUE;
  for (let level: u32 = 0; level < WHEEL_LEVELS; level++) {
    const shift = SLOT_BITS * <i64>level;
    // A slot of level 0 is due at its end. A higher one cascades at its start, so the current one is a whole turn away.
    const from = (wheel.tick >> shift) + <i64>(level != 0);
    for (let at = from; at <= from + SLOT_MASK && at << shift < first; at++) {
      if (load<u32>(slot(wheel, level, <u32>(at & SLOT_MASK))) != 0) first = level == 0 ? at + 1 : at << shift;
    }
  }
  return <f64>(first << TICK_SHIFT);
}

/** Detaches the list at `head` for cascading. */
function detach(wheel: Wheel, head: usize): void {
  const first = load<u32>(head);
  if (first == 0) return;
  store<u32>(head, 0);
  wheel.cascading = first;
  setWheelPrevious(first, offsetof<Wheel>("cascading") + changetype<usize>(wheel), flagsIn(wheel));
}

function advance(wheel: Wheel): void {
  const tick = ++wheel.tick;
  let level: u32 = 1;
  let rest = tick;
  while (level < WHEEL_LEVELS && (rest & SLOT_MASK) == 0) {
    wheel.levels |= 1 << level;
    rest >>= SLOT_BITS;
    level++;
  }
}

/** The item due first, or one of the first: for `volatile-ttl`. 0 when nothing expires. */
export function soonest(): usize {
  const wheel = keyWheel();
  if (wheel.count == 0) return 0;
  if (wheel.cascading != 0) return nearest(wheel.cascading);
  for (let level: u32 = 0; level < WHEEL_LEVELS; level++) {
    const from = <u32>((wheel.tick >> (SLOT_BITS * <i64>level)) & SLOT_MASK);
    for (let i: u32 = 0; i < WHEEL_SLOTS; i++) {
      const first = load<u32>(slot(wheel, level, (from + i) & (WHEEL_SLOTS - 1)));
      if (first != 0) return nearest(first);
    }
  }
  return 0;
}

/** The earliest of the first few in a list. */
function nearest(first: usize): usize {
  let best = first;
  let item: usize = wheelNext(first);
  for (let i = 0; i < 16 && item != 0; i++) {
    if (expiryOf(item) < expiryOf(best)) best = item;
    item = wheelNext(item);
  }
  return best;
}

/** Writes the addresses of up to `most` items to `list`: those due first, roughly in order. Returns how many. */
export function listSoonest(list: usize, most: u32): u32 {
  const wheel = keyWheel();
  let listed = listFrom(wheel.cascading, list, 0, most);
  for (let level: u32 = 0; level < WHEEL_LEVELS; level++) {
    const from = <u32>((wheel.tick >> (SLOT_BITS * <i64>level)) & SLOT_MASK);
    for (let i: u32 = 0; i < WHEEL_SLOTS && listed < most; i++) {
      listed = listFrom(load<u32>(slot(wheel, level, (from + i) & (WHEEL_SLOTS - 1))), list, listed, most);
    }
  }
  return listed;
}

function listFrom(item: usize, list: usize, listed: u32, most: u32): u32 {
  for (; item != 0 && listed < most; item = wheelNext(item)) store<u32>(list + (listed++ << 2), <u32>item);
  return listed;
}

/** Any volatile item of a pool (eviction/pools.ts), searching from a random slot. */
export function anyVolatile(random: u32, pool: u32): usize {
  const wheel = keyWheel();
  const slots: u32 = WHEEL_SLOTS * WHEEL_LEVELS;
  for (let i: u32 = 0; i < slots; i++) {
    const item = firstInPool(load<u32>(slot(wheel, 0, (random + i) & (slots - 1))), pool);
    if (item != 0) return item;
  }
  return firstInPool(wheel.cascading, pool);
}

function firstInPool(item: usize, pool: u32): usize {
  while (item != 0 && databaseRoot(item).pool != pool) item = wheelNext(item);
  return item;
}
