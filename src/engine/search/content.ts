/**
 * A document's *content*: its indexed values, in the form in which queries test them. The fields follow one another.
 *
 *   TAG, TEXT   a sequence of terms (text.ts)
 *   NUMERIC     an f64 for each value
 *   GEO         an f64 for each position, its geohash
 *   VECTOR      for JSON the floats of each vector. A hash has its one in that form itself
 *
 * It is put together in the buffers of the JSON commands, which no command is using meanwhile.
 */
import { copyBytes, copyLong } from "../base/bytes";
import { parseDouble, parseLooseDouble } from "../base/parse-double";
import { EMPTY_SPAN, Span, span, spanData, spanLength } from "../base/span";
import { entryExpiry, entryValue, NEVER } from "../dict/entry";
import { earliestExpiry, findLiveEntry } from "../dict/expiry";
import { OUT_OF_MEMORY } from "../generated/texts";
import { expiryOf, flagsOf, VOLATILE } from "../keyspace/item";
import {
  DOCUMENT_BYTES_MAX, FAILED_NUMBER, FAILED_POSITION, FAILED_SIZE, FAILED_TYPE, FAILED_VECTOR, FIELD_GEO, FIELD_NUMERIC,
  FIELD_SORTS_FOLDED, FIELD_TAG, FIELD_TEXT, FIELD_VECTOR, SORT_TEXT_MAX,
} from "../layout/search";
import { allocateWork } from "../memory/heap";
import { recordsOf } from "../module/value";
import { TreeValue } from "../tree/header";
import { isOnMap, positionCode } from "../type/geo/grid";
import { firstMember, nextMember, NO_NODE, textOf } from "../type/json/document/members";
import { useRecords } from "../type/json/document/records";
import { compilePath } from "../type/json/path/compile";
import { matchAt, matchCount, selectAll } from "../type/json/path/select";
import { COMMA, isArray, isBoolean, isNull, isNumber, isString, skipValue } from "../type/json/text/scan";
import { decodeString } from "../type/json/text/strings";
import {
  beginSlice, beginWork, contentOf, endOf, endWork, fail, failure, hasFailed, matches, mayContinue, packed, reserve,
  TAKES_LONG, temporary, workDone,
} from "../type/json/work";
import { dictOf, treesOf } from "../value/value";
import { addEffort } from "./effort";
import { Field, fieldAt, fieldCount, hasFieldFlag, hasTerms, Schema } from "./schema";
import {
  countTerms, endOfSpan, foldCase, termBytesFor, TEXT_SCRATCH_END, trimSpaces, writeBoundary, writeTags, writeWords,
} from "./text";
import { areFinite } from "./vectors";

/** Followed in memory by a u32 for each field, the offset of its end with the bit PRESENT, and then by the fields. */
@unmanaged
export class Content {
  /** The document may change by itself from this time on. */
  expiresAt: i64;
  /** 0, or FAILED_... << 8 | the first field that could not be read. The others are there regardless. */
  failure: u32;
  /** Its words, each counted with its field's weight as a whole number of at least 1. */
  length: u32;
}

const ENDS: u32 = <u32>offsetof<Content>();
const PRESENT: u32 = 1 << 31;
/** In the units of layout/json.ts. It allows the longest document to be rendered, and the longest texts to be read. */
const PATH_WORK_MAX: i64 = 160_000_000;

/** A document of a million words then has a length that fits a u32. */
const LENGTH_WEIGHT_MAX: f64 = 4096;

// The types of values. A hash's values are raw.
const RAW_VALUE: u32 = 0;
const STRING_VALUE: u32 = 1;
const NUMBER_VALUE: u32 = 2;
const BOOLEAN_VALUE: u32 = 3;
const OTHER_VALUE: u32 = 4;

type Visit = (schema: Schema, field: Field, value: Span, type: u32) => void;

/** Of the document that is being read: its next expiry, the bytes of its values, and FAILED_... for this field. */
let expiresAt: i64 = 0;
let valueBytes: u64 = 0;
let problem: u32 = 0;
let fieldStart: u32 = 0;
/** The field's matches that are arrays, and whether one of them is no whole vector. */
let arrays: u32 = 0;
let isRagged = false;
let sortText: Span = 0;

@inline
function endEntry(content: Content, number: u32): u32 {
  return load<u32>(changetype<usize>(content) + (number << 2), ENDS);
}

@inline
export function isPresent(content: Content, number: u32): bool {
  return (endEntry(content, number) & PRESENT) != 0;
}

/** Redis would index such a document, unlike one with any other failure. */
@inline
export function isOversized(content: Content): bool {
  return content.failure >> 8 == FAILED_SIZE;
}

