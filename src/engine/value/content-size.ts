/**
 * A size of a value that all replicas agree on, whatever its encoding and history: the bytes of its live elements, and
 * ELEMENT_BYTES for each. Whether a logged write applies depends on it, so it changes only with a feature level.
 *
 * It never exceeds the value's memory in plain form. That is why it leaves out the field names of a stream, which may
 * be stored once. It leaves out scores too, so that no union is larger than its sources together.
 */
import { spanLength } from "../base/span";
import { advance, cursorEntry, END, seek } from "../dict/cursor";
import { entryExpiry, entryName, valueLength } from "../dict/entry";
import { Dict } from "../dict/header";
import { TYPE_STREAM, TYPE_ZSET, typeOf } from "../keyspace/item";
import { stringLength } from "../keyspace/string-bytes";
import { placeOfRank, stepPlace } from "../tree/cursor";
import { Tree, treeOf } from "../tree/header";
import { inlineAt, textAt } from "../tree/record";
import { nextString, openEntry, scratchReader } from "../type/stream/store/entries";
import { pendingTree, Stream, streamLength } from "../type/stream/store/stream";
import { isString } from "../type/string/value";
import { SCORE_BYTES } from "../type/zset/record";
import { dictOf, isDict, treesOf } from "./value";

const ELEMENT_BYTES: u32 = 2;

/** Walks the elements. Once their size is over `limit`, it stops with some result over that. */
export function contentSize(item: usize, time: i64, limit: u32): u32 {
  if (isString(item)) return stringLength(item);
  if (isDict(item)) return sizeOfDict(dictOf(item), time, limit);
  if (typeOf(item) == TYPE_STREAM) return sizeOfStream(treesOf(item), limit);
  return sizeOfRecords(treeOf(treesOf(item), 0), typeOf(item) == TYPE_ZSET ? SCORE_BYTES : 0, limit);
}

function sizeOfDict(dict: Dict, time: i64, limit: u32): u32 {
  let size: u32 = 0;
  for (let rank: u32 = 0, at = seek(dict, 0); at != END && size <= limit; at = advance(dict, at, ++rank)) {
    const entry = cursorEntry(at);
    if (entryExpiry(entry) > time) size += ELEMENT_BYTES + spanLength(entryName(entry)) + valueLength(entry);
  }
  return size;
}

function sizeOfRecords(tree: Tree, uncounted: u32, limit: u32): u32 {
  let size: u32 = 0;
  let place = placeOfRank(tree, 0);
  for (let rank: u32 = 0; rank < tree.count && size <= limit; place = stepPlace(tree, place, 1, ++rank)) {
    size += ELEMENT_BYTES + spanLength(inlineAt(place)) + spanLength(textAt(place)) - uncounted;
  }
  return size;
}

function sizeOfStream(s: Stream, limit: u32): u32 {
  const reader = scratchReader();
  let size = (streamLength(s) + pendingTree(s).count) * ELEMENT_BYTES;
  for (let rank: u32 = 0; rank < streamLength(s) && size <= limit; rank++) {
    openEntry(reader, s, rank);
    while (reader.taken < reader.strings) {
      nextString(reader, s);
      size += spanLength(nextString(reader, s));
    }
  }
  return size;
}
