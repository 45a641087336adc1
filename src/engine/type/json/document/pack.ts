/**
 * Stores text as records (records.ts), and splits the containers that are too large. Ids only rise, so whatever is
 * added here comes after the chunk being written, and leaves the ranks up to that chunk as they are.
 */
import { blobSpan, EMPTY_SPAN, span, Span, spanData, spanLength } from "../../../base/span";
import { TEXT_NODE_MAX } from "../../../dict/text";
import { JSON_TOO_LARGE, OUT_OF_MEMORY } from "../../../generated/texts";
import { blobData, dropBlob } from "../../../keyspace/blob";
import { JSON_SIZE_MAX, RECORD_COST } from "../../../layout/json";
import { insertRecord, overwriteHead, removeRecords, replaceRecord } from "../../../tree/change";
import { NO_PLACE } from "../../../tree/record";
import { clearTree } from "../../../tree/version";
import { IS_STEPPED } from "../mode";
import {
  ARRAY_REFERENCE, byteAt, CLOSE_ARRAY, closerOf, COMMA, isObject, isOpener, OBJECT_REFERENCE, OPEN_ARRAY,
  REFERENCE_BYTES, skipContainer, skipName, skipValue,
} from "../text/scan";
import {
  append, appendByte, appendSpan, charge, contentOf, copyToBlob, fail, hasFailed, isWithinDepth, pace, paceJob, packed,
  WORK_TOKEN,
} from "../work";
import { extendLongString } from "./long-strings";
import { firstMember, nameOf, nextMember, NO_NODE } from "./members";
import {
  chunkAt, COUNTER_MAX, hashOfName, headOf, indexOwner, INLINE_MAX, keyAt, lastRankOf, numberAt, ownedPlace, placeAt,
  rankOf, records, writeReference,
} from "./records";

/** A new chunk is filled up to here, which leaves it space to grow. */
const CHUNK_FILL: u32 = INLINE_MAX / 2;
const NOT_INDEXED: u32 = u32.MAX_VALUE;
/** Adding, replacing or removing a record, beside its bytes. */
export const CHANGE_EFFORT: u32 = 300;

/** The root's head, while the document changes. */
let nextId: u32 = 0;
export let documentBytes: i32 = 0;
/** A counter has reached COUNTER_MAX. */
export let isWornOut: bool = false;

export function beginChange(): void {
  const root = placeAt(0);
  nextId = keyAt(root);
  documentBytes = numberAt(root);
  isWornOut = false;
}

export function endChange(): void {
  if (documentBytes > <i32>JSON_SIZE_MAX) fail(JSON_TOO_LARGE);
  const root = placeAt(0);
  if (hasFailed() || (nextId == keyAt(root) && documentBytes == <i32>numberAt(root))) return;
  check(overwriteHead(records, 0, headOf(0, nextId, max(documentBytes, 0))));
}

/** For the result of a change to the tree. */
@inline
export function check(hasSucceeded: bool): void {
  if (!hasSucceeded) fail(OUT_OF_MEMORY);
}

/** Inserts or replaces a record. The tree would copy a long text in one go, but shares a blob. */
function putChunk(rank: u32, head: Span, text: Span, replaces: bool): void {
  let blob: usize = 0;
  if (IS_STEPPED && spanLength(text) > TEXT_NODE_MAX) {
    blob = copyToBlob(text, spanLength(text));
    if (blob == 0) return;
    text = blobSpan(blobData(blob), spanLength(text));
  }
  check(replaces ? replaceRecord(records, rank, head, text) : insertRecord(records, rank, head, text));
  if (blob != 0) dropBlob(blob);
}

/** Replaces all records. A text of up to INLINE_MAX bytes takes one change, which fails as a whole. */
export function storeDocument(text: Span): void {
  nextId = 1;
  if (records.count > 1 || spanLength(text) > INLINE_MAX) clearTree(records);
  // Containers are added after the root, so it must be there first.
  if (spanLength(text) > INLINE_MAX) check(insertRecord(records, 0, headOf(0, 0, 0), EMPTY_SPAN));
  packRoot(text);
  documentBytes = spanLength(text);
  if (!hasFailed()) putChunk(0, headOf(0, nextId, documentBytes), contentOf(packed()), records.count != 0);
}

/** Leaves the root's tail in `packed()`. */
function packRoot(text: Span): void {
  packed().length = 0;
  appendByte(packed(), OPEN_ARRAY);
  if (spanLength(text) > INLINE_MAX && isOpener(byteAt(spanData(text)))) packValue(spanData(text), 1);
  else appendSpan(packed(), text);
  appendByte(packed(), CLOSE_ARRAY);
}

/** Gives the chunk or root at `rank` an edited text, which is not in the tree. `members` is 0 for an empty chunk. */
export function replaceChunk(rank: u32, owner: u32, text: Span, members: u32): void {
  const position = keyAt(placeAt(rank));
  documentBytes -= spanLength(chunkAt(placeAt(rank))) - 1;
  if (owner == 0) {
    packRoot(span(spanData(text) + 1, spanLength(text) - 2));
    documentBytes += packed().length - 1;
    if (!hasFailed()) putChunk(0, headOf(0, nextId, max(documentBytes, 0)), contentOf(packed()), true);
  } else if (members != 0 && spanLength(text) <= INLINE_MAX) {
    documentBytes += spanLength(text) - 1;
    check(replaceRecord(records, rank, headOf(owner, position, members), text));
  } else {
    check(removeRecords(records, rank, 1));
    packed().length = 0;
    if (members != 0 && !hasFailed()) packChunks(spanData(text), owner, rank, position, position, 1);
  }
}

