/**
 * The timer wheel of keys that expire (Varghese and Lauck, 1987, scheme 7: hierarchical).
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
import { Pair, pair } from "../base/pair";
import { expiryOf, HEADER, setWheelNext, setWheelPrevious, wheelNext, wheelPrevious } from "../keyspace/item";
import { State, state, WHEEL, WHEEL_LEVELS, WHEEL_SLOTS } from "../state";

const TICK_SHIFT: i64 = 6;
const SLOT_BITS: i64 = 8;
const SLOT_MASK: i64 = 255;
const HORIZON: i64 = (1 << 32) - 1;
/** Beyond this many ticks (19 hours), redistributing all items is faster than stepping through the ticks. */
const JUMP: i64 = 1 << 20;
/**
 * Consecutive polls (ten per second) that must find the time earlier than the wheel before the wheel is set back. A log
 * being replayed catches up by itself.
 */
const EARLY_POLLS: u32 = 50;

@inline
function slot(level: u32, index: u32): usize {
  return WHEEL + ((level * WHEEL_SLOTS + index) << 2);
}

/** Address of the item's `next` word, which its successor points back to. */
@inline
function nextWord(item: usize): usize {
  return item + HEADER + 12;
}

export function initWheel(now: i64): void {
  const s = state();
  s.wheelTick = now >> TICK_SHIFT;
  s.wheelCount = 0;
  s.wheelCascading = 0;
  s.wheelLevels = 0;
  s.wheelStale = 0;
  s.wheelEarly = 0;
  memory.fill(WHEEL, 0, WHEEL_SLOTS * WHEEL_LEVELS * 4);
}

/** Schedules an item whose expiry is set and which is in no list. */
export function schedule(item: usize): void {
  const s = state();
  s.wheelCount++;
  enter(s, item);
}

function enter(s: State, item: usize): void {
  const now = s.wheelTick;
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
  link(slot(level, <u32>(tick & SLOT_MASK)), item);
}

function link(head: usize, item: usize): void {
  const next = load<u32>(head);
  setWheelPrevious(item, head);
  setWheelNext(item, next);
  if (next != 0) setWheelPrevious(next, nextWord(item));
  store<u32>(head, item);
}

function unlink(item: usize): void {
  const before = wheelPrevious(item);
  const next = wheelNext(item);
  store<u32>(before, next);
  if (next != 0) setWheelPrevious(next, before);
}

export function unschedule(item: usize): void {
  state().wheelCount--;
  unlink(item);
}

/** Repairs the list after an item was copied to a new address. */
export function relink(item: usize): void {
  store<u32>(wheelPrevious(item), item);
  const next = wheelNext(item);
  if (next != 0) setWheelPrevious(next, nextWord(item));
}

/** Resets the wheel if the clock has jumped, for example after a correction. Call once per poll. */
export function followJump(now: i64): void {
  const s = state();
  const distance = (now >> TICK_SHIFT) - s.wheelTick;
  s.wheelEarly = distance < 0 ? s.wheelEarly + 1 : 0;
  if (distance <= JUMP && s.wheelEarly < EARLY_POLLS) return;
  s.wheelEarly = 0;
  // One tick early, so that overdue items are found at once.
  s.wheelTick += distance - 1;
  s.wheelLevels = 0;
  s.wheelStale = WHEEL_SLOTS * WHEEL_LEVELS;
}

/**
 * Advances the wheel towards `now`, in at most `budget` steps. Returns (an expired item, the remaining budget). The
 * caller removes the item and calls again. The item is 0 if none is due or the budget is spent.
 */
export function nextDue(now: i64, budget: i32): Pair {
  const s = state();
  const today = now >> TICK_SHIFT;
  while (true) {
    if (budget <= 0) break;
    if (s.wheelCascading != 0) {
      const item = s.wheelCascading;
      unlink(item);
      enter(s, item);
      budget--;
      continue;
    }
    if (s.wheelStale != 0) {
      detach(s, WHEEL + (--s.wheelStale << 2));
      budget--;
      continue;
    }
    if (s.wheelLevels != 0) {
      const level = 31 - clz<u32>(s.wheelLevels);
      s.wheelLevels &= ~(1 << level);
      detach(s, slot(level, <u32>((s.wheelTick >> (SLOT_BITS * <i64>level)) & SLOT_MASK)));
      continue;
    }
    if (s.wheelTick >= today) break;
    if (s.wheelCount == 0) {
      s.wheelTick = today;
      break;
    }
    const due = load<u32>(slot(0, <u32>(s.wheelTick & SLOT_MASK)));
    if (due != 0) return pair(due, budget - 1);
    advance(s);
    budget--;
  }
  return pair(0, budget);
}

/** Detaches the list at `head` for cascading. */
function detach(s: State, head: usize): void {
  const first = load<u32>(head);
  if (first == 0) return;
  store<u32>(head, 0);
  s.wheelCascading = first;
  setWheelPrevious(first, offsetof<State>("wheelCascading") + changetype<usize>(s));
}

function advance(s: State): void {
  const tick = ++s.wheelTick;
  let level: u32 = 1;
  let rest = tick;
  while (level < WHEEL_LEVELS && (rest & SLOT_MASK) == 0) {
    s.wheelLevels |= 1 << level;
    rest >>= SLOT_BITS;
    level++;
  }
}

/** The item due first, or one of the first: for `volatile-ttl`. 0 when nothing expires. */
export function soonest(): usize {
  const s = state();
  if (s.wheelCount == 0) return 0;
  if (s.wheelCascading != 0) return nearest(s.wheelCascading);
  for (let level: u32 = 0; level < WHEEL_LEVELS; level++) {
    const from = <u32>((s.wheelTick >> (SLOT_BITS * <i64>level)) & SLOT_MASK);
    for (let i: u32 = 0; i < WHEEL_SLOTS; i++) {
      const first = load<u32>(slot(level, (from + i) & (WHEEL_SLOTS - 1)));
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
  const s = state();
  let listed = listFrom(s.wheelCascading, list, 0, most);
  for (let level: u32 = 0; level < WHEEL_LEVELS; level++) {
    const from = <u32>((s.wheelTick >> (SLOT_BITS * <i64>level)) & SLOT_MASK);
    for (let i: u32 = 0; i < WHEEL_SLOTS && listed < most; i++) {
      listed = listFrom(load<u32>(slot(level, (from + i) & (WHEEL_SLOTS - 1))), list, listed, most);
    }
  }
  return listed;
}

function listFrom(item: usize, list: usize, listed: u32, most: u32): u32 {
  for (; item != 0 && listed < most; item = wheelNext(item)) store<u32>(list + (listed++ << 2), <u32>item);
  return listed;
}

/** Any volatile item, searching from a random slot. */
export function anyVolatile(random: u32): usize {
  const slots: u32 = WHEEL_SLOTS * WHEEL_LEVELS;
  for (let i: u32 = 0; i < slots; i++) {
    const first = load<u32>(WHEEL + (((random + i) & (slots - 1)) << 2));
    if (first != 0) return first;
  }
  return state().wheelCascading;
}
