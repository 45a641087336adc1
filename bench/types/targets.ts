/** The targets of bench:types. Ratios are to the better of Redis and Valkey. */

import { ratioOf } from '../support/comparison.js';
import { OURS } from '../support/contestants.js';
import type { Metrics } from '../support/metrics.js';
import { below, type Limits, shareOf, type Target, timesFaster } from '../support/targets.js';
import { BLOOM_WORKLOADS } from './bloom.js';
import { PIPELINES } from './compare.js';
import { JSON_SHARES } from './json.js';

/** The reference for commands over shards: CPU microseconds of a COPY done with messages instead of lent shards. */
const COPY_US = 154;

function target(text: string, figure: string, limits: Limits): Target {
  return { text, figure, server: OURS, ...limits };
}

/** Without a pipeline, system calls dominate, so the required level is GET's ratio in the same run. */
function getRatio(metrics: Metrics, part: string): number {
  return ratioOf(metrics.get(`${part}/GET-p1/per-second`), OURS)?.median ?? 1;
}

function collectionTargets(metrics: Metrics, shape: string, text: string): Target[] {
  return PIPELINES.flatMap((depth) => {
    const limits = depth === 1 ? timesFaster(getRatio(metrics, shape), 1.1) : timesFaster(1.5, 2);
    return ['HSET', 'HGET', 'HMGET', 'SISMEMBER', 'SADD', 'SPOP'].map((name) =>
      target(`${name}, ${text}, pipeline ${depth}`, `${shape}/${name}-p${depth}/per-second`, limits),
    );
  });
}

function shardTargets(depth: number): Target[] {
  const limits = below(COPY_US / 5, COPY_US / 20);
  return ['COPY', 'MSETNX', 'SMOVE'].map((name) =>
    target(`${name} over shards, pipeline ${depth}: CPU (us)`, `shards/${name}-p${depth}/cpu`, limits),
  );
}

function orderedTargets(metrics: Metrics): Target[] {
  const speeds = (part: string, text: string, names: string[], limits: Limits, depth = 16): Target[] =>
    names.map((name) => target(`${name}, ${text}, pipeline ${depth}`, `${part}/${name}-p${depth}/per-second`, limits));
  const updates = ['LPUSH', 'RPUSH', 'LPOP', 'RPOP', 'ZPOPMIN', 'ZINCRBY', 'XADD'];
  const ranges = ['LRANGE-100', 'LRANGE-300', 'LRANGE-600', 'ZRANGE-100', 'XRANGE-100'];
  return [
    ...speeds('ordered-small', 'small keys', [...updates, 'ZADD', 'ZADD-update'], timesFaster(1.5, 2)),
    ...speeds('ordered-large', 'one large key', updates, timesFaster(1.5, 2)),
    ...speeds('ordered-large', 'one large key', ['ZADD', 'ZADD-update', 'ZRANK'], timesFaster(2, 3)),
    ...speeds('ordered-large', 'one large key', ['LINDEX'], timesFaster(20, 100)),
    ...PIPELINES.flatMap((depth) => speeds('ranges', 'one key', ranges, timesFaster(1.2, 1.5), depth)),
    target('jobs through a queue', 'queue/BRPOP-p1/per-second', timesFaster(getRatio(metrics, 'queue'), 1.2)),
    target('resident memory, large sorted set', 'memory/zset/resident', shareOf(0.45, 0.35)),
    target('resident memory, large list', 'memory/list/resident', shareOf(1.05, 1)),
    target('resident memory, large stream', 'memory/stream/resident', shareOf(0.95, 0.85)),
    target('resident memory, pending entries', 'memory/pending/resident', shareOf(0.2, 0.12)),
  ];
}

export function targetsOf(metrics: Metrics): Target[] {
  return [
    ...collectionTargets(metrics, 'small', 'small keys'),
    ...collectionTargets(metrics, 'large', 'one large key'),
    target('resident memory, large hash', 'memory/hash/resident', shareOf(0.7, 0.6)),
    target('resident memory, large set', 'memory/set/resident', shareOf(0.45, 0.35)),
    target('resident memory, small hashes', 'memory/small-hashes/resident', shareOf(0.8, 0.7)),
    target('DEL of a large set: longest step (us)', 'delete/any', below(1000, 300)),
    ...PIPELINES.flatMap(shardTargets),
    target('resident growth during a save (% of the data)', 'save/resident', below(110, 100)),
    ...orderedTargets(metrics),
    ...BLOOM_WORKLOADS.map((name) =>
      target(`${name} against our SADD, pipeline 16`, `bloom/${name}-p16/share`, {
        ...timesFaster(0.5, 1),
        of: 'value',
      }),
    ),
    target('longest wait beside any JSON command (ms)', 'json-long/wait/any', below(20, 2)),
    ...JSON_SHARES.map(([name, base]) => {
      const isWhole = !base.startsWith('JSON');
      const what = isWhole ? `${name} of 1 kB against our ${base}` : `${name} in 1 MB against that in 1 kB`;
      const limits = isWhole ? timesFaster(0.4, 0.7) : timesFaster(0.3, 0.8);
      return target(`${what}, pipeline 16`, `json/${name}-p16/share`, { ...limits, of: 'value' });
    }),
  ];
}
