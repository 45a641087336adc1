/** Looks up the current frame's first key (keyspace/keys.ts). Each lookup returns the item, or 0. */
import {
  find, findToInspect, findToPeek, findToRead, lastSlot, noteChange, removeHiddenLease, removeItem,
} from "../keyspace/keys";
import { NOTE_DEL } from "../layout/note";
import { argData, argLength, firstArg, hash, root } from "./context";

@inline
export function keyData(): usize {
  return argData(firstArg);
}

@inline
export function keyBytes(): u32 {
  return argLength(firstArg);
}

/** For a write: counts nothing. */
@inline
export function findKey(): usize {
  return find(root, argData(firstArg), argLength(firstArg), hash);
}

/**
 * For a write that has found no value, but would have deleted or changed any. Its sender knows of a change that a load
 * under way may have missed.
 */
export function endLease(): void {
  if (removeHiddenLease(root, keyData(), keyBytes(), hash)) noteChange(NOTE_DEL);
}

/** Removes the key, or else ends its lease. */
export function deleteKey(): void {
  const item = findKey();
  if (item == 0) return endLease();
  removeItem(root, lastSlot(), hash, item);
  noteChange(NOTE_DEL);
}

/** For introspection: counts a hit or a miss. */
export function inspectKey(): usize {
  return findToInspect(root, argData(firstArg), argLength(firstArg), hash);
}

/** Like `inspectKey`, and also emits a note on a miss. */
export function peekKey(): usize {
  return findToPeek(root, argData(firstArg), argLength(firstArg), hash);
}

/** For a read: like `peekKey`, and also records the access. */
@inline
export function readKey(): usize {
  return findToRead(root, argData(firstArg), argLength(firstArg), hash);
}
