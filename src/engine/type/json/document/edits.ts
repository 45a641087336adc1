/**
 * A write first plans edits to the unchanged document, and then applies them all. An edit replaces a range of one
 * record by a text in `inserts()`. One inside a range that another removes is left out. Of several at one place, one
 * is kept.
 */
import { equalSpans, Span, span, spanData, spanLength } from "../../../base/span";
import { frameBound } from "../../../command/bound";
import { JSON_TOO_LARGE, SOURCE_GREW } from "../../../generated/texts";
import { EDIT_COST, JSON_SIZE_MAX, RECORD_COST, REMOVED_BYTES_PER_UNIT, RENUMBER_COST } from "../../../layout/json";
import { overwriteHead } from "../../../tree/change";
import { NO_PLACE } from "../../../tree/record";
import {
  ARRAY_REFERENCE, byteAt, closerOf, COMMA, findReference, isCloser, isObject, isOpener, isReference, REFERENCE_BYTES,
  skipTo, skipValue,
} from "../text/scan";
import {
  append, appendByte, appendSpan, contentOf, countOf, dropped, edits, endOf, fail, hasFailed, inserts, isWithinDepth,
  mayContinue, output, pace, paceJob, push, recordAt, reserve, setCount, sortRecords, spend, temporary,
} from "../work";
import { hasSpareSpace, isLongString, longStringAt } from "./long-strings";
import {
  countMembers, elementAt, firstMember, movedTo, nameOf, nextMember, NO_NODE, Node, nodeIn, rankOfNode, rootNode,
  textOf,
} from "./members";
import {
  addToIndex, beginChange, CHANGE_EFFORT, check, documentBytes, endChange, extendChunk, isWornOut, removeContainer,
  removeFromIndex, replaceChunk, storeDocument,
} from "./pack";
import {
  chunkAt, closerAt, hashOfName, headOf, INLINE_MAX, keyAt, lastRankOf, numberAt, openerOf, ownedPlace, ownerAt,
  placeAt, rankOf, records, referredOwner,
} from "./records";
import { renderCompact } from "./render";

/** A part of `inserts()`: its offset in bits 0-31, and its length. */
export type Insert = u64;
const NOTHING: Insert = 0;
/** One pass over an edit, or over a record's head. */
const EDIT_EFFORT: u32 = 20;

@unmanaged
class Edit {
  /** Sorts the edits: the offset in the chunk times two, plus one if it removes anything; and the chunk's rank. */
  order: u32;
  rank: u32;
  insert: Insert;
  removed: u32;
  /** 1 if it adds or removes members, and may leave a comma too many. */
  changesMembers: u32;
}

@unmanaged
class Dropped {
  owner: u64;
}

/** What has been appended to `inserts()` since it had this length. */
@inline
export function insertSince(start: u32): Insert {
  return span(start, inserts().length - start);
}

export function insertOf(text: Span): Insert {
  const start = inserts().length;
  appendSpan(inserts(), text);
  return insertSince(start);
}

function plan(start: Node, end: usize, insert: Insert, changesMembers: bool): void {
  const edit = push<Edit>(edits());
  edit.rank = rankOfNode(start);
  edit.removed = <u32>(end - textOf(start));
  edit.order = (<u32>(textOf(start) - spanData(chunkAt(placeAt(edit.rank)))) << 1) | <u32>(edit.removed != 0);
  edit.insert = insert;
  edit.changesMembers = <u32>changesMembers;
  mayContinue(EDIT_COST);
}

export function replaceValue(value: Node, insert: Insert): void {
  plan(value, skipValue(textOf(value)), insert, false);
}

/** `insert` is the inside of a normalized string. */
export function extendString(value: Node, insert: Insert): void {
  const start = textOf(value);
  const isLong = isLongString(value);
  const quote = (isLong ? skipTo(start, closerAt(placeAt(rankOfNode(value)))) : skipValue(start)) - 1;
  // The charge for a long string has taken no time.
  if (isLong) spend(-<i64>(quote - start));
  plan(movedTo(value, quote), quote, insert, false);
}

