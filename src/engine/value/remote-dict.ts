/** Reads a dict on another shard (cross-shard/remote.ts) without copying it whole. */
import { copyBytes, equalBytes } from "../base/bytes";
import { firstOf, Pair, pair, secondOf } from "../base/pair";
import { Span, spanData, spanLength } from "../base/span";
import { countCompressedField } from "../compression/value";
import { branchSlot, childAt, isBranch } from "../dict/branch";
import { advance, cursorEntry, END, seek } from "../dict/cursor";
import {
  compressedValue, dropTextIn, entryHasTexts, entryName, entrySize, setValueText, textField, TEXTS_PER_ENTRY, valueFlags,
  valueText,
} from "../dict/entry";
import { Dict, hashOfName, Trie } from "../dict/header";
import { leafCount, leafEntry, leafHash, lowerBound } from "../dict/leaf";
import { freeDict, pinDict } from "../dict/version";
import { BLOB_HEADER } from "../keyspace/blob";
import { SCRATCH_LIST, SCRATCH_LIST_SIZE } from "../layout/memory";
import { keepUntilEnd } from "../cross-shard/part";
import { copyFrom, onShard } from "../cross-shard/remote";
import { allocateWork, free } from "../memory/heap";
import { FETCH_DONE, FETCH_FAILED, localizeText, remoteTextLength, stepTextCopy, TextCopy } from "./remote-text";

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
export class DictReader extends TextCopy {
  dict: usize;
  /** The current entry's rank and address, and the end of the buffered entries. */
  rank: u32;
  entry: usize;
  end: usize;
  /** The entry's texts before this one refer to this memory, the others to the dict's. */
  text: u32;
  /** The flags of its value, which the entry lacks while the copy of that is incomplete. */
  flags: u32;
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

/** Makes `reader.entry`, which must exist, an entry of this memory. A long text takes several calls, and may evict. */
export function fetchEntry(reader: DictReader): u32 {
  if (reader.entry == reader.end) {
    const bytes = <u32>onShard(reader.shard, listEntries, reader.dict, reader.rank);
    reader.entry = changetype<usize>(reader) + offsetof<DictReader>();
    reader.end = reader.entry + bytes;
    copyFrom(reader.entry, reader.shard, SCRATCH_LIST, bytes);
  }
  if (!entryHasTexts(reader.entry)) return FETCH_DONE;
  const entry = reader.entry;
  if (reader.text == 0 && valueFlags(entry) != 0) {
    reader.flags = valueFlags(entry);
    setValueText(entry, valueText(entry), 0);
  }
  for (; reader.copyLeft == 0 && reader.text < TEXTS_PER_ENTRY; reader.text++) {
    const field = textField(entry, reader.text);
    if (field != 0 && !localizeText(reader, field)) return FETCH_FAILED;
  }
  const result = stepTextCopy(reader);
  if (result == FETCH_DONE && reader.flags != 0) {
    setValueText(entry, valueText(entry), reader.flags);
    reader.flags = 0;
    if (compressedValue(entry) != 0) countCompressedField(compressedValue(entry), 1);
  }
  return result;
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

function dropFetchedTexts(reader: DictReader): void {
  while (reader.text != 0) {
    const field = textField(reader.entry, --reader.text);
    if (field != 0) dropTextIn(field, 0);
  }
}
