/**
 * A text is a name or value that is too long for its entry. It never changes, and is addressed as a blob. A text of up
 * to TEXT_NODE_MAX bytes is a node, whose last two header words serve as the blob header; a longer one is a real blob.
 */
import { moveBytes } from "../base/bytes";
import { isBlobSpan, Span, spanData, spanLength } from "../base/span";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, isShared, shareBlob } from "../keyspace/blob";
import { allocateRun, sizeOf } from "../memory/heap";
import { allocateNode, freeNode, NODE_TEXT, releaseNode, shareNode } from "../memory/node";
import { SLAB_BLOCK_MAX } from "../memory/slab";
import { countUnowned } from "../snapshot/allowance";
import { FOR_WORK } from "../memory/margin";

const NODE_PREFIX: u32 = 8;
export const TEXT_NODE_MAX: u32 = SLAB_BLOCK_MAX - NODE_PREFIX - BLOB_HEADER;

@inline
export function isTextNode(stored: usize): bool {
  return blobLength(stored) <= TEXT_NODE_MAX;
}

@inline
export function nodeOfText(stored: usize): usize {
  return stored - NODE_PREFIX;
}

@inline
export function textOfNode(node: usize): usize {
  return node + NODE_PREFIX;
}

/** Returns a reference to a text with these bytes, or 0 if out of memory. */
export function newText(bytes: Span): usize {
  const length = spanLength(bytes);
  let stored: usize;
  if (length <= TEXT_NODE_MAX) {
    const node = allocateNode(NODE_PREFIX + BLOB_HEADER + length, NODE_TEXT, 1);
    if (node == 0) return 0;
    stored = textOfNode(node);
  } else if (isBlobSpan(bytes)) {
    stored = spanData(bytes) - BLOB_HEADER;
    shareBlob(stored);
    countUnowned(sizeOf(stored));
    return stored;
  } else {
    stored = allocateRun(BLOB_HEADER + length, FOR_WORK);
    if (stored == 0) return 0;
    countUnowned(sizeOf(stored));
  }
  formatBlob(stored, length);
  moveBytes(blobData(stored), spanData(bytes), length);
  return stored;
}

export function shareText(stored: usize, leaf: usize): void {
  if (isTextNode(stored)) shareNode(nodeOfText(stored), leaf);
  else shareBlob(stored);
}

export function dropText(stored: usize, leaf: usize): void {
  if (isTextNode(stored)) {
    if (releaseNode(nodeOfText(stored), leaf)) freeNode(nodeOfText(stored));
    return;
  }
  if (!isShared(stored)) countUnowned(-<i64>sizeOf(stored));
  dropBlob(stored);
}
