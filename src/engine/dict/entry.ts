/**
 * An entry is one element of a dict: a hash's field with its value, or a set's member, whose value is empty.
 *
 *   u8 length of the name (127: it is a text), bit 7: expires | u8 length of the value (255: it is a text)
 *   name | value | [ i64 expiry in ms ]
 *
 * A text (text.ts) is stored as its u32 address, that of a value with VALUE_FLAGS. Entries are not aligned. An entry's
 * address is valid until the dict changes or `makeSpace` runs; that of a pinned dict, until it is freed.
 */
import { copyBytes, equalBytes } from "../base/bytes";
import { blobSpan, Span, span, spanData, spanLength } from "../base/span";
import { forgetCopy, plainData } from "../compression/copies";
import { bytesSavedBy, countCompressedField, plainLength } from "../compression/value";
import { blobData, blobLength, isShared } from "../keyspace/blob";
import { sizeOf } from "../memory/heap";
import { dropText, newText, shareText } from "./text";

const ENTRY_HEADER: u32 = 2;
const NAME_IS_TEXT: u32 = 127;
const VALUE_IS_TEXT: u32 = 255;
const HAS_EXPIRY: u32 = 128;
/** Compression has looked at the value, and the text has it in compressed form (compression/fields.ts). */
export const VALUE_TRIED: u32 = 1;
export const VALUE_COMPRESSED: u32 = 2;
export const VALUE_FLAGS: u32 = 3;
/** The expiry of an element that has none. */
export const NEVER: i64 = i64.MAX_VALUE;

@inline
function nameCode(entry: usize): u32 {
  return <u32>load<u8>(entry) & NAME_IS_TEXT;
}

@inline
function valueCode(entry: usize): u32 {
  return load<u8>(entry, 1);
}

@inline
function valueStart(entry: usize): usize {
  const code = nameCode(entry);
  return entry + ENTRY_HEADER + select<u32>(4, code, code == NAME_IS_TEXT);
}

@inline
function valueEnd(entry: usize): usize {
  const code = valueCode(entry);
  return valueStart(entry) + select<u32>(4, code, code == VALUE_IS_TEXT);
}

@inline
function textSpan(stored: usize): Span {
  return blobSpan(blobData(stored), blobLength(stored));
}

@inline
export function entryName(entry: usize): Span {
  const code = nameCode(entry);
  return code == NAME_IS_TEXT ? textSpan(load<u32>(entry + ENTRY_HEADER)) : span(entry + ENTRY_HEADER, code);
}

/** Those of a compressed value are the bytes of a plain copy, which are valid only until another is asked for. */
@inline
export function entryValue(entry: usize): Span {
  const code = valueCode(entry);
  return code == VALUE_IS_TEXT ? longValue(entry) : span(valueStart(entry), code);
}

function longValue(entry: usize): Span {
  const value = compressedValue(entry);
  return value == 0 ? textSpan(valueText(entry)) : span(plainData(value), plainLength(value));
}

/** It expands nothing. */
@inline
export function valueLength(entry: usize): u32 {
  if (valueCode(entry) != VALUE_IS_TEXT) return valueCode(entry);
  const value = compressedValue(entry);
  return value == 0 ? blobLength(valueText(entry)) : plainLength(value);
}

/** 0 if the value is no text. */
@inline
export function valueText(entry: usize): usize {
  return valueCode(entry) == VALUE_IS_TEXT ? textIn(valueStart(entry)) : 0;
}

@inline
export function valueFlags(entry: usize): u32 {
  return valueCode(entry) == VALUE_IS_TEXT ? load<u32>(valueStart(entry)) & VALUE_FLAGS : 0;
}

@inline
export function setValueText(entry: usize, stored: usize, flags: u32): void {
  store<u32>(valueStart(entry), <u32>stored | flags);
}

/** The address of the value in the layout of layout/compression.ts, or 0 if it is plain. */
@inline
export function compressedValue(entry: usize): usize {
  return (valueFlags(entry) & VALUE_COMPRESSED) != 0 ? blobData(valueText(entry)) : 0;
}

export function untriedBytes(entry: usize): u32 {
  return valueText(entry) != 0 && valueFlags(entry) == 0 ? blobLength(valueText(entry)) : 0;
}

export function savedBytesOf(entry: usize): i32 {
  return compressedValue(entry) == 0 ? 0 : bytesSavedBy(compressedValue(entry));
}

@inline
export function entryExpires(entry: usize): bool {
  return (<u32>load<u8>(entry) & HAS_EXPIRY) != 0;
}