export function removeMember(member: Node, value: Node): void {
  plan(member, skipValue(textOf(value)), NOTHING, true);
}

/** Adds members before a member, or at the end for NO_NODE. `insert` begins and ends with a comma. */
export function addMembers(container: Node, before: Node, insert: Insert): void {
  if (before == NO_NODE) before = closerNode(container);
  if (before != NO_NODE) {
    plan(before, textOf(before), insert, true);
    return;
  }
  // A split container that has lost all its chunks becomes text again.
  const opener = openerOf(referredOwner(textOf(container)));
  const start = inserts().length;
  if (!reserve(inserts(), spanLength(insert))) return;
  const members = inserts().data + spanData(insert);
  appendByte(inserts(), opener);
  append(inserts(), members + 1, members + spanLength(insert) - 1);
  appendByte(inserts(), closerOf(opener));
  replaceValue(container, insertSince(start));
}

/** The last closing bracket of a container's text or chunks; NO_NODE if it has neither. */
function closerNode(container: Node): Node {
  if (!isReference(textOf(container))) return movedTo(container, skipValue(textOf(container)) - 1);
  const owner = referredOwner(textOf(container));
  const rank = lastRankOf(owner);
  return ownedPlace(owner, rank) == NO_PLACE ? NO_NODE : nodeIn(rank, closerAt(placeAt(rank)));
}

/** Removes the elements from index `first` up to `end`, which may be the length. */
export function removeElements(array: Node, first: u32, end: u32): void {
  let from = first < end ? elementAt(array, first) : NO_NODE;
  if (from == NO_NODE) return;
  let to = elementAt(array, end);
  if (to == NO_NODE) to = closerNode(array);
  for (let rank = rankOfNode(from); rank < rankOfNode(to) && !hasFailed(); rank++) {
    plan(from, closerAt(placeAt(rank)), NOTHING, true);
    from = nodeIn(rank + 1, spanData(chunkAt(placeAt(rank + 1))) + 1);
  }
  if (from < to) plan(from, textOf(to), NOTHING, true);
}

@inline
export function editCount(): u32 {
  return countOf<Edit>(edits());
}

@inline
function editAt(index: u32): Edit {
  return recordAt<Edit>(edits(), index);
}

@inline
function startOf(edit: Edit): u32 {
  return edit.order >> 1;
}

/** Sorts the edits, leaves out those without effect, and lists the split containers that the others remove. */
export function settleEdits(): void {
  if (hasFailed()) return;
  sortRecords<Edit>(edits());
  let kept: u32 = 0;
  for (let i: u32 = 0; i < editCount() && !hasFailed(); i++) {
    const edit = editAt(i);
    paceJob(EDIT_EFFORT);
    if (kept != 0 && covers(editAt(kept - 1), edit)) continue;
    const start = spanData(chunkAt(placeAt(edit.rank))) + startOf(edit);
    listDropped(start, start + edit.removed, 0);
    keepEdit(kept++, i);
  }
  setCount<Edit>(edits(), kept);
  if (dropped().length == 0 || hasFailed()) return;
  sortRecords<Dropped>(dropped());
  // Owners ascend with the ranks.
  kept = 0;
  for (let i: u32 = 0, next: u32 = 0; i < editCount(); i++) {
    const owner = ownerAt(placeAt(editAt(i).rank));
    paceJob(EDIT_EFFORT);
    while (next + 1 < countOf<Dropped>(dropped()) && droppedAt(next) < owner) next++;
    if (droppedAt(next) != owner) keepEdit(kept++, i);
  }
  setCount<Edit>(edits(), kept);
}

@inline
function covers(earlier: Edit, edit: Edit): bool {
  if (earlier.rank != edit.rank) return false;
  return earlier.order == edit.order || startOf(edit) < startOf(earlier) + earlier.removed;
}

