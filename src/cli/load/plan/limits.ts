/** Derived limits of a plan. */
import type { Protocol } from './target.js';
import type { Segment, Word } from './workload.js';

/** 65535 minus the IP and UDP headers. */
const MAX_DATAGRAM_BYTES = 65_507;
/** memcached's UDP frame header. */
const FRAME_HEADER_BYTES = 8;
/** `set `, ` 0 `, ten digits of expiry, a space, five digits of length, and two line ends. */
const SET_LINE_BYTES = 4 + 3 + 10 + 1 + 5 + 4;

export const MAX_DATAGRAM_REQUEST = MAX_DATAGRAM_BYTES - FRAME_HEADER_BYTES;

/** The largest value whose `set` fits into a datagram. */
export function maxDatagramValue(keyBytes: number): number {
  return MAX_DATAGRAM_REQUEST - SET_LINE_BYTES - keyBytes;
}

/** A number in decimal, with its sign. */
const NUMBER_BYTES = 21;
/** The length of a data block and two line ends. */
const BLOCK_BYTES = 1 + 8 + 4;

/** Upper bound of the size of a memcached command. */
export function maxCommandBytes(words: readonly Word[], keyBytes: number, valueBytes: number): number {
  const lengthOf = (segment: Segment): number => {
    if (segment.kind === 'text') return Buffer.byteLength(segment.text);
    if (segment.kind === 'int' || segment.kind === 'sequence') return NUMBER_BYTES;
    const bytes = segment.kind === 'key' ? keyBytes : (segment.bytes ?? valueBytes);
    return segment.base64 === true ? Math.ceil(bytes / 3) * 4 : bytes;
  };
  return words.flat().reduce((sum, segment) => sum + lengthOf(segment), words.length + BLOCK_BYTES);
}

/** Default pipeline depth of an open loop. */
export function openLoopPipeline(protocol: Protocol, connectionsPerThread: number): number {
  if (protocol === 'http') return 1;
  const usual = protocol === 'memcached-udp' ? 64 : 1024;
  return Math.min(usual, Math.floor(MAX_IN_FLIGHT / connectionsPerThread));
}

/** Per thread. Each in-flight request takes up to two 32-byte entries of the load engine's 4 GiB. */
export const MAX_IN_FLIGHT = 8_000_000;

/** Per thread. Tracking a key's versions takes 16 bytes of the load engine's memory. */
export const MAX_VERIFIED_KEYS = 100_000_000;

/** Of the files of `--values`. Each thread has a copy. */
export const MAX_FILES_BYTES = 256 * 1024 ** 2;

/** Of a trace's line, and of the request that it becomes: the largest value, with room for its key. */
export const MAX_LINE_BYTES = 17 * 1024 ** 2;

/** A blocked connection keeps a buffer for the largest request, in the load engine's 4 GiB. */
export const MAX_TRACE_CONNECTIONS = 200;

/** Size of a verified value's header. */
export const MIN_VERIFIED_BYTES = 16;

/** The load engine's operation table has 64 entries. The rest are reserved for requests before the run. */
export const MAX_OPERATIONS = 60;
