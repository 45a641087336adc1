/**
 * Tracks which versions a read may return (--verify). Writes to a key get ascending versions. State per key:
 *
 *   issued       the highest version assigned to a write
 *   clean        the value of `issued` when the key last had no write in flight
 *   floor        a read that is sent now must not find a version below this
 *   in flight    the number of unanswered writes
 *
 * When a write that was issued while `clean` was c is acknowledged, all versions up to c are overwritten for every read
 * that begins later: the floor rises to c + 1. This accepts every order of concurrent writes, so there are no false
 * positives. A write that is never answered stays in flight forever, because it may take effect at any time.
 */
import { allocateZeroed } from "./base";
import { Entry } from "./connection";
import { keyIndex } from "./keys/draw";

const ISSUED: usize = 0;
const CLEAN: usize = 4;
const FLOOR: usize = 8;
const IN_FLIGHT: usize = 12;
const SIZE: usize = 16;

let table: usize = 0;
let capacity: u64 = 0;

export let checked: f64 = 0;

export function initVerify(count: f64): void {
  capacity = <u64>count;
  table = allocateZeroed(<usize>capacity * SIZE);
}

export function countChecked(): void {
  checked++;
}

/** Address of a key's state, or 0 if the key is not tracked (inserted beyond the table). */
@inline
function entryOf(key: u64): usize {
  const index = keyIndex(key);
  return index < capacity ? table + <usize>index * SIZE : 0;
}

/** Assigns the key's next version to a write, and stores the clean version that `settleWrite` will need. */
export function beginWrite(e: Entry): void {
  const entry = entryOf(e.key);
  if (entry == 0) {
    e.version = 1;
    return;
  }
  e.baseVersion = load<u32>(entry, CLEAN);
  store<u32>(entry, load<u32>(entry, IN_FLIGHT) + 1, IN_FLIGHT);
  e.version = load<u32>(entry, ISSUED) + 1;
  store<u32>(entry, e.version, ISSUED);
}

/** Records the reply to a write. `tookEffect` is false for an error reply. */
export function settleWrite(key: u64, cleanAtSend: u32, tookEffect: bool): void {
  const entry = entryOf(key);
  if (entry == 0) return;
  const left = load<u32>(entry, IN_FLIGHT) - 1;
  store<u32>(entry, left, IN_FLIGHT);
  if (left == 0) store<u32>(entry, load<u32>(entry, ISSUED), CLEAN);
  if (tookEffect && cleanAtSend + 1 > load<u32>(entry, FLOOR)) store<u32>(entry, cleanAtSend + 1, FLOOR);
}

export function floorOf(key: u64): u32 {
  const entry = entryOf(key);
  return entry == 0 ? 0 : load<u32>(entry, FLOOR);
}

export function issuedOf(key: u64): u32 {
  const entry = entryOf(key);
  return entry == 0 ? u32.MAX_VALUE : load<u32>(entry, ISSUED);
}
