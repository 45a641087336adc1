/**
 * The keys of long MSETNX, MSETEX, JSON.MSET and JSON.MGET commands. They would fill the filter (filter.ts), so each
 * command holds them by a key table of its own. A command with few keys is checked against the tables, and any other
 * command waits.
 */
import { argData, argLength } from "../command/context";
import { HEADER_OF_ARRAY, JSON_MGET, JSON_MSET, MSETEX, MSETNX } from "../generated/commands";
import { hashOf } from "../index/hash";
import { FRAME_COMMAND } from "../layout/batch";
import { free } from "../memory/heap";
import { state } from "../state";
import { commandEntry } from "../wire/commands";
import { argumentsPerKey, skipArguments } from "../wire/key-run";
import { firstKey, frameKeyCount, keyArgument, keyHash, keysLeft, nextKey } from "../wire/keys";
import { addKey, entryAt, INDEXED_PER_STEP, isPending, KeyTable, newKeyTable, offsetOf } from "./key-table";
import { KEYS_AT_ONCE } from "./many-keys";

/** With more keys than this in the filter, over one in 20,000 other keys would wait. */
const FEW_DOCUMENTS: u32 = 100;

export function isPutMany(frame: usize): bool {
  const id: u32 = load<u16>(frame, FRAME_COMMAND);
  return id == MSETNX || id == MSETEX || takesDocuments(frame);
}

export function takesDocuments(frame: usize): bool {
  const id: u32 = load<u16>(frame, FRAME_COMMAND);
  return id == JSON_MSET || id == JSON_MGET;
}

export function hasManyDocuments(frame: usize): bool {
  return takesDocuments(frame) && frameKeyCount(frame) > FEW_DOCUMENTS;
}

/** Allocates the empty table of such a frame, whose arguments must all be loaded. Returns null if out of memory. */
export function newHeldTable(frame: usize): KeyTable | null {
  const table = changetype<KeyTable | null>(newKeyTable(frameKeyCount(frame)));
  if (table != null) {
    table.frame = frame;
    table.since = <u32>state().nowMs;
  }
  return table;
}

/** Enters some more keys. Returns true once the table has all. */
export function fillSome(table: KeyTable): bool {
  const address = changetype<usize>(table);
  const frame = table.frame;
  const keys = frameKeyCount(frame);
  const end = min(keys, table.entered + INDEXED_PER_STEP);
  const stride = argumentsPerKey(commandEntry(load<u16>(frame, FRAME_COMMAND)));
  while (table.entered < end) {
    const key = table.entered == 0
      ? keyArgument(firstKey(frame))
      : skipArguments(frame + offsetOf(entryAt(address, table.entered)), stride);
    addKey(address, hashOf(argData(key), argLength(key)), <u32>(key - frame));
  }
  return end == keys;
}

/** The hold lasts until the filter is cleared or the table is freed. */
export function holdTable(table: KeyTable, hasBegun: bool): void {
  const s = state();
  if (hasBegun) s.isPuttingMany = true;
  s.heldKeys++;
  unlink(table);
  table.nextHeld = s.heldTables;
  s.heldTables = changetype<usize>(table);
}

export function freeHeldTable(table: KeyTable): void {
  unlink(table);
  free(changetype<usize>(table));
}

function unlink(table: KeyTable): void {
  const s = state();
  const address = changetype<usize>(table);
  if (s.heldTables == address) s.heldTables = table.nextHeld;
  for (let at = s.heldTables; at != 0; at = changetype<KeyTable>(at).nextHeld) {
    if (changetype<KeyTable>(at).nextHeld == address) changetype<KeyTable>(at).nextHeld = table.nextHeld;
  }
}

/** Whether the frame must wait for a command that holds a table. */
export function waitsForTable(frame: usize): bool {
  const first = firstKey(frame);
  // DBSIZE, SCAN or a flush would see some of the keys set. The header of a split MGET sees nothing.
  if (first == 0) return state().isPuttingMany && load<u16>(frame, FRAME_COMMAND) != HEADER_OF_ARRAY;
  if (keysLeft(first) > KEYS_AT_ONCE) return true;
  for (let key = first; key != 0; key = nextKey(frame, key)) {
    const name = keyArgument(key);
    const hash = keyHash(frame, key);
    for (let at = state().heldTables; at != 0; at = changetype<KeyTable>(at).nextHeld) {
      if (isPending(at, changetype<KeyTable>(at).frame, argData(name), argLength(name), hash)) return true;
    }
  }
  return false;
}
