/** Reads a pinned list, sorted set or stream on any shard (cross-shard/remote.ts). From another one it fetches leaves. */
import { firstOf, Pair, pair, secondOf } from "../base/pair";
import { spanLength } from "../base/span";
import { dropText } from "../dict/text";
import { COPY_SLICE } from "../job/job";
import { SCRATCH_LIST } from "../layout/memory";
import { keepUntilEnd } from "../cross-shard/part";
import { copyFrom, onShard, thisShard } from "../cross-shard/remote";
import { allocateWork, free } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { appendLeaf } from "../tree/append";
import { insertRecord } from "../tree/change";
import { placeOfRank } from "../tree/cursor";
import { fieldsOf, Tree, treeOf, TreeValue } from "../tree/header";
import { capacityOf, hasText, recordsIn, textFieldOf, TREE_LEAF_MAX } from "../tree/leaf";
import { indexOfPlace, inlineAt, leafOfPlace, NO_PLACE, Place, placeIn, textAt } from "../tree/record";
import { freeTrees, pinTrees } from "../tree/version";
import { FETCH_DONE, FETCH_FAILED, FETCH_MORE, localizeText, stepTextCopy, TextCopy } from "./remote-text";

/** A record's cost beside its bytes, in the unit of COPY_SLICE. */
const RECORD_COST: u32 = 128;

/** Pins a value on its shard until the command ends. Returns the version's address there, or 0 if out of memory. */
export function pinRemoteTrees(shard: u32, value: usize): usize {
  return <usize>onShard(shard, pinForCommand, value);
}

function pinForCommand(value: usize, _: usize, __: usize): i64 {
  const pinned = changetype<usize>(pinTrees(changetype<TreeValue>(value)));
  const isKept = pinned != 0 && keepUntilEnd(pinned, (block: usize): void => freeTrees(changetype<TreeValue>(block)));
  return isKept ? <i64>pinned : 0;
}

/** For another shard, a buffer for a leaf follows these fields. */
@unmanaged
export class TreeReader extends TextCopy {
  /** After FETCH_DONE: the record `rank`, for the functions of tree/record.ts. Valid until the reader moves. */
  place: Place;
  rank: u32;
  /** In the memory of `shard`. */
  tree: usize;
  /** The address that the record's text has there, while the buffer refers to a copy; else 0. */
  remoteText: u32;
}

/** A reader at rank 0 of a tree of a pinned value. Null if out of memory. */
export function newTreeReader(shard: u32, value: usize, index: u32): TreeReader | null {
  const block = allocateWork(<u32>offsetof<TreeReader>() + (shard == thisShard() ? 0 : TREE_LEAF_MAX));
  if (block == 0) return null;
  memory.fill(block, 0, offsetof<TreeReader>());
  const reader = changetype<TreeReader>(block);
  reader.shard = shard;
  reader.tree = changetype<usize>(treeOf(changetype<TreeValue>(value), index));
  return reader;
}

export function freeTreeReader(reader: TreeReader | null): void {
  if (reader == null) return;
  dropFetchedText(reader);
  free(changetype<usize>(reader));
}

/** Moves to any rank. It need not exist until it is fetched. */
export function seekRecord(reader: TreeReader, rank: u32): void {
  dropFetchedText(reader);
  const leaf = leafOfPlace(reader.place);
  const i = indexOfPlace(reader.place) + rank - reader.rank;
  reader.place = leaf != 0 && i < recordsIn(leaf) ? placeIn(leaf, i) : NO_PLACE;
  reader.rank = rank;
}

/** Sets `reader.place`. Returns FETCH_...; a long text takes several steps, and may evict. */
export function fetchRecord(reader: TreeReader): u32 {
  if (reader.place == NO_PLACE) fetchLeaf(reader);
  if (reader.shard == thisShard() || !hasText(leafOfPlace(reader.place), indexOfPlace(reader.place))) return FETCH_DONE;
  if (reader.remoteText == 0) {
    const remote = load<u32>(currentTextField(reader));
    if (!localizeText(reader, currentTextField(reader))) return FETCH_FAILED;
    reader.remoteText = remote;
  }
  return stepTextCopy(reader);
}

function fetchLeaf(reader: TreeReader): void {
  const found = <Pair>onShard(reader.shard, findLeaf, reader.tree, reader.rank);
  let leaf: usize = firstOf(found);
  if (reader.shard != thisShard()) {
    leaf = changetype<usize>(reader) + offsetof<TreeReader>();
    copyFrom(leaf, reader.shard, firstOf(found), secondOf(found) >> 8);
  }
  reader.place = placeIn(leaf, secondOf(found) & 0xff);
}

/** Returns (leaf, its capacity << 8 | the record's position). */
function findLeaf(tree: usize, rank: usize, _: usize): i64 {
  const place = placeOfRank(changetype<Tree>(tree), <u32>rank);
  return pair(<u32>leafOfPlace(place), capacityOf(leafOfPlace(place)) << 8 | indexOfPlace(place));
}

function currentTextField(reader: TreeReader): usize {
  return textFieldOf(leafOfPlace(reader.place), indexOfPlace(reader.place));
}

@inline
function dropFetchedText(reader: TreeReader): void {
  if (reader.remoteText == 0) return;
  dropText(load<u32>(currentTextField(reader)), 0);
  store<u32>(currentTextField(reader), reader.remoteText);
  reader.remoteText = 0;
  reader.copyLeft = 0;
}

/** One step of copying all trees of a value to a draft. The reader began at the first tree. Returns FETCH_... */
export function copyTrees(reader: TreeReader, value: usize, draft: TreeValue): u32 {
  let spent: u32 = 0;
  for (; reader.tree != fieldsOf<usize>(draft) - changetype<usize>(draft) + value; reader.tree += offsetof<Tree>()) {
    const tree = changetype<Tree>(changetype<usize>(draft) + reader.tree - value);
    copyFrom(SCRATCH_LIST, reader.shard, reader.tree, <u32>offsetof<Tree>());
    for (const records = changetype<Tree>(SCRATCH_LIST).count; tree.count < records; seekRecord(reader, tree.count)) {
      const fetched = spent < COPY_SLICE ? fetchRecord(reader) : FETCH_MORE;
      if (fetched != FETCH_DONE) return fetched;
      const place = reader.place;
      if (nodeAt(leafOfPlace(place)).hasTexts) {
        if (!insertRecord(tree, tree.count, inlineAt(place), textAt(place))) return FETCH_FAILED;
        spent += RECORD_COST + spanLength(inlineAt(place)) + spanLength(textAt(place));
      } else {
        if (!appendLeaf(tree, leafOfPlace(place))) return FETCH_FAILED;
        spent += TREE_LEAF_MAX;
      }
    }
    reader.rank = 0;
  }
  return FETCH_DONE;
}