@inline
export function entryExpiry(entry: usize): i64 {
  return entryExpires(entry) ? load<i64>(valueEnd(entry)) : NEVER;
}

@inline
export function entrySize(entry: usize): u32 {
  return <u32>(valueEnd(entry) - entry) + (<u32>entryExpires(entry) << 3);
}

/** `entrySize` for an entry without texts. */
@inline
export function plainEntrySize(entry: usize): u32 {
  return ENTRY_HEADER + nameCode(entry) + valueCode(entry) + (<u32>entryExpires(entry) << 3);
}

/** The 8 bytes that end with the name of an entry without texts. */
@inline
export function plainNameTail(entry: usize): u64 {
  return load<u64>(entry + ENTRY_HEADER + nameCode(entry) - 8);
}

/** Compares the name of an entry without texts. */
@inline
export function hasPlainName(entry: usize, data: usize, length: u32): bool {
  return nameCode(entry) == length && equalBytes(entry + ENTRY_HEADER, data, length);
}

@inline
export function entryHasTexts(entry: usize): bool {
  return nameCode(entry) == NAME_IS_TEXT || valueCode(entry) == VALUE_IS_TEXT;
}

/** An entry has up to two texts: 0 is its name, 1 its value. */
export const TEXTS_PER_ENTRY: u32 = 2;

/** Where the address of a text is stored; 0 if that part is no text. */
@inline
export function textField(entry: usize, part: u32): usize {
  if (part == 0) return nameCode(entry) == NAME_IS_TEXT ? entry + ENTRY_HEADER : 0;
  return valueCode(entry) == VALUE_IS_TEXT ? valueStart(entry) : 0;
}

/** The text at a result of `textField`. */
@inline
export function textIn(field: usize): usize {
  return load<u32>(field) & ~VALUE_FLAGS;
}

export function dropTextIn(field: usize, leaf: usize): void {
  const stored = textIn(field);
  if ((load<u32>(field) & VALUE_COMPRESSED) != 0 && !isShared(stored)) {
    countCompressedField(blobData(stored), -1);
    forgetCopy(blobData(stored));
  }
  dropText(stored, leaf);
}

export function shareTexts(entry: usize, leaf: usize): void {
  for (let part: u32 = 0; part < TEXTS_PER_ENTRY; part++) {
    const field = textField(entry, part);
    if (field != 0) shareText(textIn(field), leaf);
  }
}

export function dropTexts(entry: usize, leaf: usize): void {
  for (let part: u32 = 0; part < TEXTS_PER_ENTRY; part++) {
    const field = textField(entry, part);
    if (field != 0) dropTextIn(field, leaf);
  }
}

/** Memory used by the entry's texts. */
export function bytesOfTexts(entry: usize): u32 {
  let bytes: u32 = 0;
  for (let part: u32 = 0; part < TEXTS_PER_ENTRY; part++) {
    const field = textField(entry, part);
    if (field != 0) bytes += sizeOf(textIn(field));
  }
  return bytes;
}

/** Writes an entry at `entry`. The caller owns a reference to its texts. Returns false if out of memory. */
export function writeEntry(entry: usize, name: Span, value: Span, expiry: i64): bool {
  store<u16>(entry, min(spanLength(name), NAME_IS_TEXT) | (expiry == NEVER ? 0 : HAS_EXPIRY));
  if (!writePart(entry + ENTRY_HEADER, name, NAME_IS_TEXT)) return false;
  if (!writePart(valueStart(entry), value, VALUE_IS_TEXT)) {
    dropTexts(entry, 0);
    return false;
  }
  store<u8>(entry, min(spanLength(value), VALUE_IS_TEXT), 1);
  if (expiry != NEVER) store<i64>(valueEnd(entry), expiry);
  return true;
}

/** Copies an entry with another expiry. The caller owns a reference to its texts. */
export function copyEntry(to: usize, entry: usize, expiry: i64): void {
  copyBytes(to, entry, <u32>(valueEnd(entry) - entry));
  store<u8>(to, nameCode(entry) | (expiry == NEVER ? 0 : HAS_EXPIRY));
  if (expiry != NEVER) store<i64>(valueEnd(to), expiry);
  shareTexts(to, 0);
}

@inline
function writePart(to: usize, bytes: Span, textFrom: u32): bool {
  if (spanLength(bytes) < textFrom) {
    copyBytes(to, spanData(bytes), spanLength(bytes));
    return true;
  }
  const stored = newText(bytes);
  store<u32>(to, <u32>stored);
  return stored != 0;
}
