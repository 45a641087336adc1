/** Reports the most accessed keys by merging the shards' tables (engine/hot). */

import { commandId } from '../../../config/commands/table.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { RequestParts } from '../../internal/parts.js';

interface HotKey {
  /** Truncated to 128 bytes; `keyBytes` is the full length. */
  readonly key: Buffer;
  readonly keyBytes: number;
  readonly database: number;
  /** Rates of all accesses (including misses) and of writes. Both are lower bounds. */
  readonly perSecond: number;
  readonly writesPerSecond: number;
  /** Fraction of all key accesses. */
  readonly share: number;
}

export interface HotKeysReport {
  /** The rate of all key accesses, over roughly the last twenty seconds. */
  readonly perSecond: number;
  /** The largest sampling interval of any shard, in commands. */
  readonly sampledEvery: number;
  /** Hottest first. */
  readonly keys: readonly HotKey[];
}

type Row = readonly [key: Buffer, keyBytes: number, database: number, milli: number, writesMilli: number];
type ShardReport = readonly [totalMilli: number, every: number, rows: readonly Row[]];

/** Maximum keys per report. */
export const HOT_KEYS_MAX = 100;

const HOT = commandId('_hot');
const MILLI = 1000;

export async function hotKeys({ internal, ports }: RequestParts, count: number): Promise<HotKeysReport> {
  const results = await Promise.all(ports.map(({ shard }) => internal.call(shard, HOT, [])));
  // Skip errors, which come from shards that restarted during the call.
  const parsed = results.map(({ payload }) => parseReply(payload)).filter((reply) => Array.isArray(reply));
  const reports = parsed as unknown as ShardReport[];
  const perSecond = reports.reduce((sum, [totalMilli]) => sum + totalMilli, 0) / MILLI;
  const keys = reports
    .flatMap(([, , rows]) => rows)
    .map(
      ([key, keyBytes, database, milli, writesMilli]): HotKey => ({
        key: Buffer.from(key),
        keyBytes,
        database,
        perSecond: milli / MILLI,
        writesPerSecond: Math.min(milli, writesMilli) / MILLI,
        share: perSecond === 0 ? 0 : milli / MILLI / perSecond,
      }),
    )
    .sort((a, b) => b.perSecond - a.perSecond);
  return { perSecond, sampledEvery: Math.max(1, ...reports.map(([, every]) => every)), keys: keys.slice(0, count) };
}
