/**
 * A module value is the container for the types that Redis has in modules: one tree of records (tree/header.ts), and
 * the tag of its module (layout/modules.ts). Only the module knows what the records mean. Its commands pass
 * `moduleFormat` to value/tree-edit.ts and value/tree-jobs.ts.
 */
import { EMPTY_SPAN, Span } from "../base/span";
import { TYPE_MODULE } from "../keyspace/item";
import { Tree, TreeFormat, treeFormat, treeOf, TreeValue, withModule } from "../tree/header";
import { NO_PLACE, Place } from "../tree/record";
import { AT_KEY, compareRecord, foundPlace, searchTree } from "../tree/search";

@inline
export function moduleFormat(module: u32): TreeFormat {
  return withModule(treeFormat(TYPE_MODULE, 1, 0), module);
}

@inline
export function recordsOf(value: TreeValue | null): Tree {
  return treeOf(changetype<TreeValue>(value), 0);
}

/** The rank of the record that `findRecord` has found, or else the rank at which to insert it. */
export let foundRank: u32 = 0;

/** The first record that begins with `key`, or NO_PLACE. The records must be in byte order. */
export function findRecord(records: Tree, key: Span): Place {
  foundRank = searchTree(records, key, EMPTY_SPAN, AT_KEY);
  return foundPlace != NO_PLACE && <u32>compareRecord(foundPlace, key, EMPTY_SPAN) <= 1 ? foundPlace : NO_PLACE;
}
