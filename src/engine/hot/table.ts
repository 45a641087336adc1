/**
 * The most accessed keys: a Space-Saving table (Metwally et al., 2005) with decaying counts. A new key replaces the one
 * with the lowest count and inherits that count, which is recorded as its error. So every key with more than
 * 1/HOT_SLOTS of all accesses is in the table, and count - error is a lower bound.
 *
 * Every HALVE_MS all counts are halved, and so is the time they stand for: count / time window is a rate over the last
 * twenty seconds or so.
 *
 *   hashes  u64 hash of each slot's key
 *   counts  f64 count of each slot, 0 if it is free
 *   slot    f64 error | f64 writes since insertion | u32 length of the key | u32 logical database
 *           the first KEY_MAX bytes of the key
 *
 * Hashes and counts, which every sample scans, are contiguous because the table is rarely in the CPU cache.
 */
import { argData, argLength, logicalDatabase } from "../command/context";
import { HOT, HOT_SLOTS, state } from "../state";

const HASHES: usize = HOT;
const COUNTS: usize = HASHES + HOT_SLOTS * 8;
const SLOTS: usize = COUNTS + HOT_SLOTS * 8;

const ERROR: usize = 0;
const WRITES: usize = 8;
const LENGTH: usize = 16;
const DATABASE: usize = 20;
const KEY: usize = 24;
/** Longer keys are truncated. */
const KEY_MAX: u32 = 128;
const SLOT_SIZE: usize = KEY + KEY_MAX;

const HALVE_MS: i64 = 10_000;
/** After this many halvings every count is 0. */
const HALVINGS_MAX: i64 = 64;
/** A count that decays below this frees its slot. */
const FORGET_BELOW: f64 = 0.25;

@inline
export function hotAt(i: u32): usize {
  return SLOTS + i * SLOT_SIZE;
}

@inline
function countOf(i: u32): f64 {
  return load<f64>(COUNTS + (i << 3));
}

@inline
function setCount(i: u32, count: f64): void {
  store<f64>(COUNTS + (i << 3), count);
}

/** Lower bound on a slot's accesses. */
@inline
export function minimumCountOf(i: u32): f64 {
  return countOf(i) - load<f64>(hotAt(i), ERROR);
}

@inline
export function writesOf(slot: usize): f64 {
  return load<f64>(slot, WRITES);
}

@inline
export function hotKey(slot: usize): usize {
  return slot + KEY;
}

@inline
export function hotKeyLength(slot: usize): u32 {
  return load<u32>(slot, LENGTH);
}

@inline
export function hotKeyBytes(slot: usize): u32 {
  return min(load<u32>(slot, LENGTH), KEY_MAX);
}

@inline
export function hotDatabase(slot: usize): u32 {
  return load<u32>(slot, DATABASE);
}

/** Counts one sample, worth `weight` accesses, for the argument `key`. */
export function countAccess(key: usize, keyHash: u64, weight: f64, writes: bool): void {
  const s = state();
  s.hotTotal += weight;
  const i = slotFor(key, keyHash);
  setCount(i, countOf(i) + weight);
  if (writes) store<f64>(hotAt(i), writesOf(hotAt(i)) + weight, WRITES);
}

/** Finds or assigns the key's slot, and returns its index. */
function slotFor(key: usize, keyHash: u64): u32 {
  let least: u32 = 0;
  for (let i: u32 = 0; i < HOT_SLOTS; i++) {
    if (load<u64>(HASHES + (i << 3)) == keyHash && countOf(i) != 0 && hotDatabase(hotAt(i)) == logicalDatabase) {
      return i;
    }
    if (countOf(i) < countOf(least)) least = i;
  }
  const slot = hotAt(least);
  const bytes = argLength(key);
  store<u64>(HASHES + (least << 3), keyHash);
  store<f64>(slot, countOf(least), ERROR);
  store<f64>(slot, 0, WRITES);
  store<u32>(slot, bytes, LENGTH);
  store<u32>(slot, logicalDatabase, DATABASE);
  memory.copy(slot + KEY, argData(key), min(bytes, KEY_MAX));
  return least;
}

/** Decays the counts for the time elapsed since the last decay. */
export function decay(now: i64): void {
  const s = state();
  // If the clock went back, keep the counts.
  if (now < s.hotHalved) s.hotHalved = now;
  let halvings = (now - s.hotHalved) / HALVE_MS;
  if (halvings == 0) return;
  s.hotHalved += halvings * HALVE_MS;
  halvings = min(halvings, HALVINGS_MAX);
  let factor: f64 = 1;
  for (; halvings != 0; halvings--) {
    factor /= 2;
    s.hotTimeWindow = (s.hotTimeWindow + <f64>HALVE_MS) / 2;
  }
  s.hotTotal *= factor;
  for (let i: u32 = 0; i < HOT_SLOTS; i++) decaySlot(i, factor);
}

function decaySlot(i: u32, factor: f64): void {
  const slot = hotAt(i);
  const count = countOf(i) * factor;
  setCount(i, count < FORGET_BELOW ? 0 : count);
  store<f64>(slot, load<f64>(slot, ERROR) * factor, ERROR);
  store<f64>(slot, writesOf(slot) * factor, WRITES);
}

/** The time that the counts cover, in milliseconds. */
export function hotTimeWindow(now: i64): f64 {
  return state().hotTimeWindow + <f64>(now - state().hotHalved);
}