export function fieldBytes(schema: Schema, content: Content | null, number: u32): Span {
  if (content == null) return EMPTY_SPAN;
  const start = number == 0 ? ENDS + (fieldCount(schema) << 2) : endEntry(content, number - 1) & ~PRESENT;
  return span(changetype<usize>(content) + start, (endEntry(content, number) & ~PRESENT) - start);
}

/** The floats of a field's vectors. `item` is the document whose content this is; JSON does not need it. */
export function vectorsOf(schema: Schema, content: Content, number: u32, item: usize): Span {
  if (!isPresent(content, number)) return EMPTY_SPAN;
  if (schema.isJson) return fieldBytes(schema, content, number);
  return entryValue(findLiveEntry(dictOf(item), fieldAt(schema, number).path, 0));
}

export function beginReading(): void {
  beginWork();
  beginSlice(PATH_WORK_MAX);
}

/** Returns false if memory has run out. */
export function endReading(): bool {
  addEffort(<u32>workDone);
  endWork();
  return failure != OUT_OF_MEMORY;
}

/** Makes `matches()` what a path selects. Call between `beginReading` and `endReading`. */
export function selectIn(document: TreeValue, path: Span): void {
  useRecords(recordsOf(document));
  matches().length = 0;
  selectAll(compilePath(path));
}

/** Calls `visit` for each value of a field. Returns false if the field is missing. */
function visitValues(schema: Schema, field: Field, item: usize, time: i64, visit: Visit): bool {
  addEffort(200);
  if (!schema.isJson) {
    const entry = findLiveEntry(dictOf(item), field.path, time);
    if (entry == 0) return false;
    expiresAt = min(expiresAt, entryExpiry(entry));
    visit(schema, field, entryValue(entry), RAW_VALUE);
    return true;
  }
  let isFound = false;
  selectIn(treesOf(item), field.path);
  for (let i: u32 = 0; i < matchCount() && !hasFailed(); i++) {
    const value = matchAt(i).value;
    isFound = isFound || !isNull(textOf(value));
    if (!isArray(textOf(value))) {
      visitJson(schema, field, textOf(value), visit);
      continue;
    }
    const before = packed().length;
    for (let at = firstMember(value); at != NO_NODE && mayContinue(32); at = nextMember(value, at)) {
      visitJson(schema, field, textOf(at), visit);
    }
    arrays++;
    isRagged = isRagged || packed().length - before != field.dimensions << 2;
  }
  return isFound;
}

function visitJson(schema: Schema, field: Field, value: usize, visit: Visit): void {
  if (isString(value)) {
    visit(schema, field, decodeString(value, temporary()), STRING_VALUE);
  } else if (isNumber(value) || isBoolean(value)) {
    visit(schema, field, span(value, <u32>(skipValue(value) - value)), isNumber(value) ? NUMBER_VALUE : BOOLEAN_VALUE);
  } else if (!isNull(value)) {
    visit(schema, field, EMPTY_SPAN, OTHER_VALUE);
  }
}

/** The content of a document at a time, in a block for the caller to free. Null if out of memory. */
export function readContent(schema: Schema, item: usize, time: i64): Content | null {
  const buffer = packed();
  const head = ENDS + (fieldCount(schema) << 2);
  let firstFailure: u32 = 0;
  let length: u64 = 0;
  beginReading();
  buffer.length = head;
  expiresAt = (flagsOf(item) & VOLATILE) != 0 ? expiryOf(item) : NEVER;
  valueBytes = 0;
  for (let number: u32 = 0; number < fieldCount(schema); number++) {
    const field = fieldAt(schema, number);
    fieldStart = buffer.length;
    problem = arrays = 0;
    isRagged = false;
    const isFound = !hasFailed() && visitValues(schema, field, item, time, appendValue);
    const hasFloats = isFound && problem == 0 && field.kind == FIELD_VECTOR && schema.isJson;
    if (hasFloats) checkVectors(field, contentOf(buffer, fieldStart), isRagged ? 1 : max<u32>(arrays, 1));
    if (hasFailed()) problem = FAILED_SIZE;
    if (problem != 0) buffer.length = fieldStart;
    if (field.kind == FIELD_TEXT) {
      length += <u64>countTerms(contentOf(buffer, fieldStart)) * <u32>min(max(field.weight, 1), LENGTH_WEIGHT_MAX);
    }
    if (problem != 0 && firstFailure == 0) firstFailure = (problem << 8) | number;
    store<u32>(buffer.data + (number << 2), buffer.length | (isFound && problem == 0 ? PRESENT : 0), ENDS);
  }
  const content = changetype<Content | null>(failure == OUT_OF_MEMORY ? 0 : allocateWork(buffer.length));
  if (content != null) {
    copyLong(changetype<usize>(content), buffer.data, buffer.length);
    // A hash goes with its last field, which need not be an indexed one.
    const mayVanish = !schema.isJson && dictOf(item).expiring == dictOf(item).count;
    content.expiresAt = mayVanish ? min(expiresAt, earliestExpiry(dictOf(item))) : expiresAt;
    content.failure = firstFailure;
    content.length = <u32>min<u64>(length, u32.MAX_VALUE);
  }
  endReading();
  return content;
}

