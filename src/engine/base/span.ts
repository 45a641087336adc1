/** A byte string in one register: bits 0-31 address, 32-62 length, 63 set if the bytes are a whole blob. */
import { equalBytes } from "./bytes";

export type Span = u64;

export const EMPTY_SPAN: Span = 0;
const IS_BLOB: u64 = 0x8000000000000000;

@inline
export function span(data: usize, length: u32): Span {
  return <u64>data | (<u64>length << 32);
}

/** A span whose bytes can be shared instead of copied. `data` follows a blob header (keyspace/blob.ts). */
@inline
export function blobSpan(data: usize, length: u32): Span {
  return span(data, length) | IS_BLOB;
}

@inline
export function spanData(bytes: Span): usize {
  return <usize>bytes;
}

@inline
export function spanLength(bytes: Span): u32 {
  return <u32>(bytes >> 32) & 0x7fffffff;
}

@inline
export function isBlobSpan(bytes: Span): bool {
  return (bytes & IS_BLOB) != 0;
}

@inline
export function equalSpans(a: Span, b: Span): bool {
  return spanLength(a) == spanLength(b) && equalBytes(spanData(a), spanData(b), spanLength(a));
}

/** Orders by length, then by bytes. Negative if `a` comes first. */
export function compareSpans(a: Span, b: Span): i32 {
  const difference = <i32>(spanLength(a) - spanLength(b));
  return difference != 0 ? difference : memory.compare(spanData(a), spanData(b), spanLength(a));
}
