/**
 * Draws keys from the workload's distribution. Each thread has a partition, the keys with key % threads == thread;
 * index i in it is key i * threads + thread. A thread may be restricted to its partition. Inserts always append to it.
 */
import { randomBelow, randomUnit } from "../base";
import { KEYS_HOTSPOT, KEYS_LATEST, KEYS_SEQUENTIAL, KEYS_ZIPF } from "../layout";
import { scramble } from "./scramble";
import { initZipf, zipfRank } from "./zipf";

let distribution: u32 = 0;
/** Total number of keys, excluding inserts. */
let keys: u64 = 1;
let threads: u64 = 1;
let thread: u64 = 0;
let owned: bool = false;
/** Number of keys in this thread's partition, including inserts. */
let partitionKeys: u64 = 1;
let hotKeys: f64 = 0;
let hotShare: f64 = 0;
/** Next index of the sequential distribution. */
export let cursor: u64 = 0;
/** Index of the first inserted key. */
export let insertedFrom: u64 = 0;

/** `a` is the Zipf exponent, or the hot share of the keys for a hot spot. `b` is the hot share of the operations. */
export function initKeys(kind: u32, count: f64, a: f64, b: f64, ownThread: u32, ofThreads: u32, own: bool): void {
  distribution = kind;
  keys = <u64>count;
  thread = ownThread;
  threads = ofThreads;
  owned = own || kind == KEYS_LATEST;
  partitionKeys = keys / threads + <u64>(keys % threads > thread);
  cursor = 0;
  insertedFrom = partitionKeys;
  if (kind == KEYS_ZIPF || kind == KEYS_LATEST) initZipf(a);
  hotKeys = a;
  hotShare = b;
}

export function drawKey(): u64 {
  // With more threads than keys the partition may be empty. The thread then draws from all keys.
  const own = partitionKeys != 0;
  if (distribution == KEYS_SEQUENTIAL) {
    const index = cursor++;
    if (cursor >= (own ? partitionKeys : keys)) cursor = 0;
    return own ? keyAt(index) : index;
  }
  if (owned && own) return keyAt(drawIndex(partitionKeys));
  return drawIndex(keys);
}

function drawIndex(n: u64): u64 {
  if (distribution == KEYS_ZIPF) return scramble(zipfRank(n), n);
  if (distribution == KEYS_LATEST) return n - 1 - zipfRank(n);
  if (distribution == KEYS_HOTSPOT) return drawHot(n);
  return randomBelow(n);
}

function drawHot(n: u64): u64 {
  let hot = <u64>Math.round(hotKeys * <f64>n);
  hot = hot == 0 ? 1 : hot;
  const rank = hot == n || randomUnit() < hotShare ? randomBelow(hot) : hot + randomBelow(n - hot);
  return scramble(rank, n);
}

export function isSequential(): bool {
  return distribution == KEYS_SEQUENTIAL;
}

export function setCursor(index: u64): void {
  cursor = index;
}

/** The next key to insert. */
export function newKey(): u64 {
  return keyAt(partitionKeys++);
}

export function recordInsert(index: u64): void {
  partitionKeys = max(partitionKeys, index + 1);
}

@inline
export function keyAt(index: u64): u64 {
  return index * threads + thread;
}

@inline
export function keyIndex(key: u64): u64 {
  return key / threads;
}

/** Number of keys in this thread's partition. */
export function partitionSize(): u64 {
  return partitionKeys;
}

/** Size of the key space, extended by this thread's inserts only. */
export function keyCount(): u64 {
  return partitionKeys == 0 ? keys : max(keys, keyAt(partitionKeys - 1) + 1);
}