@inline
function keepEdit(to: u32, from: u32): void {
  if (to != from) memory.copy(changetype<usize>(editAt(to)), changetype<usize>(editAt(from)), offsetof<Edit>());
}

@inline
function droppedAt(index: u32): u32 {
  return <u32>recordAt<Dropped>(dropped(), index).owner;
}

function listDropped(at: usize, end: usize, depth: u32): void {
  if (!isWithinDepth(depth) || !mayContinue(<u32>(end - at) / REMOVED_BYTES_PER_UNIT)) return;
  for (at = findReference(at, end); at < end && !hasFailed(); at = findReference(at + REFERENCE_BYTES, end)) {
    const owner = referredOwner(at);
    push<Dropped>(dropped()).owner = owner;
    for (let rank = rankOf(owner, 0); mayContinue(RECORD_COST) && ownedPlace(owner, rank) != NO_PLACE; rank++) {
      listDropped(spanData(chunkAt(placeAt(rank))), closerAt(placeAt(rank)), depth + 1);
    }
  }
}

/** Whether the only edit appends to a long string. No check of the work follows it, so applying it charges nothing. */
@inline
function extendsLongString(): bool {
  const edit = editAt(0);
  return editCount() == 1 && (edit.removed | edit.changesMembers) == 0 && longStringAt(edit.rank) != NO_NODE;
}

/**
 * Whether the settled edits only replace one short record, or use a long string's spare space, and change the root's
 * head. With the memory that `openTrees` has provided for, that cannot fail halfway, and so needs no draft.
 */
export function areEditsLocal(): bool {
  const rank = editAt(0).rank;
  if (dropped().length != 0 || editAt(editCount() - 1).rank != rank) return false;
  let inserted: u64 = 0;
  for (let i: u32 = 0; i < editCount(); i++) {
    if (rank != 0 && editAt(i).changesMembers != 0) return false;
    inserted += spanLength(editAt(i).insert);
  }
  const fits = inserted + spanLength(chunkAt(placeAt(rank))) <= INLINE_MAX
    || (extendsLongString() && hasSpareSpace(rank, <u32>inserted));
  return fits && inserted + numberAt(placeAt(0)) <= JSON_SIZE_MAX;
}

/** Applies the settled edits. Unless they are local, a failure leaves the records half changed. */
export function applyEdits(): void {
  let inserted: u64 = 0;
  for (let i: u32 = 0; i < editCount(); i++) {
    inserted += spanLength(editAt(i).insert);
    paceJob(1);
  }
  // Members are inserted with a comma that they may not keep.
  if (inserted > JSON_SIZE_MAX + editCount()) fail(JSON_TOO_LARGE);
  else if (editCount() > 1 && <f64>inserted > frameBound()) fail(SOURCE_GREW);
  beginChange();
  if (extendsLongString()) {
    extendChunk(editAt(0).rank, span(inserts().data + spanData(editAt(0).insert), <u32>inserted));
  } else {
    // Backwards, so that the ranks of the remaining edits stay valid.
    for (let end = editCount(); end != 0 && !hasFailed(); ) end = editContainer(end);
  }
  for (let i: u32 = 0; i < countOf<Dropped>(dropped()) && !hasFailed(); i++) {
    if (i == 0 || droppedAt(i) != droppedAt(i - 1)) removeContainer(droppedAt(i));
  }
  endChange();
}

/** Stores a changed draft anew if it has become small, or its counters high. */
export function tidyDocument(): void {
  if (hasFailed() || !(isWornOut || (records.count > 1 && documentBytes <= <i32>INLINE_MAX / 2))) return;
  output().length = 0;
  renderCompact(rootNode());
  if (!hasFailed()) storeDocument(contentOf(output()));
}

