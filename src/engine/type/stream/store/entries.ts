/**
 * A stream's entries, one record each. An entry's *strings* are its field names and values, alternating.
 *
 *   ID | tag 1 to SCHEMAS_MAX                 | values           the names are schema number tag - 1
 *   ID | tag SCHEMAS_MAX + bytes of the names | names | values
 *   ID | tag 0 | number of strings                               a large entry: each string is a part
 *
 *   names    number of strings, then each name's length and bytes
 *   values   each value's length and bytes; the last has no length
 */
import { copyBytes } from "../../../base/bytes";
import { EMPTY_SPAN, equalSpans, span, Span, spanData, spanLength } from "../../../base/span";
import { argData, argLength, nextArg } from "../../../command/context";
import { SCRATCH_DRAFT } from "../../../layout/memory";
import { insertRecord, removeRecords } from "../../../tree/change";
import { placeOfRank } from "../../../tree/cursor";
import { headAt, Place, tailAt } from "../../../tree/record";
import { clearTree } from "../../../tree/version";
import {
  appendKey, baseFor, decodeAt, decodeFrom, decodeId, decodeNumber, decodeRecordAt, encodeNumber, KEY_AREA_SIZE, keyId,
  keyNumber, newKey, rankOfKey, wasKeyFound,
} from "./codec";
import { Id, msOf, zeroId } from "./id";
import { entryTree, metaOf, partTree, pendingTree, schemaTree, Stream, streamLength } from "./stream";

/** An entry's weight is its strings' lengths, plus STRING_WEIGHT for each. Above PACKED_WEIGHT_MAX it is large. */
export const STRING_WEIGHT: u32 = 2;
export const PACKED_WEIGHT_MAX: u32 = 4096;
/** The result of a search that finds nothing. */
export const NO_RANK: u32 = u32.MAX_VALUE;

const TAG_LARGE: u32 = 0;
const SCHEMAS_MAX: u32 = 64;
const PACKING_AREA: u32 = SCRATCH_DRAFT + KEY_AREA_SIZE;

/** Its addresses are valid for as long as a Place is (tree/record.ts). */
@unmanaged
export class EntryReader {
  id: Id;
  strings: u32;
  taken: u32;
  /** The next name, or 0 in a large entry; the next value; the end of the last. */
  names: usize;
  values: usize;
  end: usize;
  firstPart: u32;
}

export function entryIdAt(s: Stream, rank: u32): Id {
  decodeRecordAt(entryTree(s), rank, 0);
  return decodeId(s);
}

/** 0-0 if the stream is empty. */
export function firstId(s: Stream): Id {
  return streamLength(s) == 0 ? zeroId() : entryIdAt(s, 0);
}

function entryKey(s: Stream, id: Id): void {
  newKey();
  keyId(s, id);
}

/** The rank of the first entry from `id` on, or after it. */
export function entryRank(s: Stream, id: Id, isAfter: bool): u32 {
  entryKey(s, id);
  return rankOfKey(entryTree(s), isAfter);
}

export function findStreamEntry(s: Stream, id: Id): u32 {
  const rank = entryRank(s, id, false);
  return wasKeyFound() ? rank : NO_RANK;
}

export function openEntry(reader: EntryReader, s: Stream, rank: u32): void {
  openEntryAt(reader, s, placeOfRank(entryTree(s), rank));
}

export function openEntryAt(reader: EntryReader, s: Stream, place: Place): void {
  const head = headAt(place);
  decodeFrom(head);
  reader.id = decodeId(s);
  reader.taken = 0;
  const tag = <u32>decodeNumber();
  if (tag == TAG_LARGE) {
    reader.strings = <u32>decodeNumber();
    reader.names = 0;
    entryKey(s, reader.id);
    reader.firstPart = rankOfKey(partTree(s));
    return;
  }
  const tail = tailAt(place, <u32>(decodeAt - head));
  decodeFrom(spanData(tag > SCHEMAS_MAX ? tail : schemaAt(s, tag - 1)));
  reader.strings = <u32>decodeNumber();
  reader.names = decodeAt;
  reader.values = spanData(tail) + (max(tag, SCHEMAS_MAX) - SCHEMAS_MAX);
  reader.end = spanData(tail) + spanLength(tail);
}

@inline
export function isLargeEntry(reader: EntryReader): bool {
  return reader.names == 0;
}

