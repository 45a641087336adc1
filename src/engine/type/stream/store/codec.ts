/**
 * Writes and reads the heads of a stream's records: sequences of numbers whose bytes sort as the numbers do. A number
 * of n bytes is big-endian, begins with n - 1 one bits, and has 7n bits of value; one of 9 bytes has 64.
 */
import { equalBytes } from "../../../base/bytes";
import { firstOf, pair, Pair, secondOf } from "../../../base/pair";
import { EMPTY_SPAN, span, Span, spanLength } from "../../../base/span";
import { SCRATCH_DRAFT } from "../../../layout/memory";
import { insertRecord, removeRecords } from "../../../tree/change";
import { placeOfRank } from "../../../tree/cursor";
import { Tree } from "../../../tree/header";
import { headAt, NO_PLACE } from "../../../tree/record";
import { AFTER_PREFIX, AT_KEY, foundPlace, searchTree } from "../../../tree/search";
import { Id, makeId, msOf, seqOf } from "./id";
import { metaOf, Stream } from "./stream";

/** Bytes for the head being written. */
export const KEY_AREA_SIZE: u32 = 96;

let keyArea: usize = SCRATCH_DRAFT;
let keyEnd: usize = 0;
/** The next byte to read. */
export let decodeAt: usize = 0;

/** For a thread that reads pinned streams without owning the shard's scratch space. */
export function setKeyArea(area: usize): void {
  keyArea = area;
}

/** Returns the end. It may overwrite 6 bytes beyond. */
export function encodeNumber(to: usize, n: u64): usize {
  if (n < 0x80) {
    store<u8>(to, <u8>n);
    return to + 1;
  }
  const bytes = (70 - <u32>clz(n)) / 7;
  if (bytes > 8) {
    store<u8>(to, 0xff);
    store<u64>(to, bswap<u64>(n), 1);
    return to + 9;
  }
  store<u64>(to, bswap<u64>((n << <u64>(64 - 8 * bytes)) | (u64.MAX_VALUE << <u64>(65 - bytes))));
  return to + bytes;
}

@inline
export function decodeFrom(at: usize): void {
  decodeAt = at;
}

@inline
export function decodeNumber(): u64 {
  const first: u32 = load<u8>(decodeAt++);
  return first < 0x80 ? <u64>first : decodeLongNumber(decodeAt - 1, first);
}

function decodeLongNumber(at: usize, first: u32): u64 {
  const bytes = clz(~(first << 24)) + 1;
  decodeAt = at + bytes;
  if (bytes == 9) return bswap<u64>(load<u64>(at, 1));
  return (bswap<u64>(load<u64>(at)) << <u64>bytes) >> <u64>(64 - 7 * bytes);
}

@inline
export function newKey(): void {
  keyEnd = keyArea;
}

export function keyNumber(n: u64): void {
  keyEnd = encodeNumber(keyEnd, n);
}

/** A new key that begins with a group's number. */
export function groupKey(group: u64): void {
  keyEnd = encodeNumber(keyArea, group);
}

/** The base that makes `first` and later values short. */
export function baseFor(first: u64): u64 {
  return first - <u64>(first != 0);
}

/** Appends the distance above `base`, or else 0 and the whole value. */
export function keyRelative(n: u64, base: u64): void {
  if (n <= base) keyNumber(0);
  keyNumber(n <= base ? n : n - base);
}

export function decodeRelative(base: u64): u64 {
  const distance = decodeNumber();
  return distance == 0 ? decodeNumber() : base + distance;
}

export function keyId(s: Stream, id: Id): void {
  keyRelative(msOf(id), metaOf(s).idBase);
  keyNumber(seqOf(id));
}

export function decodeId(s: Stream): Id {
  const ms = decodeRelative(metaOf(s).idBase);
  return makeId(ms, decodeNumber());
}

/** Starts reading a record after its first `skipped` numbers. */
export function decodeRecordAt(tree: Tree, rank: u32, skipped: u32): void {
  decodeAt = headAt(placeOfRank(tree, rank));
  for (; skipped != 0; skipped--) decodeNumber();
}

@inline
export function builtKey(): Span {
  return span(keyArea, <u32>(keyEnd - keyArea));
}

/** The rank of the first record that begins with the key, or of the one after the last. */
export function rankOfKey(tree: Tree, isAfter: bool = false): u32 {
  return searchTree(tree, builtKey(), EMPTY_SPAN, isAfter ? AFTER_PREFIX : AT_KEY);
}

/** Whether the record that `rankOfKey` has found begins with the key. If so, reading continues after that. */
export function wasKeyFound(): bool {
  if (foundPlace == NO_PLACE) return false;
  const length = spanLength(builtKey());
  decodeAt = headAt(foundPlace) + length;
  return equalBytes(decodeAt - length, keyArea, length);
}

/** The first rank and the number of the records that begin with the key. */
export function rangeOfKey(tree: Tree): Pair {
  const first = rankOfKey(tree);
  return pair(first, rankOfKey(tree, true) - first);
}

export function insertKey(tree: Tree, tail: Span = EMPTY_SPAN): void {
  insertRecord(tree, rankOfKey(tree), builtKey(), tail);
}

export function appendKey(tree: Tree, tail: Span = EMPTY_SPAN): void {
  insertRecord(tree, tree.count, builtKey(), tail);
}

export function removeKeyRecord(tree: Tree): void {
  const rank = rankOfKey(tree);
  if (wasKeyFound()) removeRecords(tree, rank, 1);
}

export function removeKeyRange(tree: Tree): void {
  const range = rangeOfKey(tree);
  removeRecords(tree, firstOf(range), secondOf(range));
}