/** For a chunk with a long string. */
export function extendChunk(rank: u32, suffix: Span): void {
  // The root's nodes are copied first if they are shared, so that `endChange` needs no memory.
  check(overwriteHead(records, 0, headOf(0, nextId, documentBytes)) && extendLongString(rank, suffix));
  documentBytes += spanLength(suffix);
}

/** Appends a value to `packed()`, or a reference to it. Returns the end of the value. */
function packValue(value: usize, depth: u32): usize {
  let end = isOpener(byteAt(value)) ? skipContainer(value, value + INLINE_MAX) : skipValue(value);
  if (end != 0) {
    append(packed(), value, end);
    return end;
  }
  paceJob(INLINE_MAX);
  const owner = (nextId++ << 2) | (isObject(value) ? OBJECT_REFERENCE : ARRAY_REFERENCE);
  if (owner >= COUNTER_MAX) isWornOut = true;
  // The reference stands for the opening bracket; each chunk counts without its own.
  documentBytes -= REFERENCE_BYTES - 1;
  end = packChunks(value, owner, records.count, 0, NOT_INDEXED, depth);
  append(packed(), WORK_TOKEN, writeReference(WORK_TOKEN, owner));
  return end;
}

/**
 * Inserts a container's members as chunks from `rank` and `position` on. If it is an object whose names are in the
 * index already, `indexed` is their position there. Returns the end of the container.
 */
function packChunks(container: usize, owner: u32, rank: u32, position: u32, indexed: u32, depth: u32): usize {
  const start = packed().length;
  let members: u32 = 0;
  let at = container;
  while (isWithinDepth(depth)) {
    const member = at + 1;
    const value = isObject(container) ? skipName(member) : member;
    const before = packed().length;
    appendByte(packed(), members == 0 ? byteAt(container) : COMMA);
    append(packed(), member, value);
    at = packValue(value, depth + 1);
    if (hasFailed()) break;
    let first = start;
    if (members != 0 && packed().length - start >= INLINE_MAX) {
      // A long member gets a chunk of its own, so that changing its neighbours does not copy it.
      insertChunk(start, before, owner, rank++, position, members, indexed);
      position += members;
      members = 0;
      first = before;
      store<u8>(packed().data + first, byteAt(container));
    }
    members++;
    const isLast = byteAt(at) != COMMA;
    if (isLast || first != start || packed().length - start >= CHUNK_FILL) {
      appendByte(packed(), COMMA);
      if (!hasFailed()) insertChunk(first, packed().length - 1, owner, rank++, position, members, indexed);
      position += members;
      members = 0;
      packed().length = start;
    }
    if (isLast) break;
  }
  return at + 1;
}

/** The chunk is in `packed()` from `start` on. Its closing bracket is written at `closer`. */
function insertChunk(start: u32, closer: u32, owner: u32, rank: u32, position: u32, members: u32, indexed: u32): void {
  const chunk = packed().data + start;
  store<u8>(packed().data + closer, closerOf(byteAt(chunk)));
  documentBytes += closer - start;
  if (position >= COUNTER_MAX) isWornOut = true;
  putChunk(rank, headOf(owner, position, members), span(chunk, closer + 1 - start), false);
  pace(CHANGE_EFFORT + closer - start);
  if (!isObject(chunk) || position == indexed) return;
  for (let member = firstMember(chunk); member != NO_NODE && !hasFailed(); member = nextMember(chunk, member)) {
    const hash = hashOfName(nameOf(member));
    if (indexed != NOT_INDEXED) removeFromIndex(owner, hash, indexed);
    addToIndex(owner, hash, position);
  }
}

export function addToIndex(owner: u32, hash: u32, position: u32): void {
  const rank = rankOf(indexOwner(owner), hash);
  check(insertRecord(records, rank, headOf(indexOwner(owner), hash, position), EMPTY_SPAN));
  pace(CHANGE_EFFORT);
}

export function removeFromIndex(owner: u32, hash: u32, position: u32): void {
  for (let rank = rankOf(indexOwner(owner), hash); ; rank++) {
    const entry = ownedPlace(indexOwner(owner), rank);
    if (entry == NO_PLACE || keyAt(entry) != hash) return;
    charge(RECORD_COST);
    if (numberAt(entry) != position) continue;
    check(removeRecords(records, rank, 1));
    pace(CHANGE_EFFORT);
    return;
  }
}

/** Removes the records of a split container, but not those of the containers in it. */
export function removeContainer(owner: u32): void {
  const first = rankOf(owner, 0);
  for (let rank = first, end = lastRankOf(owner) + 1; rank < end; rank++) {
    documentBytes -= spanLength(chunkAt(placeAt(rank))) - 1;
    paceJob(RECORD_COST);
  }
  documentBytes += REFERENCE_BYTES - 1;
  const last = lastRankOf((owner & 3) == OBJECT_REFERENCE ? indexOwner(owner) : owner);
  check(removeRecords(records, first, last + 1 - first));
  pace(CHANGE_EFFORT);
}
