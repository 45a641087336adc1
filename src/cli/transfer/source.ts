/** A source of keys: an RDB file or a running server. */
import { CODEC_REQUESTS } from '../../engine/layout/codec.js';
import type { FileRecords } from '../../snapshot/rdb/file-records.js';
import type { Engine } from '../../wasm/engine.js';

/** Encoded requests, their number, and the number of keys that they complete. */
export interface Requests {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly keys: number;
}

export interface Source {
  /** Counts the keys of unsupported types, by type name. Scans the whole source. */
  countUnsupported(): Promise<Readonly<Record<string, number>>>;
  /** The sources of the function libraries. Call after `countUnsupported`. */
  libraries(): Promise<readonly string[]>;
  /** Yields the requests that create all other keys. */
  requests(): Iterable<Requests> | AsyncIterable<Requests>;
  /** The fraction read so far, from 0 to 1; undefined if unknown. */
  readonly share: number | undefined;
}

/** Converts records in a codec's memory. TTLs count from `now`. */
export function requestsOf(
  { exports, bytes }: Engine,
  { from, end, value }: FileRecords,
  now: number = Date.now(),
): Requests {
  const requestsEnd = exports.writeRequests(from, end, CODEC_REQUESTS, now, value?.from ?? 0) >>> 0;
  return { bytes: bytes.slice(CODEC_REQUESTS, requestsEnd), count: exports.requestCount(), keys: exports.keysSet() };
}
