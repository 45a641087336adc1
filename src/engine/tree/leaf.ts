/**
 * A leaf of a tree has consecutive records.
 *
 *   Node | u16 capacity | u16 offset of each record, and of their end | free | records, in order | free
 *
 * A record whose offset has HAS_TEXT ends with the address of a text (dict/text.ts) that has its remaining bytes.
 */
import { moveBytes } from "../base/bytes";
import { dropText, shareText } from "../dict/text";
import { sizeOf } from "../memory/heap";
import { allocateNode, leafSizeFor, NODE_TREE_LEAF, nodeAt } from "../memory/node";

export const TREE_LEAF_MAX: u32 = 2048;
export const RECORDS_MAX: u32 = 255;
/** Bytes that a record takes beside its own. */
export const RECORD_OVERHEAD: u32 = 2;
const CAPACITY: u32 = 16;
const OFFSETS: u32 = 18;
export const EMPTY_LEAF_BYTES: u32 = OFFSETS + RECORD_OVERHEAD;
const HAS_TEXT: u32 = 0x8000;

@inline
export function recordsIn(leaf: usize): u32 {
  return nodeAt(leaf).count;
}

@inline
export function capacityOf(leaf: usize): u32 {
  return load<u16>(leaf, CAPACITY);
}

@inline
function offsetField(leaf: usize, i: u32): usize {
  return leaf + OFFSETS + (i << 1);
}

@inline
export function recordOffset(leaf: usize, i: u32): u32 {
  return <u32>load<u16>(offsetField(leaf, i)) & ~HAS_TEXT;
}

/** Bytes that the records `first` to `end` take, with their overhead. */
@inline
export function bytesOfRecords(leaf: usize, first: u32, end: u32): u32 {
  return recordOffset(leaf, end) - recordOffset(leaf, first) + (end - first) * RECORD_OVERHEAD;
}

@inline
export function usedInLeaf(leaf: usize): u32 {
  return EMPTY_LEAF_BYTES + bytesOfRecords(leaf, 0, recordsIn(leaf));
}

@inline
export function hasText(leaf: usize, i: u32): bool {
  return (<u32>load<u16>(offsetField(leaf, i)) & HAS_TEXT) != 0;
}

/** Where a record that has a text keeps its address. */
@inline
export function textFieldOf(leaf: usize, i: u32): usize {
  return leaf + recordOffset(leaf, i + 1) - 4;
}

/** An empty leaf of at least that size, or 0. */
export function newTreeLeaf(bytes: u32): usize {
  const capacity = leafSizeFor(bytes);
  assert(capacity <= TREE_LEAF_MAX);
  const leaf = allocateNode(capacity, NODE_TREE_LEAF, 1);
  if (leaf == 0) return 0;
  nodeAt(leaf).size = capacity;
  store<u16>(leaf, capacity, CAPACITY);
  store<u16>(leaf, capacity, OFFSETS);
  return leaf;
}

/** Copies `offsets` offsets and adds `distance` to each. `to` and `from` are equal or do not overlap. */
function shiftOffsets(to: usize, from: usize, offsets: u32, distance: i32): void {
  const distances = i16x8.splat(<i16>distance);
  const bytes = offsets << 1;
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) v128.store(to + i, i16x8.add(v128.load(from + i), distances));
  for (; i < bytes; i += 2) store<u16>(to + i, <i32>load<u16>(from + i) + distance);
}

/** Moves the records `first` to `end`. The offset of `end` changes too. */
function moveRecords(leaf: usize, first: u32, end: u32, distance: i32): void {
  const start = recordOffset(leaf, first);
  if (first != end) moveBytes(leaf + start + distance, leaf + start, recordOffset(leaf, end) - start);
  shiftOffsets(offsetField(leaf, first), offsetField(leaf, first), end - first + 1, distance);
}

/** Free bytes before the records once there is one more offset. Negative if that does not fit. */
@inline
function spaceBelow(leaf: usize): i32 {
  return <i32>(recordOffset(leaf, 0) - EMPTY_LEAF_BYTES - (recordsIn(leaf) + 1) * RECORD_OVERHEAD);
}