/** Applies the edits before `end` that have the same owner. Returns the first of them. */
function editContainer(end: u32): u32 {
  const owner = ownerAt(placeAt(editAt(end - 1).rank));
  let rank: u32;
  let position: u32;
  let hasShifted = false;
  do {
    rank = editAt(end - 1).rank;
    position = keyAt(placeAt(rank));
    let first = end - 1;
    while (first != 0 && editAt(first - 1).rank == rank) first--;
    hasShifted = editChunk(owner, first, end) || hasShifted;
    end = first;
  } while (end != 0 && !hasFailed() && ownerAt(placeAt(editAt(end - 1).rank)) == owner);
  if (hasShifted && (owner & 3) == ARRAY_REFERENCE) renumber(owner, rank, position);
  return end;
}

/** Gives an array's chunks from `rank` on the indexes of their first elements. */
function renumber(owner: u32, rank: u32, index: u32): void {
  for (let place = ownedPlace(owner, rank); place != NO_PLACE; place = ownedPlace(owner, ++rank)) {
    if (!mayContinue(RENUMBER_COST)) return;
    spend(EDIT_EFFORT);
    const members = numberAt(place);
    if (keyAt(place) != index) check(overwriteHead(records, rank, headOf(owner, index, members)));
    index += members;
  }
}

/** Returns whether the number of the chunk's members has changed. */
function editChunk(owner: u32, first: u32, end: u32): bool {
  const rank = editAt(first).rank;
  const place = placeAt(rank);
  const old = spanData(chunkAt(place));
  let changesMembers = false;
  let mayHaveComma = false;
  let at = old;
  output().length = 0;
  for (let i = first; i < end; i++) {
    const edit = editAt(i);
    paceJob(EDIT_EFFORT);
    join(at, old + startOf(edit), mayHaveComma);
    mayHaveComma = edit.changesMembers != 0;
    changesMembers = changesMembers || mayHaveComma;
    const insert = inserts().data + spanData(edit.insert);
    join(insert, insert + spanLength(edit.insert), mayHaveComma);
    at = old + startOf(edit) + edit.removed;
  }
  join(at, closerAt(place) + 1, mayHaveComma);
  if (!pace(CHANGE_EFFORT + output().length / 4)) return false;

  const before = numberAt(place);
  const isCounted = changesMembers && owner != 0;
  const members = isCounted ? countMembers(output().data) : before;
  if (isCounted && isObject(old)) updateIndex(owner, rank);
  if (!hasFailed()) replaceChunk(rank, owner, contentOf(output()), members);
  return members != before;
}

/** Appends to `output()`. Between members, it drops a comma that has no member on one side. */
function join(from: usize, to: usize, isBetweenMembers: bool): void {
  if (isBetweenMembers && from != to && !hasFailed()) {
    const last = byteAt(endOf(output()) - 1);
    if (byteAt(from) == COMMA && (last == COMMA || isOpener(last))) from++;
    else if (last == COMMA && isCloser(byteAt(from))) output().length--;
  }
  append(output(), from, to);
}

/** Compares the names of a chunk with those of its new text in `output()`, where added ones come last. */
function updateIndex(owner: u32, rank: u32): void {
  const position = keyAt(placeAt(rank));
  // A copy, because changing the index may move the chunk.
  temporary().length = 0;
  appendSpan(temporary(), chunkAt(placeAt(rank)));
  if (hasFailed()) return;
  const old = temporary().data;
  const edited = output().data;
  let next = firstMember(edited);
  for (let member = firstMember(old); member != NO_NODE && !hasFailed(); member = nextMember(old, member)) {
    if (next != NO_NODE && equalSpans(nameOf(member), nameOf(next))) next = nextMember(edited, next);
    else removeFromIndex(owner, hashOfName(nameOf(member)), position);
  }
  for (; next != NO_NODE && !hasFailed(); next = nextMember(edited, next)) {
    addToIndex(owner, hashOfName(nameOf(next)), position);
  }
}

/** Settles and applies the planned edits to a draft. Returns whether any had an effect. */
export function editDraft(): bool {
  settleEdits();
  if (hasFailed() || editCount() == 0) return false;
  applyEdits();
  tidyDocument();
  return true;
}
