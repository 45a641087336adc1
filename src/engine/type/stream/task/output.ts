/** Writes IDs, names and entries into a task's reply. */
import { moveBytes } from "../../../base/bytes";
import { writeUnsigned } from "../../../base/decimal";
import { isBlobSpan, Span, span, spanData, spanLength } from "../../../base/span";
import { SCRATCH_TEXT } from "../../../layout/memory";
import { placeOfRank, stepPlace } from "../../../tree/cursor";
import { replySpan } from "../../../value/read";
import { COPY_MAX, ensureSpace, moveOut, out } from "../../../wire/reply";
import { array, bulk, bulkHeader, integer, nilArray } from "../../../wire/resp";
import {
  findStreamEntry, isLargeEntry, nextString, NO_RANK, openEntryAt, partAt, scratchReader,
} from "../store/entries";
import { Id, msOf, seqOf } from "../store/id";
import { entryTree } from "../store/stream";
import { spendBudget, hasBudget, StreamTask } from "./task";

/** The cost of a string, beside its bytes. */
const STRING_COST: u32 = 24;
const PART_COST: u32 = 96;
const CRLF: u16 = 0x0a0d;

/** Neighbouring IDs differ only in the last digits of their milliseconds, so the digits before those are remembered. */
const LOW_MS: u64 = 10000;
let knownHigh: u64 = 0;
let firstDigits: u64 = 0;
let laterDigits: u64 = 0;
let knownLength: u32 = 0;

@inline
function writeMs(to: usize, ms: u64): usize {
  const high = ms / LOW_MS;
  if (high == 0) return writeUnsigned(to, ms);
  if (high != knownHigh) {
    knownHigh = high;
    knownLength = <u32>(writeUnsigned(to, high) - to);
    firstDigits = load<u64>(to);
    laterDigits = load<u64>(to, 8);
  }
  store<u64>(to, firstDigits);
  store<u64>(to, laterDigits, 8);
  const low = <u32>(ms - high * LOW_MS);
  const digits = (low / 1000) | ((low / 100 % 10) << 8) | ((low / 10 % 10) << 16) | ((low % 10) << 24);
  store<u32>(to + knownLength, digits | 0x30303030);
  return to + knownLength + 4;
}

/** Valid until the next call. */
export function textOfId(id: Id): Span {
  const dash = writeMs(SCRATCH_TEXT, msOf(id));
  store<u8>(dash, 0x2d);
  return span(SCRATCH_TEXT, <u32>writeUnsigned(dash + 1, seqOf(id)) - SCRATCH_TEXT);
}

export function replyId(id: Id): void {
  const digits = textOfId(id);
  bulk(spanData(digits), spanLength(digits));
}

/** For a record's tail or an argument. */
export function replyName(name: Span): void {
  if (isBlobSpan(name)) {
    spendBudget(replySpan(name));
  } else {
    bulk(spanData(name), spanLength(name));
    spendBudget(spanLength(name));
  }
}

export function replyTotal(task: StreamTask): void {
  integer(task.total);
}

/** Has entries written before the next phase runs. The current phase must write nothing more. */
export function sendEntries(task: StreamTask, rank: u32, entries: u32): void {
  task.entryRank = rank;
  task.entriesLeft = entries;
}

/** The same for one entry. If it has been deleted, its fields are null. */
export function sendEntryWithId(task: StreamTask, id: Id): void {
  const rank = findStreamEntry(task.stream, id);
  if (rank != NO_RANK) return sendEntries(task, rank, 1);
  array(2);
  replyId(id);
  nilArray();
}

/** A reply phase: the entries in the loop's range, as an array. */
export function replyEntryRange(task: StreamTask): void {
  array(task.end - task.rank);
  sendEntries(task, task.isReversed ? task.end - 1 : task.rank, task.end - task.rank);
}

@inline
export function hasDueOutput(task: StreamTask): bool {
  return (task.entriesLeft | task.partsLeft) != 0;
}

export function writeDueOutput(task: StreamTask): void {
  if (task.partsLeft != 0) return writePart(task);
  const s = task.stream;
  const reader = scratchReader();
  const direction = task.isReversed ? -1 : 1;
  let place = placeOfRank(entryTree(s), task.entryRank);
  while (true) {
    openEntryAt(reader, s, place);
    task.entriesLeft--;
    task.entryRank += direction;
    array(task.hasDeliveryInfo ? 4 : 2);
    replyId(reader.id);
    array(reader.strings);
    if (isLargeEntry(reader)) break;
    let cost = (reader.strings + 2) * STRING_COST;
    for (let left = reader.strings; left != 0; left--) {
      const bytes = nextString(reader, s);
      bulk(spanData(bytes), spanLength(bytes));
      cost += spanLength(bytes);
    }
    spendBudget(cost);
    if (task.entriesLeft == 0 || !hasBudget()) return;
    place = stepPlace(entryTree(s), place, direction, task.entryRank);
  }
  task.partRank = reader.firstPart;
  task.partsLeft = reader.strings;
}

function writePart(task: StreamTask): void {
  const bytes = partAt(task.stream, task.partRank);
  spendBudget(PART_COST);
  if (task.isRemote) copyPiece(task, bytes);
  else replyName(bytes);
  if (task.partOffset != 0) return;
  task.partRank++;
  task.partsLeft--;
}

/** Resets `partOffset` after the last piece. */
function copyPiece(task: StreamTask, bytes: Span): void {
  const length = min(spanLength(bytes) - task.partOffset, COPY_MAX);
  if (task.partOffset == 0) bulkHeader(spanLength(bytes));
  if (!ensureSpace(length + 2)) return;
  moveBytes(out, spanData(bytes) + task.partOffset, length);
  moveOut(out + length);
  spendBudget(length);
  task.partOffset += length;
  if (task.partOffset != spanLength(bytes)) return;
  store<u16>(out, CRLF);
  moveOut(out + 2);
  task.partOffset = 0;
}
