/**
 * A dict is the value of a hash or a set. It is stored in its item, or detached in a block of its own (version.ts).
 *
 *   packed   Dict | entries (packed.ts)
 *   trie     Trie, which refers to shared nodes (trie.ts)
 *
 * If elements expire, space for a timer follows (expiry/field-timer.ts).
 *
 * The form depends on a node's settings and on the dict's history, so no write may depend on it: replicas may differ.
 */
import { Span, spanData, spanLength } from "../base/span";
import { hashOf } from "../index/hash";

/** Values of `Dict.encoding`: Redis's names, for OBJECT ENCODING. */
export const INTSET: u8 = 0;
export const LISTPACK: u8 = 1;
export const LISTPACK_EX: u8 = 2;
export const HASHTABLE: u8 = 3;

/** Results of a change. Failures are negative, and leave the elements as they were. */
export const ADDED: i32 = 1;
export const REMOVED: i32 = 1;
export const EXISTED: i32 = 0;
export const ABSENT: i32 = 0;
export const NOT_ALLOCATED: i32 = -1;
/** A dict in an item needs a larger block. A draft never does. */
export const OVER_CAPACITY: i32 = -2;

@unmanaged
export class Dict {
  /** TYPE_HASH or TYPE_SET. */
  type: u8;
  encoding: u8;
  /** 0 for a trie. Otherwise the bytes available for entries, valid while the dict is open for writing. */
  capacity: u16;
  /** Elements, including expired ones. */
  count: u32;
  /** Packed: bytes of the entries. Trie: memory used by its nodes and texts. */
  bytes: u32;
  /** Elements that have an expiry. */
  expiring: u32;
}

@unmanaged
export class Trie extends Dict {
  root: usize;
  /** The length of the values that compression has not tried, and how much shorter it has made others (entry.ts). */
  untried: u32;
  saved: i32;
}

/** Most bytes of entries in a packed dict. With its header it fits an item's inline value and a slab block. */
export const PACKED_MAX: u32 = 16000;
export const TIMER_SIZE: u32 = 20;

@inline
export function isTrie(dict: Dict): bool {
  return dict.capacity == 0;
}

@inline
export function asTrie(dict: Dict): Trie {
  return changetype<Trie>(dict);
}

/** About what `bytes` would be without compression. */
@inline
export function expandedBytes(dict: Dict): u64 {
  return <u64>dict.bytes + <u64>(isTrie(dict) ? max(asTrie(dict).saved, 0) : 0);
}

/** Bytes that the dict takes in its item or block. */
@inline
export function dictSize(dict: Dict): u32 {
  return (isTrie(dict) ? <u32>offsetof<Trie>() : <u32>offsetof<Dict>() + dict.bytes) + timerSize(dict);
}

@inline
export function timerSize(dict: Dict): u32 {
  return dict.expiring == 0 ? 0 : TIMER_SIZE;
}

/** The hash by which a trie orders a name. It is the same on all shards and replicas. */
@inline
export function hashOfName(name: Span): u32 {
  return <u32>hashOf(spanData(name), spanLength(name));
}
