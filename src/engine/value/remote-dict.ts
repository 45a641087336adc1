/** Reads a dict on another shard (lend/remote.ts) without copying it whole. */
import { copyBytes, equalBytes } from "../base/bytes";
import { firstOf, pair, Pair, secondOf } from "../base/pair";
import { span, Span, spanData, spanLength } from "../base/span";
import { branchSlot, childAt, isBranch } from "../dict/branch";
import { advance, cursorEntry, END, seek } from "../dict/cursor";
import { entryHasTexts, entryName, entrySize, textField, TEXTS_PER_ENTRY } from "../dict/entry";
import { Dict, hashOfName, Trie } from "../dict/header";
import { leafCount, leafEntry, leafHash, lowerBound } from "../dict/leaf";
import { dropText, newText, TEXT_NODE_MAX } from "../dict/text";
import { freeDict, pinDict } from "../dict/version";
import { makeSpace } from "../eviction/reclaim";
import { COPY_SLICE } from "../job/job";
import { BLOB_HEADER, blobData, blobLength, formatBlob } from "../keyspace/blob";
import { SCRATCH_LIST, SCRATCH_LIST_SIZE } from "../layout/memory";
import { keepUntilEnd } from "../lend/part";
import { copyFrom, onShard } from "../lend/remote";
import { allocateRun, allocateWork, free } from "../memory/heap";
import { SLAB_BLOCK_MAX } from "../memory/slab";
import { state } from "../state";

/** Bytes of entries that are fetched at a time. The last entry may exceed it by up to ENTRY_BYTES_MAX. */
const BATCH_BYTES: u32 = 3072;
const ENTRY_BYTES_MAX: u32 = 512;
/** A task's result has no space for every length. A name this long is a text, whose header has its length. */
const LONG_NAME: u32 = 0xffff;

/** Pins a dict on its shard until the command ends. Returns the version's address there, or 0 if out of memory. */
export function pinRemoteDict(shard: u32, dict: usize): usize {
  return <usize>onShard(shard, pinForCommand, dict);
}

function pinForCommand(dict: usize, _: usize, __: usize): i64 {
  const pinned = changetype<usize>(pinDict(changetype<Dict>(dict)));
  const isKept = pinned != 0 && keepUntilEnd(pinned, (block: usize): void => freeDict(changetype<Dict>(block)));
  return isKept ? <i64>pinned : 0;
}

/** Whether a pinned trie has the name. Bytes cross only if an entry has the same hash. */
export function remoteTrieHas(shard: u32, trie: usize, name: Span): bool {
  const nameHash = hashOfName(name);
  for (let skipped: u32 = 0; ; skipped++) {
    const found = <Pair>onShard(shard, nameWithHash, trie, nameHash, skipped);
    if (found == 0) break;
    let length = secondOf(found);
    if (length == LONG_NAME) length = remoteTextLength(shard, firstOf(found) - BLOB_HEADER);
    if (length == spanLength(name) && equalsRemote(name, shard, firstOf(found))) return true;
  }
  return false;
}

/** Returns (address, length up to LONG_NAME) of a name with this hash, after `skipped` others; or 0. */
function nameWithHash(trie: usize, nameHash: usize, skipped: usize): i64 {
  let node = changetype<Trie>(trie).root;
  while (isBranch(node)) node = childAt(node, branchSlot(node, <u32>nameHash));
  const i = lowerBound(node, <u32>nameHash) + <u32>skipped;
  if (i >= leafCount(node) || leafHash(node, i) != <u32>nameHash) return 0;
  const name = entryName(leafEntry(node, i));
  return pair(<u32>spanData(name), min(spanLength(name), LONG_NAME));
}

function remoteTextLength(shard: u32, stored: usize): u32 {
  copyFrom(SCRATCH_LIST, shard, stored, BLOB_HEADER);
  return blobLength(SCRATCH_LIST);
}

function equalsRemote(name: Span, shard: u32, data: usize): bool {
  for (let at: u32 = 0; at < spanLength(name); at += SCRATCH_LIST_SIZE) {
    const bytes = min(spanLength(name) - at, SCRATCH_LIST_SIZE);
    copyFrom(SCRATCH_LIST, shard, data + at, bytes);
    if (!equalBytes(SCRATCH_LIST, spanData(name) + at, bytes)) return false;
  }
  return true;
}

