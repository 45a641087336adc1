/**
 * The log entry (log-entry.ts, LOG_WRITES) with the write commands that scripts and transactions have called in a dry run.
 * It is valid only as the successor of the entry whose state that run saw, its *base*. Anywhere else every node skips it,
 * so it takes effect at most once and needs no origin. The header's time is that of the run. Its boot and sequence let the
 * writer recognise it.
 *
 *   payload    f64 index of the base | u32 the writer's limit on strings (string-max.ts) | u32 bytes of the segments
 *              segments, then scripts
 *   segment    u32 size, with header | u8 database | u8 protocol | u8 1: never logged (transactions/session/recording.ts) | u8 0
 *              frames (engine/layout/batch.ts) with inline arguments. Their versions count up from 0 through the entry
 *   script     40 bytes SHA-1 | u32 bytes of the source, 0 if an earlier entry has it | source, padded to 8
 */
import { ENTRY_HEADER, ENTRY_KIND, LOG_WRITES } from './log-entry.js';

export const WRITES_BASE = ENTRY_HEADER;
export const WRITES_STRING_MAX = WRITES_BASE + 8;
export const WRITES_BYTES = WRITES_STRING_MAX + 4;
export const WRITES_SEGMENTS = WRITES_BYTES + 4;

export const SEGMENT_SIZE = 0;
export const SEGMENT_DATABASE = 4;
export const SEGMENT_PROTOCOL = 5;
export const SEGMENT_IS_LOCAL = 6;
export const SEGMENT_HEADER = 8;

export function isWrites(data: Uint8Array): boolean {
  return data[ENTRY_KIND] === LOG_WRITES && data.length >= WRITES_SEGMENTS;
}

export function baseOf(data: Uint8Array): number {
  return new DataView(data.buffer, data.byteOffset, data.length).getFloat64(WRITES_BASE, true);
}
