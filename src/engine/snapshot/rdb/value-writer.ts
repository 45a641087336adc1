/**
 * Encodes a pinned value in steps, and computes its digest. It only reads the value, so any thread may run it. A survey
 * comes first, because the RDB type and the count precede the elements.
 *
 *   RDB_LIST, RDB_SET   count | element ...
 *   RDB_ZSET            count | member, f64 score ...
 *   RDB_HASH            count | field, value ...
 *   RDB_HASH_EXPIRING   i64 earliest expiry | count | (expiry - earliest + 1, or 0), field, value ...
 *   streams             stream/format.ts
 *   RDB_MODULE          module-writer.ts
 */
import { spanLength } from "../../base/span";
import { NEVER } from "../../dict/entry";
import { TYPE_HASH, TYPE_LIST, TYPE_MODULE, TYPE_SET, TYPE_STREAM, TYPE_ZSET } from "../../keyspace/item";
import { RDB_WRITER_SIZE } from "../../layout/memory";
import { RDB_HASH, RDB_LIST, RDB_MODULE, RDB_SET, RDB_STREAM, RDB_ZSET } from "../../layout/rdb";
import { SCORE_SIZE } from "../../layout/snapshot";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { Tree, treeOf, TreeValue } from "../../tree/header";
import { tailAt } from "../../tree/record";
import { recordMember, recordScore } from "../../type/zset/record";
import { isDictType } from "../../value/any-version";
import { surveyDict, writeDictElements } from "./dict-writer";
import { beginElementHash, mixWord } from "./digest";
import { idOfWriter, writeModuleElements } from "./module-writer";
import { StreamWriter, surveyStream, writeStreamElements } from "./stream/stream-writer";
import { writeInt64, writeLength, writeLongLength } from "./write";
import { endElement, ValueWriter, writePiece, WRITER_PIECE, WRITTEN_PER_STEP } from "./writer";

export function beginWriter(writer: ValueWriter, type: u32, value: usize, time: i64, aheadMs: i64): void {
  memory.fill(changetype<usize>(writer), 0, RDB_WRITER_SIZE);
  writer.type = type;
  writer.value = value;
  writer.time = time;
  writer.ahead = aheadMs;
  writer.earliest = NEVER;
  writer.rdbType = plainRdbType(type);
}

function plainRdbType(type: u32): u32 {
  switch (type) {
    case TYPE_LIST: return RDB_LIST;
    case TYPE_SET: return RDB_SET;
    case TYPE_ZSET: return RDB_ZSET;
    case TYPE_HASH: return RDB_HASH;
    case TYPE_MODULE: return RDB_MODULE;
    default: return RDB_STREAM;
  }
}

/** One step of the survey. Returns true when it is complete. */
export function surveySome(writer: ValueWriter): bool {
  if (isDictType(writer.type)) return surveyDict(writer);
  if (writer.type == TYPE_STREAM) return surveyStream(changetype<StreamWriter>(writer));
  writer.live = orderedTreeOf(writer).count;
  return true;
}

/** One step of writing all that follows the key, until `isDone`. Returns the end of its output. */
export function writeSome(writer: ValueWriter, to: usize): usize {
  if (!writer.hasBegun) to = writeValueHead(writer, to);
  writer.hasBegun = true;
  if (writer.type == TYPE_STREAM) return writeStreamElements(changetype<StreamWriter>(writer), to);
  if (writer.type == TYPE_MODULE) return writeModuleElements(writer, to);
  return isDictType(writer.type) ? writeDictElements(writer, to) : writeTreeElements(writer, to);
}

/** Writes what precedes the elements. */
export function writeValueHead(writer: ValueWriter, to: usize): usize {
  if (writer.type == TYPE_MODULE) return writeLongLength(to, idOfWriter(writer));
  return writeLength(writer.earliest == NEVER ? to : writeInt64(to, writer.earliest - writer.ahead), writer.live);
}

/** The tree of a list, sorted set or module value that has its elements in order. */
@inline
function orderedTreeOf(writer: ValueWriter): Tree {
  return treeOf(changetype<TreeValue>(writer.value), 0);
}

function writeTreeElements(writer: ValueWriter, to: usize): usize {
  const tree = orderedTreeOf(writer);
  const isScored = writer.type == TYPE_ZSET;
  const stop = to + WRITER_PIECE;
  const end = min(tree.count, writer.rank + WRITTEN_PER_STEP);
  for (let place = placeOfRank(tree, writer.rank); writer.rank < end && to < stop; ) {
    const bytes = isScored ? recordMember(place) : tailAt(place, 0);
    const score: i64 = isScored ? reinterpret<i64>(recordScore(place)) : 0;
    if (writer.offset == 0) {
      const head = beginElementHash(isScored ? SCORE_SIZE : 0, spanLength(bytes), NEVER);
      writer.hash = isScored ? mixWord(head, score) : head;
    }
    to = writePiece(writer, to, bytes);
    if (writer.offset != 0) continue;
    if (isScored) to = writeInt64(to, score);
    endElement(writer);
    place = stepPlace(tree, place, 1, ++writer.rank);
  }
  writer.isDone = writer.rank >= tree.count;
  return to;
}
