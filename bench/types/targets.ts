/** The targets of bench:types. Ratios are to Redis, unless the text names the baseline. */
import { countText } from '../support/format.js';
import type { Metrics } from '../support/metrics.js';
import { ratios, spreadOf } from '../support/statistics.js';
import { below, type Limits, shareOf, type Target, timesFaster } from '../support/targets.js';
import { PIPELINES } from './compare.js';
import { BASELINE, OURS, PEER } from './context.js';

/** The reference for commands over shards: CPU microseconds of a COPY done with messages instead of lent shards. */
const COPY_US = 154;

function target(text: string, figure: string, limits: Limits, peer = PEER): Target {
  return { text, figure, server: OURS, peer, ...limits };
}

/** Without a pipeline, system calls dominate, so the required level is GET's ratio in the same run. */
function collectionTargets(metrics: Metrics, shape: string, text: string): Target[] {
  const get = metrics.get(`${shape}/GET-p1/per-second`)?.samples;
  const getRatio = spreadOf(ratios(get?.[OURS] ?? [], get?.[PEER] ?? []))?.median ?? 1;
  return PIPELINES.flatMap((depth) => {
    const limits = depth === 1 ? timesFaster(getRatio, 1.1) : timesFaster(1.5, 2);
    return ['HSET', 'HGET', 'HMGET', 'SISMEMBER', 'SADD', 'SPOP'].map((name) =>
      target(`${name}, ${text}, pipeline ${depth}`, `${shape}/${name}-p${depth}/per-second`, limits),
    );
  });
}

function stringTargets(shards: number): Target[] {
  return PIPELINES.flatMap((depth) =>
    ['GET', 'SET'].map((name) => {
      const text = `${name} against the baseline, ${countText(shards, 'shard')}, pipeline ${depth}`;
      return target(text, `strings-${shards}/${name}-p${depth}/per-second`, timesFaster(1, 1.05), BASELINE);
    }),
  );
}

function shardTargets(depth: number): Target[] {
  const limits = below(COPY_US / 5, COPY_US / 20);
  return ['COPY', 'MSETNX', 'SMOVE'].map((name) =>
    target(`${name} over shards, pipeline ${depth}: CPU (us)`, `shards/${name}-p${depth}/cpu`, limits),
  );
}

export function targetsOf(metrics: Metrics): Target[] {
  return [
    ...collectionTargets(metrics, 'small', 'small keys'),
    ...collectionTargets(metrics, 'large', 'one large key'),
    ...[1, 4].flatMap(stringTargets),
    target('resident memory, large hash', 'memory/hash/resident', shareOf(0.7, 0.6)),
    target('resident memory, large set', 'memory/set/resident', shareOf(0.45, 0.35)),
    target('resident memory, small hashes', 'memory/small-hashes/resident', shareOf(0.8, 0.7)),
    target('GET p99.9 beside long commands', 'long/loop/p999', shareOf(1 / 20, 1 / 100)),
    target('DEL of a large set: longest step (us)', 'delete/any', below(1000, 300)),
    ...PIPELINES.flatMap(shardTargets),
    target('resident growth during a save (% of the data)', 'save/resident', below(110, 100)),
  ];
}
