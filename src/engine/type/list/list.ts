/** A list is a TreeValue with one tree. Each element is the tail of a record with an empty head. */
import { EMPTY_SPAN, Span } from "../../base/span";
import { TYPE_LIST } from "../../keyspace/item";
import { insertRecord, removeRecords } from "../../tree/change";
import { placeOfRank } from "../../tree/cursor";
import { Tree, TreeFormat, treeFormat, treeOf, TreeValue } from "../../tree/header";
import { tailAt } from "../../tree/record";

@inline
export function listFormat(): TreeFormat {
  return treeFormat(TYPE_LIST, 1, 0);
}

@inline
export function elementsOf(list: TreeValue | null): Tree {
  return treeOf(changetype<TreeValue>(list), 0);
}

export function elementAt(elements: Tree, rank: u32): Span {
  return tailAt(placeOfRank(elements, rank), 0);
}

/** The rank of the last or the first element. */
@inline
export function rankOfEnd(elements: Tree, isRight: bool): u32 {
  return isRight ? elements.count - 1 : 0;
}

/** The rank for an index that may count from the end. At least `elements.count` if there is no such element. */
export function rankOfIndex(elements: Tree, index: i64): u32 {
  return <u32>min<u64>(index < 0 ? index + elements.count : index, elements.count);
}

/** Like all changes of a tree, returns false if out of memory. */
@inline
export function pushElement(elements: Tree, isRight: bool, element: Span): bool {
  return insertRecord(elements, isRight ? elements.count : 0, EMPTY_SPAN, element);
}

@inline
export function dropFromEnd(elements: Tree, isRight: bool, dropped: u32): bool {
  return removeRecords(elements, isRight ? elements.count - dropped : 0, dropped);
}