function appendValue(schema: Schema, field: Field, value: Span, type: u32): void {
  const buffer = packed();
  const isText = type <= STRING_VALUE;
  if (field.kind <= FIELD_TEXT && !hasTerms(field)) return;
  valueBytes += type == NUMBER_VALUE ? 4 : spanLength(value) + 1;
  if (valueBytes > DOCUMENT_BYTES_MAX) fail(TAKES_LONG);
  if (hasFailed() || !reserve(buffer, field.kind <= FIELD_TEXT ? termBytesFor(spanLength(value)) + 5 : 8)) return;
  let end = endOf(buffer);
  if (field.kind == FIELD_TAG && (isText || type == BOOLEAN_VALUE)) {
    end = writeTags(end, value, field);
  } else if (field.kind == FIELD_TEXT && isText) {
    end = writeWords(buffer.length == fieldStart ? end : writeBoundary(end), value, schema, field);
  } else if (field.kind == FIELD_GEO && isText) {
    end = writeNumber(end, geohashOf(value), FAILED_POSITION);
  } else if (field.kind == FIELD_NUMERIC && (type == RAW_VALUE || type == NUMBER_VALUE)) {
    end = writeNumber(end, numberOf(value, type), FAILED_NUMBER);
  } else if (field.kind == FIELD_VECTOR && type == RAW_VALUE) {
    checkVectors(field, value, 1);
  } else if (field.kind == FIELD_VECTOR && type == NUMBER_VALUE) {
    store<f32>(end, <f32>numberOf(value, type));
    end += 4;
  } else {
    problem = FAILED_TYPE;
  }
  addEffort(field.kind == FIELD_VECTOR && type == RAW_VALUE ? field.dimensions : 10 * spanLength(value));
  buffer.length = <u32>(end - buffer.data);
}

function checkVectors(field: Field, floats: Span, count: u32): void {
  const numbers = count * field.dimensions;
  const isValid = spanLength(floats) == numbers << 2 && areFinite(spanData(floats), numbers);
  if (!isValid) problem = FAILED_VECTOR;
}

function writeNumber(to: usize, number: f64, problemOfNaN: u32): usize {
  if (isNaN(number)) problem = problemOfNaN;
  store<f64>(to, number);
  return to + 8;
}

function numberOf(text: Span, type: u32): f64 {
  if (type == RAW_VALUE) return parseDouble(spanData(text), spanLength(text));
  return parseLooseDouble(spanData(text), spanLength(text));
}

/** A longitude and a latitude, with a comma or a space between them. NaN if it is no position. */
function geohashOf(value: Span): f64 {
  const text = trimSpaces(spanData(value), endOfSpan(value));
  const end = endOfSpan(text);
  let at = spanData(text);
  while (at < end && <u32>load<u8>(at) != COMMA && load<u8>(at) != 0x20) at++;
  const longitude = numberOf(span(spanData(text), <u32>(at - spanData(text))), RAW_VALUE);
  at = spanData(trimSpaces(at, end));
  const latitude = numberOf(trimSpaces(at < end && <u32>load<u8>(at) == COMMA ? at + 1 : at, end), RAW_VALUE);
  return isOnMap(longitude, latitude) ? <f64>positionCode(longitude, latitude) : NaN;
}

/**
 * The start of a TAG or TEXT field's first value, until the next call. Without a value it is EMPTY_SPAN, which differs
 * from an empty text.
 */
export function sortTextOf(schema: Schema, field: Field, item: usize, time: i64): Span {
  sortText = EMPTY_SPAN;
  beginReading();
  visitValues(schema, field, item, time, keepFirst);
  endReading();
  return hasFieldFlag(field, FIELD_SORTS_FOLDED) ? foldCase(sortText) : sortText;
}

function keepFirst(_: Schema, __: Field, value: Span, type: u32): void {
  if (sortText != EMPTY_SPAN || type == OTHER_VALUE) return;
  sortText = span(TEXT_SCRATCH_END, min(spanLength(value), SORT_TEXT_MAX));
  copyBytes(TEXT_SCRATCH_END, spanData(value), spanLength(sortText));
}