/** A cursor over a pinned dict. A buffer of entries follows these fields. */
@unmanaged
export class DictReader {
  shard: u32;
  dict: usize;
  /** The current entry's rank and address, and the end of the buffered entries. */
  rank: u32;
  entry: usize;
  end: usize;
  /** The entry's texts before this one refer to this memory, the others to the dict's. */
  text: u32;
  /** Bytes that the last of them still lacks. */
  copy: usize;
  copyTo: usize;
  copyLeft: u32;
}

/** Null if out of memory. */
export function newReader(shard: u32, dict: usize): DictReader | null {
  const block = allocateWork(<u32>offsetof<DictReader>() + BATCH_BYTES + ENTRY_BYTES_MAX);
  if (block == 0) return null;
  memory.fill(block, 0, offsetof<DictReader>());
  const reader = changetype<DictReader>(block);
  reader.shard = shard;
  reader.dict = dict;
  return reader;
}

export function freeReader(reader: DictReader | null): void {
  if (reader == null) return;
  dropFetchedTexts(reader);
  free(changetype<usize>(reader));
}

// Results of `fetchEntry`.
export const FETCH_DONE: u32 = 0;
export const FETCH_MORE: u32 = 1;
export const FETCH_FAILED: u32 = 2;

/** Makes `reader.entry`, which must exist, an entry of this memory. A long text takes several calls, and may evict. */
export function fetchEntry(reader: DictReader): u32 {
  if (reader.entry == reader.end) {
    const bytes = <u32>onShard(reader.shard, listEntries, reader.dict, reader.rank);
    reader.entry = changetype<usize>(reader) + offsetof<DictReader>();
    reader.end = reader.entry + bytes;
    copyFrom(reader.entry, reader.shard, SCRATCH_LIST, bytes);
  }
  if (!entryHasTexts(reader.entry)) return FETCH_DONE;
  for (; reader.copyLeft == 0 && reader.text < TEXTS_PER_ENTRY; reader.text++) {
    const field = textField(reader.entry, reader.text);
    if (field != 0 && !beginText(reader, field)) return FETCH_FAILED;
  }
  if (reader.copyLeft == 0) return FETCH_DONE;
  const bytes = min(reader.copyLeft, COPY_SLICE);
  copyFrom(reader.copyTo, reader.shard, reader.copy, bytes);
  reader.copy += bytes;
  reader.copyTo += bytes;
  reader.copyLeft -= bytes;
  return FETCH_MORE;
}

/** Moves past the fetched entry. */
export function skipEntry(reader: DictReader): void {
  dropFetchedTexts(reader);
  reader.entry += entrySize(reader.entry);
  reader.rank++;
}

function listEntries(address: usize, from: usize, _: usize): i64 {
  const dict = changetype<Dict>(address);
  let bytes: u32 = 0;
  let rank = <u32>from;
  for (let cursor = seek(dict, rank); cursor != END && bytes < BATCH_BYTES; cursor = advance(dict, cursor, ++rank)) {
    const entry = cursorEntry(cursor);
    copyBytes(SCRATCH_LIST + bytes, entry, entrySize(entry));
    bytes += entrySize(entry);
  }
  return bytes;
}

function beginText(reader: DictReader, field: usize): bool {
  const remote: usize = load<u32>(field);
  const length = remoteTextLength(reader.shard, remote);
  let stored: usize;
  if (length <= TEXT_NODE_MAX) {
    copyFrom(SCRATCH_LIST, reader.shard, blobData(remote), length);
    stored = newText(span(SCRATCH_LIST, length));
  } else {
    stored = newBlobForCopy(length);
    reader.copy = blobData(remote);
    reader.copyTo = blobData(stored);
    reader.copyLeft = length;
  }
  store<u32>(field, <u32>stored);
  return stored != 0;
}

function dropFetchedTexts(reader: DictReader): void {
  while (reader.text != 0) {
    const field = textField(reader.entry, --reader.text);
    if (field != 0) dropText(load<u32>(field), 0);
  }
}

/** A blob for bytes of another shard, or 0. It may use the reserve, as the command would need none on one shard. */
export function newBlobForCopy(length: u32): usize {
  makeSpace(max(BLOB_HEADER + length, SLAB_BLOCK_MAX + 1));
  const blob = allocateRun(BLOB_HEADER + length, state().reservePages);
  if (blob != 0) formatBlob(blob, length);
  return blob;
}
