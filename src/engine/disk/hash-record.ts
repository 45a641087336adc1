/**
 * The record of a hash in the large form: its header, then each entry as it is stored, followed by its texts.
 *
 *   Dict | ( entry | ( u32 length | bytes of a text )... )...
 *
 * Compressed values stay compressed. The addresses in an entry mean nothing any more.
 */
import { copyBytes, copyLong } from "../base/bytes";
import { span } from "../base/span";
import { countCompressedField } from "../compression/value";
import { advance, cursorEntry, END, seek } from "../dict/cursor";
import {
  dropTextIn, entryName, entrySize, textField, textIn, TEXTS_PER_ENTRY, VALUE_COMPRESSED, VALUE_FLAGS,
} from "../dict/entry";
import { Dict, hashOfName, Trie } from "../dict/header";
import { newLeaf } from "../dict/leaf";
import { newText } from "../dict/text";
import { putInTrie, releaseTrie } from "../dict/trie";
import { blobData, blobLength } from "../keyspace/blob";
import { blockSize } from "../memory/slab";

const HEADER: u32 = <u32>offsetof<Dict>();
/** Room for about the entries of a framework's cache item. */
const FIRST_LEAF_BYTES: u32 = 256;

/** Writes the record at `to`, unless that is 0. Returns its size. */
export function writeHashRecord(trie: Trie, to: usize): u64 {
  if (to != 0) copyBytes(to, changetype<usize>(trie), HEADER);
  let size: u64 = HEADER;
  for (let rank: u32 = 0, cursor = seek(trie, 0); cursor != END; cursor = advance(trie, cursor, ++rank)) {
    const entry = cursorEntry(cursor);
    if (to != 0) copyBytes(to + <usize>size, entry, entrySize(entry));
    size += entrySize(entry);
    for (let part: u32 = 0; part < TEXTS_PER_ENTRY; part++) {
      if (textField(entry, part) == 0) continue;
      const text = textIn(textField(entry, part));
      if (to != 0) {
        store<u32>(to + <usize>size, blobLength(text));
        copyLong(to + <usize>size + 4, blobData(text), blobLength(text));
      }
      size += 4 + blobLength(text);
    }
  }
  return size;
}

/** Builds the hash of an intact record, which it changes. Returns false, and leaves nothing to release, without memory. */
export function readHashRecord(trie: Trie, record: usize, bytes: u32): bool {
  memory.fill(changetype<usize>(trie), 0, offsetof<Trie>());
  trie.type = changetype<Dict>(record).type;
  trie.encoding = changetype<Dict>(record).encoding;
  trie.root = newLeaf(FIRST_LEAF_BYTES, 0);
  if (trie.root == 0) return false;
  trie.bytes = blockSize(trie.root);
  let at = record + HEADER;
  while (at != 0 && at < record + bytes) at = readEntry(trie, at);
  assert(at == 0 || (at == record + bytes && trie.count == changetype<Dict>(record).count));
  if (at == 0) releaseTrie(trie);
  return at != 0;
}

/** Returns the next entry, or 0 if out of memory. */
function readEntry(trie: Trie, entry: usize): usize {
  let at = entry + entrySize(entry);
  let parts: u32 = 0;
  for (; parts < TEXTS_PER_ENTRY; parts++) {
    const field = textField(entry, parts);
    if (field == 0) continue;
    const text = newText(span(at + 4, load<u32>(at)));
    if (text == 0) break;
    const flags = load<u32>(field) & VALUE_FLAGS;
    if ((flags & VALUE_COMPRESSED) != 0) countCompressedField(blobData(text), 1);
    store<u32>(field, <u32>text | flags);
    at += 4 + load<u32>(at);
  }
  const isPut = parts == TEXTS_PER_ENTRY && putInTrie(trie, hashOfName(entryName(entry)), entry) >= 0;
  for (let part: u32 = 0; part < parts; part++) if (textField(entry, part) != 0) dropTextIn(textField(entry, part), 0);
  return isPut ? at : 0;
}
