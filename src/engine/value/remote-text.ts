/** Copies a text (dict/text.ts) from another shard. A long one takes several steps. */
import { span } from "../base/span";
import { newText, TEXT_NODE_MAX } from "../dict/text";
import { makeSpace } from "../eviction/reclaim";
import { COPY_SLICE } from "../job/job";
import { BLOB_HEADER, blobData, blobLength, formatBlob } from "../keyspace/blob";
import { SCRATCH_LIST } from "../layout/memory";
import { copyFrom } from "../cross-shard/remote";
import { allocateRun } from "../memory/heap";
import { SLAB_BLOCK_MAX } from "../memory/slab";
import { FOR_WORK } from "../memory/margin";

// Results of fetching an element.
export const FETCH_DONE: u32 = 0;
export const FETCH_MORE: u32 = 1;
export const FETCH_FAILED: u32 = 2;

@unmanaged
export class TextCopy {
  shard: u32;
  /** The bytes that the copy still lacks. */
  copy: usize;
  copyTo: usize;
  copyLeft: u32;
}

export function remoteTextLength(shard: u32, stored: usize): u32 {
  copyFrom(SCRATCH_LIST, shard, stored, BLOB_HEADER);
  return blobLength(SCRATCH_LIST);
}

/** Returns a new text for these bytes of `reader.shard`, or 0. It is complete once `copyLeft` is 0. May evict. */
export function beginTextCopy(reader: TextCopy, data: usize, length: u32): usize {
  if (length <= TEXT_NODE_MAX) {
    copyFrom(SCRATCH_LIST, reader.shard, data, length);
    return newText(span(SCRATCH_LIST, length));
  }
  const blob = newBlobForCopy(length);
  reader.copy = data;
  reader.copyTo = blobData(blob);
  reader.copyLeft = length;
  return blob;
}

/** Replaces the address of a text of `reader.shard` in `field` by that of its copy. Returns false if out of memory. */
export function localizeText(reader: TextCopy, field: usize): bool {
  const remote: usize = load<u32>(field);
  const stored = beginTextCopy(reader, blobData(remote), remoteTextLength(reader.shard, remote));
  store<u32>(field, <u32>stored);
  return stored != 0;
}

/** Returns FETCH_MORE after copying a slice, and FETCH_DONE if none was left. */
export function stepTextCopy(reader: TextCopy): u32 {
  if (reader.copyLeft == 0) return FETCH_DONE;
  const bytes = min(reader.copyLeft, COPY_SLICE);
  copyFrom(reader.copyTo, reader.shard, reader.copy, bytes);
  reader.copy += bytes;
  reader.copyTo += bytes;
  reader.copyLeft -= bytes;
  return FETCH_MORE;
}

/** A blob for bytes of another shard, or 0. It may use the reserve, as the command would need none on one shard. */
export function newBlobForCopy(length: u32): usize {
  makeSpace(max(BLOB_HEADER + length, SLAB_BLOCK_MAX + 1));
  const blob = allocateRun(BLOB_HEADER + length, FOR_WORK);
  if (blob != 0) formatBlob(blob, length);
  return blob;
}
