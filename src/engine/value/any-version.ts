/** A version of a Dict or a TreeValue, by its address, for code that handles both. Each begins with its item type. */
import { Dict, dictSize, isTrie } from "../dict/header";
import { cloneDict, releaseDict } from "../dict/version";
import { TYPE_HASH, TYPE_SET } from "../keyspace/item";
import { free } from "../memory/heap";
import { bytesOfTrees, isEmptyValue, TreeValue } from "../tree/header";
import { cloneTrees, releaseTrees } from "../tree/version";

@inline
export function versionType(version: usize): u32 {
  return load<u8>(version);
}

@inline
export function isDictType(type: u32): bool {
  return type == TYPE_HASH || type == TYPE_SET;
}

@inline
function isDictVersion(version: usize): bool {
  return isDictType(versionType(version));
}

export function versionSize(version: usize): u32 {
  return isDictVersion(version) ? dictSize(changetype<Dict>(version)) : <u32>changetype<TreeValue>(version).size;
}

/** Memory used by its nodes; 0 if it has none. */
export function versionNodeBytes(version: usize): u32 {
  if (!isDictVersion(version)) return bytesOfTrees(changetype<TreeValue>(version));
  return isTrie(changetype<Dict>(version)) ? changetype<Dict>(version).bytes : 0;
}

/** Whether a key cannot have this value. */
export function isEmptyVersion(version: usize): bool {
  return isDictVersion(version) ? changetype<Dict>(version).count == 0 : isEmptyValue(changetype<TreeValue>(version));
}

export function cloneVersion(to: usize, version: usize): void {
  if (isDictVersion(version)) cloneDict(to, changetype<Dict>(version));
  else cloneTrees(to, changetype<TreeValue>(version));
}

export function releaseVersion(version: usize): void {
  if (isDictVersion(version)) releaseDict(changetype<Dict>(version));
  else releaseTrees(changetype<TreeValue>(version));
}

/** Frees a version that has a block of its own. Accepts 0. */
export function freeVersion(version: usize): void {
  if (version == 0) return;
  releaseVersion(version);
  free(version);
}
