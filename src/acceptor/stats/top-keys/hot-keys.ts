/** The keys that are asked for most, of all shards. Each shard keeps a table of its own (engine/hot). */

import { commandId } from '../../../commands/table.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { RequestParts } from '../../internal/parts.js';

interface HotKey {
  /** At most 128 bytes of it; `keyBytes` is its whole length. */
  readonly key: Buffer;
  readonly keyBytes: number;
  readonly database: number;
  /** Accesses, hits or not, and those of them that were commands which write. Never more than there were. */
  readonly perSecond: number;
  readonly writesPerSecond: number;
  /** Part of all accesses to keys. */
  readonly share: number;
}

export interface HotKeysReport {
  /** Accesses to keys, over the last twenty seconds or so. */
  readonly perSecond: number;
  /** One of so many commands is looked at, by the shard that looks least. */
  readonly sampledEvery: number;
  /** Hottest first. */
  readonly keys: readonly HotKey[];
}

type Row = readonly [key: Buffer, keyBytes: number, database: number, milli: number, writesMilli: number];
type ShardReport = readonly [totalMilli: number, every: number, rows: readonly Row[]];

/** Most keys that a report can have. */
export const HOT_KEYS_MAX = 100;

const HOT = commandId('_hot');
const MILLI = 1000;

export async function hotKeys({ internal, ports }: RequestParts, count: number): Promise<HotKeysReport> {
  const results = await Promise.all(ports.map(({ shard }) => internal.call(shard, HOT, [])));
  // A shard that was restarted meanwhile answers with an error, and has nothing to tell.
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
