/**
 * Value sizes and contents. Contents are copied from a pool of random bytes. A verified value describes itself:
 *
 *   | key u32 | version u32 | bytes u32 | tag u32 | pool bytes, from an offset derived from the tag |
 */
import { allocate, copyLoose, mix, random64 } from "./base";
import { VALUE_HEADER_SIZE } from "./layout";

/** A power of two. */
const POOL: u32 = 65536;
let pool: usize = 0;
/** The run's seed. It goes into every tag, so values written with another seed fail verification. */
let runTag: u64 = 0;

let least: u32 = 0;
let spread: u64 = 1;
/** Above 0 for log-uniform sizes: the logarithm of the range's end over its start. */
let logSpread: f64 = 0;
let isSizeByKey: bool = false;
/** Weighted sizes: pairs of cumulative threshold and size in bytes. */
let list: usize = 0;
let listed: u32 = 0;

export function initValues(tag: u64, sizeByKey: bool): void {
  isSizeByKey = sizeByKey;
  runTag = tag;
  pool = allocate(POOL * 2);
  for (let i: u32 = 0; i < POOL; i += 8) store<u64>(pool + i, random64());
  memory.copy(pool + POOL, pool, POOL);
}

export function setValueRange(from: u32, to: u32): void {
  least = from;
  spread = <u64>(to - from) + 1;
  listed = 0;
}

export function setValueLogRange(from: u32, to: u32): void {
  setValueRange(from, to);
  logSpread = Math.log((<f64>to + 1) / <f64>from);
}

/** Returns the address where the host must store `entries` pairs of u32 (see `list`). */
export function setValueList(entries: u32): usize {
  list = allocate(entries * 8);
  listed = entries;
  return list;
}

export function drawValueSize(key: u32): u32 {
  if (listed == 0 && spread == 1) return least;
  // A key's size does not depend on the seed, so that one run can warm a cache for another.
  const word = <u32>((isSizeByKey ? mix((<u64>key + 1) * 0x9e3779b97f4a7c15) : random64()) >> 32);
  if (logSpread > 0) return <u32>(<f64>least * Math.exp(logSpread * <f64>word / 4294967296.0));
  if (listed == 0) return least + <u32>((<u64>word * spread) >> 32);
  let at = list;
  for (let i: u32 = 1; i < listed && word >= load<u32>(at); i++) at += 8;
  return load<u32>(at, 4);
}

/** Writes a value that will not be verified. */
export function writeFiller(to: usize, bytes: u32, key: u64, version: u32): void {
  copyPool(to, <u32>(key * 40503 + version * 7919) & (POOL - 1), bytes);
}

function copyPool(to: usize, from: u32, bytes: u32): void {
  while (bytes > POOL) {
    memory.copy(to, pool + from, POOL);
    to += POOL;
    bytes -= POOL;
  }
  copyLoose(to, pool + from, bytes);
}

export function writeVerified(to: usize, bytes: u32, key: u64, version: u32): void {
  const tag = tagOf(key, version, bytes);
  store<u32>(to, <u32>key);
  store<u32>(to, version, 4);
  store<u32>(to, bytes, 8);
  store<u32>(to, tag, 12);
  copyPool(to + VALUE_HEADER_SIZE, tag & (POOL - 1), bytes - VALUE_HEADER_SIZE);
}

export function tagOf(key: u64, version: u32, bytes: u32): u32 {
  return <u32>mix(runTag ^ (key << 32) ^ mix((<u64>version << 32) | <u64>bytes));
}

/** Whether the `bytes` bytes at `at` match a value with that tag, from `offset` within the value on. */
export function matchesPool(at: usize, bytes: u32, offset: u32, tag: u32): bool {
  let from = (tag + offset - VALUE_HEADER_SIZE) & (POOL - 1);
  while (bytes != 0) {
    const run = min(bytes, POOL);
    if (memory.compare(at, pool + from, run) != 0) return false;
    at += run;
    bytes -= run;
    from = (from + run) & (POOL - 1);
  }
  return true;
}
