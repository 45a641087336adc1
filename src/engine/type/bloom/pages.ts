/**
 * The bits of a layer, in pages of PAGE_BYTES; its last may be shorter. A page without set bits has no record.
 * Otherwise the record has a u16 for the offset of each set bit while that is shorter, and then the bitmap. So a new
 * layer of any size takes no time or memory, and a write stores only a few bytes for each bit.
 */
import { moveBytes } from "../../base/bytes";
import { EMPTY_SPAN, Span, span, spanData, spanLength } from "../../base/span";
import { keepLoads } from "../../dict/prefetch";
import { SCRATCH_TEXT } from "../../layout/memory";
import { findRecord, foundRank } from "../../module/value";
import { insertRecord, removeRecords, replaceRecord, writableTail } from "../../tree/change";
import { findPlaces, placeOfRank } from "../../tree/cursor";
import { Tree } from "../../tree/header";
import { headAt, NO_PLACE, Place, placeIn, tailAt } from "../../tree/record";
import { bitOf, KEY_BYTES, Layer, PAGE_BYTES, recordKey } from "./filter";

const PAGE_BITS: u32 = PAGE_BYTES * 8;
const BITMAP: usize = SCRATCH_TEXT;
const OFFSETS: usize = SCRATCH_TEXT + 512;
/** A u64 each for BLOOM_HASHES_MAX bits: their place; their page's index and their offset in it. */
const PLACES: usize = SCRATCH_TEXT + 1024;
const POSITIONS: usize = SCRATCH_TEXT + 1536;

/** The rank of the record that `findPage` has found, or else the rank at which to insert it. */
let pageRank: u32 = 0;

/** The page's stored bytes; EMPTY_SPAN if it has none. */
@inline
function findPage(records: Tree, page: u32): Span {
  return pageAt(records, page, placeOfRank(records, page));
}

/** `findPage`, given the place whose rank is the page's number. Once no page is missing, that is its record. */
@inline
function pageAt(records: Tree, page: u32, place: Place): Span {
  pageRank = page;
  if (place == NO_PLACE || load<u64>(headAt(place)) != bswap<u64>(page)) {
    place = findRecord(records, recordKey(page));
    pageRank = foundRank;
  }
  return place == NO_PLACE ? EMPTY_SPAN : tailAt(place, KEY_BYTES);
}

/** The length of the bitmap of the page with this index in its layer. */
@inline
export function bitmapBytes(layerBytes: u32, index: u32): u32 {
  return min(layerBytes - index * PAGE_BYTES, PAGE_BYTES);
}

@inline
function isSet(stored: Span, length: u32, offset: u32): bool {
  if (spanLength(stored) != length) return hasOffset(stored, offset);
  return ((<u32>load<u8>(spanData(stored) + (offset >> 3)) >> (offset & 7)) & 1) != 0;
}

function hasOffset(stored: Span, offset: u32): bool {
  const wanted = i16x8.splat(<i16>offset);
  for (let i: u32 = 0; i < spanLength(stored); i += 16) {
    const matches = i16x8.bitmask(i16x8.eq(v128.load(spanData(stored) + i), wanted));
    if (matches != 0) return i + (<u32>ctz(matches) << 1) < spanLength(stored);
  }
  return false;
}

@inline
function setInBitmap(bitmap: usize, offset: u32): void {
  store<u8>(bitmap + (offset >> 3), <u32>load<u8>(bitmap + (offset >> 3)) | (<u32>1 << (offset & 7)));
}

function writeBitmap(to: usize, stored: Span, length: u32): void {
  if (spanLength(stored) == length) {
    moveBytes(to, spanData(stored), length);
    return;
  }
  memory.fill(to, 0, length);
  for (let i: u32 = 0; i < spanLength(stored); i += 2) setInBitmap(to, load<u16>(spanData(stored) + i));
}

@inline
export function testBit(records: Tree, layer: Layer, bit: u64): bool {
  const index = <u32>(bit / PAGE_BITS);
  const stored = findPage(records, layer.firstPage + index);
  return isSet(stored, bitmapBytes(layer.bytes, index), <u32>bit - index * PAGE_BITS);
}