/** Adds a last or first record without a text, for the caller to fill. Returns its address; 0 if it has no room there. */
@inline
export function extendLeaf(leaf: usize, isBack: bool, size: u32): usize {
  const records = recordsIn(leaf);
  if (records == RECORDS_MAX || spaceBelow(leaf) < <i32>(isBack ? 0 : size)) return 0;
  const start = isBack ? recordOffset(leaf, records) : recordOffset(leaf, 0) - size;
  if (isBack) {
    if (start + size > capacityOf(leaf)) return 0;
    store<u16>(offsetField(leaf, records + 1), start + size);
  } else {
    moveBytes(offsetField(leaf, 1), offsetField(leaf, 0), (records + 1) << 1);
    store<u16>(offsetField(leaf, 0), start);
  }
  nodeAt(leaf).count++;
  return leaf + start;
}

/** Removes the last or first record, which must have no text. */
@inline
export function shortenLeaf(leaf: usize, isBack: bool): void {
  if (!isBack) moveBytes(offsetField(leaf, 0), offsetField(leaf, 1), recordsIn(leaf) << 1);
  nodeAt(leaf).count--;
}

/** Inserts `size` bytes from `record` at position `i`, moving the shorter side if it can. The leaf must have space. */
export function putRecord(leaf: usize, i: u32, record: usize, size: u32, withText: bool): void {
  const records = recordsIn(leaf);
  let below = spaceBelow(leaf);
  let above = <i32>(capacityOf(leaf) - recordOffset(leaf, records));
  const space = below + above;
  assert(space >= <i32>size && records < RECORDS_MAX);
  const room = i == 0 ? below : i == records ? above : max(below, above);
  if (below < 0 || room < <i32>size) {
    // Expect more records at this place. Appended ones need space on both sides.
    const wanted = i * 2 <= records ? space : <i32>((space - size) * RECORD_OVERHEAD / (size + RECORD_OVERHEAD));
    moveRecords(leaf, 0, records, wanted - below);
    below = wanted;
    above = space - wanted;
  }
  moveBytes(offsetField(leaf, i + 1), offsetField(leaf, i), (records + 1 - i) << 1);
  if (above < <i32>size || (below >= <i32>size && i * 2 <= records)) moveRecords(leaf, 0, i, -<i32>size);
  else moveRecords(leaf, i + 1, records + 1, size);
  const start = recordOffset(leaf, i);
  store<u16>(offsetField(leaf, i), withText ? start | HAS_TEXT : start);
  moveBytes(leaf + start, record, size);
  nodeAt(leaf).count++;
  if (withText) shareRecordTexts(leaf, i, i + 1);
}

/** Removes the records `first` to `end`. */
export function cutRecords(leaf: usize, first: u32, end: u32): void {
  const records = recordsIn(leaf);
  if (nodeAt(leaf).hasTexts) dropRecordTexts(leaf, first, end);
  const size = <i32>(recordOffset(leaf, end) - recordOffset(leaf, first));
  if (first < records - end) moveRecords(leaf, 0, first, size);
  else moveRecords(leaf, end, records, -size);
  moveBytes(offsetField(leaf, first), offsetField(leaf, end), (records + 1 - end) << 1);
  nodeAt(leaf).count -= <u8>(end - first);
}

/** Puts the records `first` to `end` of another leaf before those of a new leaf, which only this function has filled. */
export function prependRecords(leaf: usize, from: usize, first: u32, end: u32): void {
  const start = recordOffset(from, first);
  const size = recordOffset(from, end) - start;
  const to = recordOffset(leaf, 0) - size;
  moveBytes(offsetField(leaf, end - first), offsetField(leaf, 0), (recordsIn(leaf) + 1) << 1);
  shiftOffsets(offsetField(leaf, 0), offsetField(from, first), end - first, to - start);
  moveBytes(leaf + to, from + start, size);
  nodeAt(leaf).count += <u8>(end - first);
  if (nodeAt(from).hasTexts) shareRecordTexts(leaf, 0, end - first);
}

function shareRecordTexts(leaf: usize, first: u32, end: u32): void {
  for (let i = first; i < end; i++) {
    if (!hasText(leaf, i)) continue;
    const stored: usize = load<u32>(textFieldOf(leaf, i));
    shareText(stored, leaf);
    nodeAt(leaf).hasTexts = true;
    nodeAt(leaf).size += sizeOf(stored);
  }
}

export function dropRecordTexts(leaf: usize, first: u32, end: u32): void {
  for (let i = first; i < end; i++) {
    if (!hasText(leaf, i)) continue;
    const stored: usize = load<u32>(textFieldOf(leaf, i));
    nodeAt(leaf).size -= sizeOf(stored);
    dropText(stored, leaf);
  }
}
