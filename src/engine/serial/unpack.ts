/** Copies or decompresses a long string of a payload into a blob, in steps. */
import { moveBytes } from "../base/bytes";
import { firstOf, secondOf } from "../base/pair";
import { blobSpan, span, Span } from "../base/span";
import { makeSpace } from "../eviction/reclaim";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../keyspace/blob";
import { allocateRun, allocateWork } from "../memory/heap";
import { SLAB_BLOCK_MAX } from "../memory/slab";
import { decompressUntil } from "../snapshot/rdb/lzf";
import { plainData } from "../snapshot/rdb/read";
import { StoredString } from "../snapshot/rdb/stored-string";

/** Outcomes of a step of RESTORE. */
export const RESTORE_DONE: u32 = 0;
export const RESTORE_MORE: u32 = 1;
export const RESTORE_CORRUPT: u32 = 2;
export const RESTORE_NO_MEMORY: u32 = 3;

const UNPACKED_PER_STEP: u32 = 32 * 1024;

/** One step of filling `stored.blob`. The first may evict or move any item. Returns RESTORE_... */
export function unpackSome(stored: StoredString): u32 {
  const length = stored.length;
  if (stored.blob == 0) {
    const size = BLOB_HEADER + length;
    if (size <= SLAB_BLOCK_MAX) stored.blob = allocateWork(size);
    else if (makeSpace(size)) stored.blob = allocateRun(size, 0);
    if (stored.blob == 0) return RESTORE_NO_MEMORY;
    formatBlob(stored.blob, length);
    stored.unpacked = 0;
  }
  const start = blobData(stored.blob);
  const to = start + stored.unpacked;
  const bytes = min(length - stored.unpacked, UNPACKED_PER_STEP);
  if (stored.compressed == 0) {
    moveBytes(to, stored.data + stored.unpacked, bytes);
    stored.unpacked += bytes;
  } else {
    const fromEnd = stored.data + stored.compressed;
    const reached = decompressUntil(stored.data, fromEnd, start, to, to + bytes, start + length);
    stored.data = firstOf(reached);
    stored.compressed = <u32>(fromEnd - stored.data);
    stored.unpacked = secondOf(reached) - <u32>start;
    if (reached == 0 || (stored.compressed == 0) != (stored.unpacked == length)) return RESTORE_CORRUPT;
  }
  return stored.unpacked == length ? RESTORE_DONE : RESTORE_MORE;
}

/** `unpackSome` if the string is too long for a slab block. */
export function unpackIfLong(stored: StoredString): u32 {
  return stored.length > SLAB_BLOCK_MAX ? unpackSome(stored) : RESTORE_DONE;
}

/** The plain bytes after `unpackIfLong`. A short string may be decompressed to `buffer`; see `inputIsCorrupt`. */
export function unpackedSpan(stored: StoredString, buffer: usize): Span {
  if (stored.blob != 0) return blobSpan(blobData(stored.blob), stored.length);
  return span(plainData(stored, buffer), stored.length);
}

export function dropUnpacked(stored: StoredString): void {
  if (stored.blob != 0) dropBlob(stored.blob);
  stored.blob = 0;
}