/** `testBit` for all of an item's bits, so that their cache misses overlap. Returns a mask of the unset ones. */
export function unsetBits(records: Tree, layer: Layer, first: u64, second: u64, isFromRedis: bool): u64 {
  const end = layer.hashes << 3;
  for (let at: u32 = 0, sum = first; at < end; at += 8, sum += second) {
    const bit = bitOf(sum, layer.bytes, isFromRedis);
    const index = <u32>(bit / PAGE_BITS);
    store<u32>(at, index, POSITIONS);
    store<u32>(at, <u32>bit - index * PAGE_BITS, POSITIONS + 4);
    store<Place>(at, placeIn(records.root, min(layer.firstPage + index, records.count - 1)), PLACES);
  }
  findPlaces(PLACES, layer.hashes);
  let loaded: u32 = 0;
  for (let at: u32 = 0; at < end; at += 8) {
    const head = headAt(load<Place>(at, PLACES));
    loaded += load<u32>(head) + load<u8>(head + (load<u32>(at, POSITIONS + 4) >> 3), KEY_BYTES);
  }
  keepLoads(loaded);
  let unset: u64 = 0;
  for (let at: u32 = 0; at < end; at += 8) {
    const index = load<u32>(at, POSITIONS);
    const stored = pageAt(records, layer.firstPage + index, load<Place>(at, PLACES));
    unset |= <u64>!isSet(stored, bitmapBytes(layer.bytes, index), load<u32>(at, POSITIONS + 4)) << <u64>(at >> 3);
  }
  return unset;
}

/** Takes a layer's fields, because a change may move the layer. Returns false if out of memory. */
export function setBit(records: Tree, firstPage: u32, layerBytes: u32, bit: u64): bool {
  const index = <u32>(bit / PAGE_BITS);
  const offset = <u32>bit - index * PAGE_BITS;
  const length = bitmapBytes(layerBytes, index);
  const stored = findPage(records, firstPage + index);
  if (isSet(stored, length, offset)) return true;
  if (spanLength(stored) == length) {
    const bitmap = writableTail(records, pageRank, KEY_BYTES);
    if (bitmap != 0) setInBitmap(bitmap, offset);
    return bitmap != 0;
  }
  moveBytes(OFFSETS, spanData(stored), spanLength(stored));
  store<u16>(OFFSETS + spanLength(stored), offset);
  const offsets = span(OFFSETS, spanLength(stored) + 2);
  if (spanLength(offsets) < length) return storePage(records, firstPage + index, stored, offsets);
  writeBitmap(BITMAP, stored, length);
  setInBitmap(BITMAP, offset);
  return storePage(records, firstPage + index, stored, span(BITMAP, length));
}

/** `old` is the result of the last `findPage`. */
function storePage(records: Tree, page: u32, old: Span, bytes: Span): bool {
  if (spanLength(bytes) == 0) return old == EMPTY_SPAN || removeRecords(records, pageRank, 1);
  if (old == EMPTY_SPAN) return insertRecord(records, pageRank, recordKey(page), bytes);
  return replaceRecord(records, pageRank, recordKey(page), bytes);
}

/** Copies bytes of the layer's bitmap, from `offset` on. */
export function readBitmap(records: Tree, layer: Layer, offset: u32, to: Span): void {
  for (let done: u32 = 0; done < spanLength(to); ) {
    const index = (offset + done) / PAGE_BYTES;
    const skipped = offset + done - index * PAGE_BYTES;
    const length = bitmapBytes(layer.bytes, index);
    const bytes = min(length - skipped, spanLength(to) - done);
    writeBitmap(BITMAP, findPage(records, layer.firstPage + index), length);
    moveBytes(spanData(to) + done, BITMAP + skipped, bytes);
    done += bytes;
  }
}

/** Overwrites bytes of a layer's bitmap, from `offset` on. Returns false if out of memory. */
export function overwriteBitmap(records: Tree, firstPage: u32, layerBytes: u32, offset: u32, from: Span): bool {
  for (let done: u32 = 0; done < spanLength(from); ) {
    const index = (offset + done) / PAGE_BYTES;
    const skipped = offset + done - index * PAGE_BYTES;
    const length = bitmapBytes(layerBytes, index);
    const bytes = min(length - skipped, spanLength(from) - done);
    const old = findPage(records, firstPage + index);
    writeBitmap(BITMAP, old, length);
    moveBytes(BITMAP + skipped, spanData(from) + done, bytes);
    if (!storePage(records, firstPage + index, old, shortestForm(length))) return false;
    done += bytes;
  }
  return true;
}

/** Of the page in BITMAP. */
function shortestForm(length: u32): Span {
  let bits: u64 = 0;
  for (let i: u32 = 0; i < length; i += 8) bits += popcnt(load<u64>(BITMAP + i));
  if (bits * 2 >= length) return span(BITMAP, length);
  let to = OFFSETS;
  for (let i: u32 = 0; i < length; i += 8) {
    for (let word = load<u64>(BITMAP + i); word != 0; word &= word - 1, to += 2) store<u16>(to, i * 8 + <u32>ctz(word));
  }
  return span(OFFSETS, <u32>(to - OFFSETS));
}

/** Whether these are the stored bytes of a page whose bitmap has that length. */
export function isValidPage(stored: Span, length: u32): bool {
  if (spanLength(stored) == length) return true;
  if (spanLength(stored) == 0 || spanLength(stored) > length || (spanLength(stored) & 1) != 0) return false;
  for (let i: u32 = 0; i < spanLength(stored); i += 2) {
    if (<u32>load<u16>(spanData(stored) + i) >= length * 8) return false;
  }
  return true;
}
