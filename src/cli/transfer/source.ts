/** A source of keys: an RDB file or a running server. */

import { CODEC_REQUESTS } from '../../engine/layout/codec.js';
import { areaOf } from '../../lifecycle/snapshot/rdb/areas.js';
import type { FileRecords } from '../../lifecycle/snapshot/rdb/file-records.js';
import { MODULE_FIELD } from '../../lifecycle/snapshot/rdb/types.js';
import { Engine } from '../../shards/wasm/engine.js';
import { compileEngine } from '../../shards/wasm/load.js';
import { reserveMemory } from '../../shards/wasm/memory.js';
import { fitRecords, type Target } from './fit.js';
import type { Definitions } from './indexes.js';
import type { Omissions } from './omissions.js';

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
  /** Names what the source's user may not list. */
  readonly unlisted: readonly string[];
}

export interface Source {
  /** Reads the whole source. Call this first. */
  survey(): Promise<Survey>;
  /** Yields the requests that create the supported keys, as far as the target can store them. */
  requests(target: Target): Iterable<Requests> | AsyncIterable<Requests>;
  /** The fraction read so far, from 0 to 1; undefined if unknown. */
  readonly share: number | undefined;
}

/** Counts what the survey shows cannot be copied, and throws unless that is allowed. */
export function omitUncopyable({ unsupported, unlisted, hasForeignIndexes }: Survey, omissions: Omissions): void {
  omissions.add(unsupported);
  for (const what of unlisted) omissions.unseen(what);
  // A file shows such indexes only as its module fields.
  if (hasForeignIndexes && !(MODULE_FIELD in unsupported)) omissions.unseen('search indexes of Redis or Valkey');
  omissions.assertAllowed();
}

export function newCodec(): Engine {
  return new Engine(compileEngine(), reserveMemory());
}

/** Converts records in a codec's memory. Without a target nothing is left out, not even expired keys. */
export function requestsOf(engine: Engine, records: FileRecords, target?: Target): Requests {
  const { exports, bytes } = engine;
  const { from, end, value } = target === undefined ? records : fitRecords(engine, records, target);
  const { hasTags = true, hasTransactions = true, leaderless = -1 } = target ?? {};
  const requestsEnd = exports.writeRequests(from, end, value?.from ?? 0, !hasTags, hasTransactions, leaderless) >>> 0;
  const start = areaOf(engine, CODEC_REQUESTS, 0);
  return { bytes: bytes.slice(start, requestsEnd), count: exports.requestCount(), keys: exports.keysSet() };
}
