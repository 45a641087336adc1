/**
 * Value sizes and contents. Contents are random, or come from the user's files. A verified value describes itself:
 *
 *   | key u32 | version u32 | bytes u32 | tag u32 | random bytes that follow from the tag, or those of the files |
 */
import { allocate, copyLoose, mix, random64 } from "./base";

const GOLDEN: u64 = 0x9e3779b97f4a7c15;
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

/** The contents of all files, one after the other; 0 for random values. */
let files: usize = 0;
let filesBytes: u32 = 0;
/** A u32 offset for each file, and one for the end of the last. */
let fileStarts: usize = 0;
let wholeFiles: u32 = 0;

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

/** Values are cut from the `bytes` bytes at `at`. With `count` above 0, they are whole files that start at `starts`. */
export function setValueFiles(at: usize, bytes: u32, starts: usize, count: u32): void {
  files = at;
  filesBytes = bytes;
  fileStarts = starts;
  wholeFiles = count;
}

/** Independent of the seed, so that one run can warm a cache for another. */
@inline
function hashOf(key: u32): u64 {
  return mix((<u64>key + 1) * GOLDEN);
}

export function drawValueSize(key: u32): u32 {
  return isSizeByKey || (listed == 0 && spread == 1) ? sizeOfKey(key) : sizeAt(<u32>(random64() >> 32));
}

/** The size of a key's value. If each write draws its size, this is one that it might draw. */
export function sizeOfKey(key: u32): u32 {
  if (wholeFiles == 0) return listed == 0 && spread == 1 ? least : sizeAt(<u32>(hashOf(key) >> 32));
  const file = fileOf(key);
  return load<u32>(file, 4) - load<u32>(file);
}

function sizeAt(word: u32): u32 {
  if (logSpread > 0) return <u32>(<f64>least * Math.exp(logSpread * <f64>word / 4294967296.0));
  if (listed == 0) return least + <u32>((<u64>word * spread) >> 32);
  let at = list;
  for (let i: u32 = 1; i < listed && word >= load<u32>(at); i++) at += 8;
  return load<u32>(at, 4);
}

/** The address of a key's entry in `fileStarts`. */
function fileOf(key: u32): usize {
  return fileStarts + (<usize>(((hashOf(key) >> 32) * wholeFiles) >> 32) << 2);
}

/** The address of a key's value of `bytes` bytes among the files. */
function cutOf(key: u32, bytes: u32): usize {
  const last = filesBytes - bytes;
  if (wholeFiles != 0) return files + min(load<u32>(fileOf(key)), last);
  // The size comes from the upper half of the hash, so the place takes the lower.
  return files + <usize>(((hashOf(key) & 0xffffffff) * (<u64>last + 1)) >> 32);
}

/** Writes a value that will not be verified. May write up to 15 extra bytes. */
export function writeFiller(to: usize, bytes: u32, key: u32): void {
  if (files != 0) copyLoose(to, cutOf(key, bytes), bytes);
  else writeRandom(to, key, 0, bytes);
}

/**
 * Writes a part of the random stream `stream`. `offset` is a multiple of 16. Each stream, and each pass over the pool,
 * has its own mask. So a compressor finds no repetition, in a value or between two, at nearly the speed of a copy.
 */
function writeRandom(to: usize, stream: u32, offset: u32, bytes: u32): void {
  const end = to + bytes;
  while (to < end) {
    const word = mix(((<u64>stream << 32) | (offset / POOL)) + GOLDEN);
    const mask = i64x2.splat(word * GOLDEN);
    const within = offset & (POOL - 1);
    let from = pool + (<u32>word & (POOL - 1)) + within;
    for (const stop = min(end, to + POOL - within); to < stop; to += 16, from += 16) {
      v128.store(to, v128.xor(v128.load(from), mask));
    }
    offset += POOL - within;
  }
}

export function writeVerified(to: usize, bytes: u32, key: u64, version: u32): void {
  const tag = tagOf(key, version, bytes);
  if (files != 0) writeFiller(to, bytes, <u32>key);
  else writeRandom(to, tag, 0, bytes);
  store<u32>(to, <u32>key);
  store<u32>(to, version, 4);
  store<u32>(to, bytes, 8);
  store<u32>(to, tag, 12);
}

export function tagOf(key: u64, version: u32, bytes: u32): u32 {
  return <u32>mix(runTag ^ (key << 32) ^ mix((<u64>version << 32) | <u64>bytes));
}

const PIECE: u32 = 4096;
const expected = memory.data(PIECE + 32);

/** Whether the `bytes` bytes at `at` are those from `offset` on in a value with that key, length and tag. */
export function matchesValue(at: usize, bytes: u32, offset: u32, key: u32, length: u32, tag: u32): bool {
  if (files != 0) {
    if (length > filesBytes || <u64>offset + bytes > length) return false;
    return memory.compare(at, cutOf(key, length) + offset, bytes) == 0;
  }
  while (bytes != 0) {
    const skipped = offset & 15;
    const run = min(bytes, PIECE - skipped);
    writeRandom(expected, tag, offset - skipped, skipped + run);
    if (memory.compare(at, expected + skipped, run) != 0) return false;
    at += run;
    offset += run;
    bytes -= run;
  }
  return true;
}
