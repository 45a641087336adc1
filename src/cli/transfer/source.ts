/** A source of keys: an RDB file or a running server. */

import { CODEC_REQUESTS } from '../../engine/layout/codec.js';
import type { FileRecords } from '../../lifecycle/snapshot/rdb/file-records.js';
import { Engine, reserveMemory } from '../../shards/wasm/engine.js';
import { compileEngine } from '../../shards/wasm/load.js';
import { fitRecords, type Target } from './fit.js';
import type { Definitions } from './indexes.js';

/** Encoded requests, their number, and the number of keys that they complete. */
export interface Requests {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly keys: number;
}

/** What a source has. */
export interface Survey extends Definitions {
  /** The numbers of keys of unsupported types, by type name. */
  readonly unsupported: Readonly<Record<string, number>>;
  /** Those that have keys. */
  readonly databases: readonly number[];
  /** The sources of the function libraries. */
  readonly libraries: readonly string[];
}

export interface Source {
  /** Reads the whole source. Call this first. */
  survey(): Promise<Survey>;
  /** Yields the requests that create the supported keys, as far as the target can store them. */
  requests(target: Target): Iterable<Requests> | AsyncIterable<Requests>;
  /** The fraction read so far, from 0 to 1; undefined if unknown. */
  readonly share: number | undefined;
}

export function newCodec(): Engine {
  return new Engine(compileEngine(), reserveMemory());
}

/** Converts records in a codec's memory. Without a target nothing is left out, not even expired keys. */
export function requestsOf(engine: Engine, records: FileRecords, target?: Target): Requests {
  const { exports, bytes } = engine;
  const { from, end, value } = target === undefined ? records : fitRecords(engine, records, target);
  const requestsEnd =
    exports.writeRequests(from, end, CODEC_REQUESTS, value?.from ?? 0, target?.hasTags === false) >>> 0;
  return { bytes: bytes.slice(CODEC_REQUESTS, requestsEnd), count: exports.requestCount(), keys: exports.keysSet() };
}