@inline
export function nextString(reader: EntryReader, s: Stream): Span {
  const i = reader.taken++;
  if (isLargeEntry(reader)) return partAt(s, reader.firstPart + i);
  if (i + 1 == reader.strings) return span(reader.values, <u32>(reader.end - reader.values));
  const isName = (i & 1) == 0;
  decodeFrom(isName ? reader.names : reader.values);
  const length = <u32>decodeNumber();
  if (isName) reader.names = decodeAt + length;
  else reader.values = decodeAt + length;
  return span(decodeAt, length);
}

export function partAt(s: Stream, rank: u32): Span {
  const place = placeOfRank(partTree(s), rank);
  decodeFrom(headAt(place));
  decodeId(s);
  return tailAt(place, <u32>(decodeAt - headAt(place)));
}

/** A reader for the shard's owner, valid until an entry is added. */
@inline
export function scratchReader(): EntryReader {
  return changetype<EntryReader>(PACKING_AREA);
}

function schemaAt(s: Stream, rank: u32): Span {
  return tailAt(placeOfRank(schemaTree(s), rank), 0);
}

/** Adds a schema if there is none for these names, and the table is not full. */
function tagOfNames(s: Stream, names: Span): u32 {
  const schemas = schemaTree(s).count;
  let rank = metaOf(s).lastSchema;
  if (rank < schemas && equalSpans(schemaAt(s, rank), names)) return rank + 1;
  for (rank = 0; rank < schemas && !equalSpans(schemaAt(s, rank), names); ) rank++;
  if (rank == SCHEMAS_MAX) return SCHEMAS_MAX + spanLength(names);
  if (rank == schemas) insertRecord(schemaTree(s), rank, EMPTY_SPAN, names);
  metaOf(s).lastSchema = rank;
  return rank + 1;
}

/** Packs `fields` arguments, skipping one after each. Returns the end. */
function packAlternate(to: usize, arg: usize, fields: u32, omitsLastLength: bool): usize {
  while (true) {
    const length = argLength(arg);
    if (--fields != 0 || !omitsLastLength) to = encodeNumber(to, length);
    copyBytes(to, argData(arg), length);
    to += length;
    if (fields == 0) return to;
    arg = nextArg(nextArg(arg));
  }
}

function newEntryKey(s: Stream, id: Id, tag: u32): void {
  const meta = metaOf(s);
  if (streamLength(s) == 0 && pendingTree(s).count == 0) meta.idBase = baseFor(msOf(id));
  meta.lastId = id;
  meta.entriesAdded += <i64>(meta.entriesAdded != i64.MAX_VALUE);
  entryKey(s, id);
  keyNumber(tag);
}

/** Appends an entry that is not large. Its strings are the arguments from `first` on. */
export function appendPackedEntry(s: Stream, id: Id, first: usize, strings: u32): void {
  const values = packAlternate(encodeNumber(PACKING_AREA, strings), first, strings / 2, false);
  const end = packAlternate(values, nextArg(first), strings / 2, true);
  const tag = tagOfNames(s, span(PACKING_AREA, <u32>values - PACKING_AREA));
  const start: usize = tag > SCHEMAS_MAX ? PACKING_AREA : values;
  newEntryKey(s, id, tag);
  appendKey(entryTree(s), span(start, <u32>(end - start)));
}

/** `appendPart` must follow for each string. */
export function appendLargeEntry(s: Stream, id: Id, strings: u32): void {
  newEntryKey(s, id, TAG_LARGE);
  keyNumber(strings);
  appendKey(entryTree(s));
}

/** The parts of an entry are in order of position, not of bytes. That is safe, since searches compare only the ID. */
export function appendPart(s: Stream, bytes: Span): void {
  entryKey(s, metaOf(s).lastId);
  appendKey(partTree(s), bytes);
}

export function removeStreamEntries(s: Stream, rank: u32, entries: u32): void {
  if (entries == 0) return;
  if (partTree(s).count != 0) {
    entryKey(s, entryIdAt(s, rank));
    const first = rankOfKey(partTree(s));
    entryKey(s, entryIdAt(s, rank + entries - 1));
    removeRecords(partTree(s), first, rankOfKey(partTree(s), true) - first);
  }
  removeRecords(entryTree(s), rank, entries);
  if (streamLength(s) == 0) clearTree(schemaTree(s));
}
