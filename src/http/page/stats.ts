/** `/dashboard/figures`: the present state, for the dashboard. The past is in history/. */

import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../acceptor/lifecycle.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import { memoryStats } from '../../acceptor/stats/memory-stats.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import { shardStats } from '../../acceptor/stats/shard-stats.js';
import { diskCacheFields } from '../../coordinator/handlers/info/disk-cache.js';
import { clusterDocument } from '../../coordinator/topology/document.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import { VERSION } from '../../version.js';
import { withEscapes } from '../json/escapes.js';
import { dashboardMayWrite } from '../key-access.js';

type Parts = Environment & Lifecycle & RequestParts & ClientParts & StatsParts & ClusterParts;

const SLOW_ENTRIES = 12;
const WORD_MAX = 60;

/** The response, as src/http/browser/dashboard reads it. */
export type DashboardStats = ReturnType<typeof dashboardStats> extends Steps<infer Stats> ? Stats : never;

/** With `whyNoKeys`, the slow log is left out: its commands have keys and values. */
export function* dashboardStats(server: Parts, whyNoKeys: string | null) {
  const { config, counters, clients, blocked, ports, stats, slowLog, since, now, toWallClock, elapsed } = server;
  const { databases, maxmemory, maxmemoryPolicy } = config.current;
  const time = now();
  const { hits, misses, expired, evicted, commands, rejected, bytesIn, bytesOut } = counters.totals();
  const { used, resident } = memoryStats(server);
  yield;
  const shards: ReturnType<typeof statsOf>[] = [];
  for (const port of ports) {
    shards.push(statsOf(port, databases));
    yield;
  }
  const cluster = clusterDocument(server) ?? null;
  const partitioning = server.groups.document() ?? null;
  yield;
  return {
    version: VERSION,
    time: toWallClock(time),
    uptimeMs: elapsed() - since,
    totals: { hits, misses, expired, evicted, commands, rejected, bytesIn, bytesOut },
    memory: { used, resident, max: maxmemory, policy: maxmemoryPolicy },
    diskCache: diskCacheFields(server.diskCounters) ?? null,
    clients: { connected: clients.size, blocked: blocked.size, max: config.current.maxclients },
    shards,
    lane: server.dispatcher.lane,
    keys: shards.reduce((sum, { keys }) => sum + keys, 0),
    databases,
    commands: Object.fromEntries(
      [...stats.metrics()].map(([name, { calls, micros, failed }]) => [name, { calls, micros, failed }]),
    ),
    slow: slowLog
      .newest(whyNoKeys === null ? SLOW_ENTRIES : 0)
      .map(({ id, at, amount: micros, words, address, name }) => ({
        id,
        at,
        micros,
        address,
        name,
        words: words.map((word) => shortened(withEscapes(Buffer.from(word)))).join(' '),
      })),
    slowMicros: config.current.slowlogLogSlowerThan,
    cluster,
    partitioning,
    whyNoKeys,
    mayWrite: whyNoKeys === null && dashboardMayWrite(server),
  };
}

function shortened(word: string): string {
  return word.length > WORD_MAX ? `${word.slice(0, WORD_MAX)}…` : word;
}

function statsOf(port: ShardPort, databases: number) {
  const { keys, usedBytes, queuedBytes, queuedPeak, suspended, commands, ...rest } = shardStats(port, databases);
  const { direct, rings, ringsBack, busyMicros } = rest;
  const ring = { queuedBytes, queuedPeak, rings, ringsBack };
  return { shard: port.shard, keys, usedBytes, suspended, commands, direct, busyMicros, ...ring };
}
