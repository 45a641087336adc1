/**
 * A hash table of a many-key command's keys. Another command uses it to have one key processed out of order
 * (command/settle.ts), instead of waiting for all of them.
 *
 *   table     the fields below | u32 heads[mask + 1]: first entry of a chain | one entry per key, in request order
 *   entry     u32 next in its chain | u32 offset of the key in the frame, with flags
 *
 * Entries are numbered from 1; 0 means none.
 */
import { equalBytes } from "../base/bytes";
import { argData, argLength } from "../command/context";
import { allocateWork } from "../memory/heap";

/** The key was processed out of order. Its entry is unlinked, so `next` is free for other use. */
export const SETTLED: u32 = 1;
/** Another job was working on the key when the command began. */
export const WAS_BUSY: u32 = 2;
const FLAGS: u32 = 3;

/** Keys added to a table per step. */
export const INDEXED_PER_STEP: u32 = 1024;

@unmanaged
export class KeyTable {
  mask: u32;
  /** Number of entries, and how many of them the job has processed in order. */
  entered: u32;
  done: u32;
  /** If it holds its keys (held-tables.ts): their frame, the next such table, and the low half of its start time. */
  frame: usize;
  nextHeld: usize;
  since: u32;
}

/** Allocates an empty table for `keys` keys. Returns 0 if out of memory. */
export function newKeyTable(keys: u32): usize {
  let heads: u32 = 1;
  while (heads < keys >> 1) heads <<= 1;
  const size = offsetof<KeyTable>() + (heads << 2);
  const keyTable = allocateWork(size + (keys << 3));
  if (keyTable == 0) return 0;
  memory.fill(keyTable, 0, size);
  changetype<KeyTable>(keyTable).mask = heads - 1;
  return keyTable;
}

@inline
function headOf(keyTable: usize, hash: u64): usize {
  return keyTable + offsetof<KeyTable>() + ((<u32>(hash >> 8) & changetype<KeyTable>(keyTable).mask) << 2);
}

@inline
export function entryAt(keyTable: usize, number: u32): usize {
  return keyTable + offsetof<KeyTable>() + ((changetype<KeyTable>(keyTable).mask + 1) << 2) + ((number - 1) << 3);
}

@inline
export function offsetOf(entry: usize): u32 {
  return load<u32>(entry, 4) & ~FLAGS;
}

@inline
export function hasFlag(entry: usize, flag: u32): bool {
  return (load<u32>(entry, 4) & flag) != 0;
}

export function addKey(keyTable: usize, hash: u64, offset: u32): void {
  const head = headOf(keyTable, hash);
  const number = ++changetype<KeyTable>(keyTable).entered;
  const entry = entryAt(keyTable, number);
  store<u32>(entry, load<u32>(head));
  store<u32>(entry, offset, 4);
  store<u32>(head, number);
}

@inline
function isKey(frame: usize, entry: usize, key: usize, length: u32): bool {
  const own = frame + offsetOf(entry);
  return argLength(own) == length && equalBytes(argData(own), key, length);
}

/** Whether the command has yet to process this key. */
export function isPending(keyTable: usize, frame: usize, key: usize, length: u32, hash: u64): bool {
  const done = changetype<KeyTable>(keyTable).done;
  for (let number = load<u32>(headOf(keyTable, hash)); number > done; ) {
    const entry = entryAt(keyTable, number);
    if (isKey(frame, entry, key, length)) return true;
    number = load<u32>(entry);
  }
  return false;
}

/** Flags a key that another job is working on. */
export function flagBusy(keyTable: usize, frame: usize, key: usize, length: u32, hash: u64): void {
  for (let number = load<u32>(headOf(keyTable, hash)); number != 0; ) {
    const entry = entryAt(keyTable, number);
    if (isKey(frame, entry, key, length)) store<u32>(entry, load<u32>(entry, 4) | WAS_BUSY, 4);
    number = load<u32>(entry);
  }
}

/**
 * Unlinks a key's pending entries and flags them as settled. Returns them as a list linked by `next`, latest first; 0
 * if there are none.
 */
export function unlinkPending(keyTable: usize, frame: usize, key: usize, length: u32, hash: u64): u32 {
  const done = changetype<KeyTable>(keyTable).done;
  let link = headOf(keyTable, hash);
  let first: u32 = 0;
  let last: usize = 0;
  // Chains are ordered latest first, so all entries after a processed one are processed too.
  for (let number = load<u32>(link); number > done; ) {
    const entry = entryAt(keyTable, number);
    const next = load<u32>(entry);
    if (isKey(frame, entry, key, length)) {
      store<u32>(link, next);
      store<u32>(entry, load<u32>(entry, 4) | SETTLED, 4);
      store<u32>(entry, 0);
      if (last == 0) first = number;
      else store<u32>(last, number);
      last = entry;
    } else {
      link = entry;
    }
    number = next;
  }
  return first;
}
