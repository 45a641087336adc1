/**
 * Measures and extends a *long string*: one that is the only member of a chunk in a page run. Neither takes time for
 * the bytes that it has already, but both charge the work and leave the records that a scan and a copy would.
 */
import { blobSpan, Span, span, spanData, spanLength } from "../../../base/span";
import { TEXT_NODE_MAX } from "../../../dict/text";
import {
  BLOB_HEADER, blobCapacity, blobData, blobLength, dropBlob, isShared, setBlobLength,
} from "../../../keyspace/blob";
import { entryOf, pageOf } from "../../../memory/pages";
import { overwriteHead, replaceRecord } from "../../../tree/change";
import { isObject, isString, skipString } from "../text/scan";
import { countEscapes, decodedLength, Escapes, stringLength } from "../text/strings";
import { copyInPieces, copyToBlob, hasFailed } from "../work";
import { NO_NODE, Node, nodeIn, rankOfNode, textOf } from "./members";
import { chunkAt, closerAt, headOf, keyAt, numberAt, ownerAt, placeAt, records } from "./records";

/** The page entry of a chunk's run (memory/pages.ts). `free` clears the mark. */
@unmanaged
class Measure {
  run: u32;
  mark: u32;
  escapes: Escapes;
}

const MEASURED: u32 = 0x4e4f534a;
/** A string that has to move gets this part of its length as spare space. */
const SPARE_SHARE: u32 = 8;

/** The long string of a record, or NO_NODE. */
export function longStringAt(rank: u32): Node {
  const place = placeAt(rank);
  if (spanLength(chunkAt(place)) <= TEXT_NODE_MAX || (rank != 0 && numberAt(place) != 1)) return NO_NODE;
  const chunk = spanData(chunkAt(place));
  const value = isObject(chunk) ? skipString(chunk + 1) + 1 : chunk + 1;
  return isString(value) ? nodeIn(rank, value) : NO_NODE;
}

@inline
export function isLongString(value: Node): bool {
  return value == longStringAt(rankOfNode(value));
}

/** A long string without its quotes. */
function insideOf(value: Node): Span {
  return span(textOf(value) + 1, <u32>(closerAt(placeAt(rankOfNode(value))) - textOf(value)) - 2);
}

/** `stringLength` for any string in the document. */
export function storedLength(value: Node): u32 {
  return isLongString(value) ? decodedLength(insideOf(value), escapesOf(value)) : stringLength(textOf(value));
}

@inline
function blobAt(rank: u32): usize {
  return spanData(chunkAt(placeAt(rank))) - BLOB_HEADER;
}

@inline
function measureOf(blob: usize): Measure {
  return changetype<Measure>(entryOf(pageOf(blob)));
}

function remember(blob: usize, escapes: Escapes): void {
  measureOf(blob).mark = MEASURED;
  measureOf(blob).escapes = escapes;
}

function escapesOf(value: Node): Escapes {
  const blob = blobAt(rankOfNode(value));
  if (measureOf(blob).mark == MEASURED) return measureOf(blob).escapes;
  const escapes = countEscapes(insideOf(value));
  if (!hasFailed()) remember(blob, escapes);
  return escapes;
}

/**
 * Appends to a record's long string, in place unless another version has it too. Returns false after a failure; the
 * string is then unchanged. The caller updates the document's size.
 */
export function extendLongString(rank: u32, suffix: Span): bool {
  assert(longStringAt(rank) != NO_NODE);
  const escapes = escapesOf(longStringAt(rank)) + countEscapes(suffix);
  const place = placeAt(rank);
  const head = headOf(ownerAt(place), keyAt(place), numberAt(place));
  // This copies the nodes above the blob if they are shared, so that its own references tell whether it is.
  if (hasFailed() || !overwriteHead(records, rank, head)) return false;
  const old = blobAt(rank);
  const length = blobLength(old) + spanLength(suffix);
  // The closing quote and bracket follow.
  const kept = blobLength(old) - 2;
  const closers = load<u16>(blobData(old) + kept);
  let blob = old;
  if (isShared(old) || length > blobCapacity(old)) {
    blob = copyToBlob(span(blobData(old), kept), length + length / SPARE_SHARE, suffix);
    if (blob == 0) return false;
  } else {
    copyInPieces(blobData(blob) + kept, spanData(suffix), spanLength(suffix));
  }
  store<u16>(blobData(blob) + length - 2, closers);
  setBlobLength(blob, length);
  remember(blob, escapes);
  if (blob == old) return true;
  const isReplaced = replaceRecord(records, rank, head, blobSpan(blobData(blob), length));
  dropBlob(blob);
  return isReplaced;
}

/** Whether `extendLongString` would need no larger block. */
export function hasSpareSpace(rank: u32, bytes: u32): bool {
  return blobLength(blobAt(rank)) + bytes <= blobCapacity(blobAt(rank));
}
