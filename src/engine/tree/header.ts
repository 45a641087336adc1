/**
 * A tree is a sequence of records (record.ts): a counted B+ tree of nodes that are copied on write. Lists, sorted sets,
 * streams and module values consist of trees. Their inline value is
 *
 *   TreeValue | Tree ... | fields of the type, without addresses
 *
 * A tree's shape depends on its history, so no write may depend on it: replicas may differ.
 */
import { TYPE_STREAM } from "../keyspace/item";
import { nodeAt } from "../memory/node";

@unmanaged
export class Tree {
  /** 0 if the tree is empty. No node is empty. */
  root: usize;
  count: u32;
}

@unmanaged
export class TreeValue {
  type: u8;
  /** The number of trees. */
  trees: u8;
  /** Bytes of the inline value. */
  size: u8;
  /** For OBJECT ENCODING: Redis would no longer use a listpack. A module value has `moduleOf` here instead. */
  isLarge: bool;
}

export const TREE_VALUE_MAX: u32 = 255;

/** The first word of an empty TreeValue: all that is needed to make one. */
export type TreeFormat = u32;

@inline
export function treeFormat(type: u32, trees: u32, fieldBytes: u32): TreeFormat {
  return type | (trees << 8) | ((<u32>offsetof<TreeValue>() + trees * <u32>offsetof<Tree>() + fieldBytes) << 16);
}

@inline
export function typeOfFormat(format: TreeFormat): u32 {
  return format & 0xff;
}

@inline
export function sizeOfFormat(format: TreeFormat): u32 {
  return (format >> 16) & 0xff;
}

@inline
export function withModule(format: TreeFormat, module: u32): TreeFormat {
  return format | (module << 24);
}

/** 0 unless it is the format of a module value. */
@inline
export function moduleOfFormat(format: TreeFormat): u32 {
  return format >> 24;
}

/** The tag of a module value (layout/modules.ts). */
@inline
export function moduleOf(value: TreeValue): u32 {
  return load<u8>(changetype<usize>(value), offsetof<TreeValue>("isLarge"));
}

@inline
export function setModule(value: TreeValue, module: u32): void {
  store<u8>(changetype<usize>(value), module, offsetof<TreeValue>("isLarge"));
}

@inline
export function treeOf(value: TreeValue, index: u32): Tree {
  return changetype<Tree>(changetype<usize>(value) + offsetof<TreeValue>() + index * offsetof<Tree>());
}

/** The type's own fields. They start as zeros. */
@inline
export function fieldsOf<T>(value: TreeValue): T {
  return changetype<T>(treeOf(value, value.trees));
}

/** Memory used by the nodes and texts of all trees. */
@inline
export function bytesOfTrees(value: TreeValue): u32 {
  let bytes: u32 = 0;
  for (let i: u32 = 0; i < <u32>value.trees; i++) {
    if (treeOf(value, i).root != 0) bytes += nodeAt(treeOf(value, i).root).size;
  }
  return bytes;
}

/** Whether a key with this value must be removed. A stream outlives its entries. */
@inline
export function isEmptyValue(value: TreeValue): bool {
  return treeOf(value, 0).count == 0 && <u32>value.type != TYPE_STREAM;
}
