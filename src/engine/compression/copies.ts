/**
 * Plain copies of the compressed values that were read lately. A copy is a lent blob, to which replies can refer, so it
 * adds nothing to a replica's memory use. A CLOCK keeps those that are read most.
 */
import { copyLong } from "../base/bytes";
import { random32 } from "../base/random";
import { BLOB_HEADER, blobData, dropBlob, newLentBlob } from "../keyspace/blob";
import { COUNT_MASK, flagsOf } from "../keyspace/item";
import { COMPRESS_MAX, COMPRESSED_ID, COMPRESSED_SLOT_BITS } from "../layout/compression";
import { PAGE } from "../layout/memory";
import { sharePages } from "../memory/grant";
import { sizeOf } from "../memory/heap";
import { state } from "../state";
import { expand, expandInArea, plainLength } from "./value";

const SLOTS: u32 = 1 << COMPRESSED_SLOT_BITS;
/** The copies take up to 1/COPIES_SHARE of the shard's part of `maxmemory`, or COPY_PAGES_MIN if that is more. */
const COPIES_SHARE: u32 = 32;
const COPY_PAGES_MIN: u32 = 2 * (COMPRESS_MAX / PAGE + 1);
const READS_MAX: u16 = 3;
/**
 * A copy mostly replaces the newest one, if that has not been read again. Only one in ADMITTED turns the CLOCK, so a
 * scan, or a loop over more strings than fit, does not push out all others.
 */
const ADMITTED: u32 = 8;
/** A copy with this many reads is hot. Its string saves more time in plain form than compressing it again will take. */
const HOT_READS: u16 = 16;

@unmanaged
class Copy {
  /** The word at COMPRESSED_ID; 0 if the slot is free. */
  id: u64;
  blob: usize;
  /** For the CLOCK, and since it was made. */
  reads: u16;
  allReads: u16;
}

@inline
function copyAt(slot: u32): Copy {
  return changetype<Copy>(blobData(state().copyTable) + slot * offsetof<Copy>());
}

function findCopy(value: usize): Copy | null {
  if (state().copyTable == 0) return null;
  const id = load<u64>(value, COMPRESSED_ID);
  const copy = copyAt(<u32>id & (SLOTS - 1));
  return copy.id == id ? copy : null;
}

/**
 * The blob with the plain bytes of a compressed value; 0 if the shard's addresses have run out. Unless the caller shares
 * it, it is valid only until the next call, or until the value is freed. `item` is set for a string.
 */
export function plainCopy(value: usize, item: usize = 0): usize {
  const found = findCopy(value);
  if (found != null) {
    found.reads = min(found.reads + 1, READS_MAX);
    if (++found.allReads % HOT_READS == 0 && item != 0 && areCrowded()) state().hotItem = item;
    return found.blob;
  }
  const s = state();
  if (s.isBehind && item != 0 && (flagsOf(item) & COUNT_MASK) == COUNT_MASK && areCrowded()) s.hotItem = item;
  if (s.copyTable == 0 && !makeTable()) return 0;
  const length = plainLength(value);
  const slot = freeSlot((BLOB_HEADER + length + PAGE - 1) / PAGE);
  const blob = newLentBlob(length);
  if (blob == 0) return 0;
  expand(value, blobData(blob));
  const copy = copyAt(slot);
  copy.id = (load<u64>(value, COMPRESSED_ID) & ~<u64>(SLOTS - 1)) | slot;
  copy.blob = blob;
  copy.reads = copy.allReads = 0;
  store<u64>(value, copy.id, COMPRESSED_ID);
  s.newestCopy = slot;
  s.copies++;
  s.copyPages += sizeOf(blob) / PAGE;
  return blob;
}

/** The plain bytes of a compressed value, which are valid as long as `plainCopy`'s. It cannot fail. */
export function plainData(value: usize, item: usize = 0): usize {
  const blob = plainCopy(value, item);
  return blob != 0 ? blobData(blob) : expandInArea(value);
}

/** Writes the plain bytes of a compressed value, from its copy if it has one. */
export function writePlain(value: usize, to: usize): void {
  const copy = findCopy(value);
  if (copy == null) expand(value, to);
  else copyLong(to, blobData(copy.blob), plainLength(value));
}

function makeTable(): bool {
  const bytes = SLOTS * <u32>offsetof<Copy>();
  const table = newLentBlob(bytes);
  if (table != 0) memory.fill(blobData(table), 0, bytes);
  state().copyTable = table;
  return table != 0;
}

function pagesMax(): u32 {
  return max(sharePages() / COPIES_SHARE, COPY_PAGES_MIN);
}

/** Whether the copies have over seven eighths of their slots or their memory. */
function areCrowded(): bool {
  return state().copies > SLOTS - SLOTS / 8 || state().copyPages > pagesMax() - pagesMax() / 8;
}

/** Drops copies until one of this many pages fits. Returns a free slot. */
function freeSlot(pages: u32): u32 {
  const s = state();
  const most = pagesMax() - pages;
  const newest = copyAt(s.newestCopy);
  if ((s.copyPages > most || s.copies == SLOTS) && newest.id != 0 && newest.reads == 0 && random32() % ADMITTED != 0) {
    dropCopy(newest);
    if (s.copyPages <= most) return s.newestCopy;
  }
  while (true) {
    const slot = s.copyHand++ & (SLOTS - 1);
    const copy = copyAt(slot);
    if (copy.id != 0 && (s.copyPages > most || s.copies == SLOTS)) {
      if (copy.reads != 0) copy.reads--;
      else dropCopy(copy);
    }
    if (copy.id == 0 && s.copyPages <= most) return slot;
  }
}

function dropCopy(copy: Copy): void {
  state().copies--;
  state().copyPages -= sizeOf(copy.blob) / PAGE;
  dropBlob(copy.blob);
  copy.id = 0;
}

/** Call before freeing a compressed value, once it is no longer counted. */
export function forgetCopy(value: usize): void {
  const s = state();
  const copy = findCopy(value);
  if (copy != null) dropCopy(copy);
  if (s.compressedValues != 0 || s.copyTable == 0) return;
  // A rollback can leave a copy that no item names.
  for (let slot: u32 = 0; s.copies != 0; slot++) if (copyAt(slot).id != 0) dropCopy(copyAt(slot));
  dropBlob(s.copyTable);
  s.copyTable = 0;
}

/** The memory of the copies in the table. It may be read without the shard's lock. */
export function plainCopyBytes(): f64 {
  return <f64>state().copyPages * PAGE;
}
