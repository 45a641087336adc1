/**
 * The digest by which replicas compare their data: the sum of a hash of each key with its value and metadata. It is
 * independent of key order and shard count. It detects accidents, not tampering.
 */
import { TYPE_LIST, TYPE_MODULE, TYPE_STREAM } from "../../keyspace/item";
const FACTOR: u64 = 0x9e3779b97f4a7c15;

@inline
export function mixWord(hash: u64, word: u64): u64 {
  const mixed = (hash ^ word) * FACTOR;
  return mixed ^ (mixed >> 32);
}

/** May be called chunk by chunk. Every chunk but the last must be a multiple of 8 bytes. */
export function mixBytes(hash: u64, at: usize, length: u32): u64 {
  const end = at + (length & ~7);
  for (; at < end; at += 8) hash = mixWord(hash, load<u64>(at));
  const left = <u64>(length & 7);
  return left == 0 ? hash : mixWord(hash, load<u64>(at) & ((<u64>1 << (left << 3)) - 1));
}

/** Starts the hash of an element; its name and value follow. */
@inline
export function beginElementHash(nameBytes: u32, valueBytes: u32, expiry: i64): u64 {
  return mixWord(mixWord(nameBytes, <u64>valueBytes << 32), expiry);
}

/** Adds an element's hash to that of its value. Order matters unless it is arbitrary or follows from the elements. */
@inline
export function addElementHash(type: u32, sum: u64, hash: u64): u64 {
  return type == TYPE_LIST || type == TYPE_STREAM || type == TYPE_MODULE ? mixWord(sum, hash) : sum + hash;
}

/** Finalises a hash before it is added to the sum. */
@inline
export function endHash(hash: u64): u64 {
  return mixWord(hash, hash >> 29);
}
