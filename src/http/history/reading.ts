/** Reads the server's counters and gauges, and makes a point of the history from two such readings. */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { Totals } from '../../acceptor/stats/counters.js';
import { type ShardStats, shardStats } from '../../acceptor/stats/shard-stats.js';
import type { InfoParts } from '../../coordinator/handlers/info/index.js';
import type { PaxosStatus } from '../../rings/messages/registers.js';
import { activityBetween, type Metrics } from './activity.js';
import type { Point } from './series.js';

/** Replies that tell a client what to do next. They are part of normal operation. */
const ROUTINE_ERRORS: ReadonlySet<string> = new Set(['MOVED', 'ASK', 'NOSCRIPT']);

export interface Reading {
  /** `elapsed()`. */
  readonly at: number;
  readonly totals: Totals;
  readonly errors: ReadonlyMap<string, number>;
  readonly metrics: Metrics;
  /** On a busy server the metrics are read some slices later than the totals. */
  readonly metricsAt: number;
  readonly shards: readonly ShardStats[];
  readonly cpuMicros: number;
  readonly restarts: number;
  readonly emptied: number;
  /** Undefined without a log, and while it is replayed. */
  readonly commit: number | undefined;
  readonly paxos: PaxosStatus | undefined;
  /** The last leader that this node of a cluster knew. */
  readonly leader: { readonly name: string; readonly term: number } | undefined;
}

export function* read(server: InfoParts, before: Reading | undefined): Steps<Reading> {
  const { counters, stats, ports, config, cluster, gate } = server;
  const at = server.elapsed();
  const totals = counters.totals();
  const { user, system } = process.cpuUsage();
  const { restarts, emptied } = server.recoveries();
  const commit = gate.isLoading ? undefined : cluster.status?.commitIndex;
  const { leader: name = '', term = 0, paxos } = cluster.status ?? {};
  const leader = cluster.isEnabled && name !== '' ? { name, term } : before?.leader;
  const shards: ShardStats[] = [];
  for (const port of ports) {
    yield;
    shards.push(shardStats(port, config.current.databases));
  }
  yield;
  const errors = stats.errors();
  const metrics = before?.totals.commands === totals.commands ? before.metrics : yield* stats.sinceStart();
  const metricsAt = server.elapsed();
  return {
    at,
    totals,
    errors,
    metrics,
    metricsAt,
    shards,
    cpuMicros: user + system,
    restarts,
    emptied,
    commit,
    paxos,
    leader,
  };
}

/** A counter that has fallen was reset, and has counted from 0 since. */
export function increase(before: number, now: number): number {
  return now >= before ? now - before : now;
}

/** The errors between two readings by their codes, most frequent first. */
export function errorsBetween(before: Reading, now: Reading): [code: string, count: number][] {
  return [...now.errors]
    .map(([code, count]): [string, number] => [code, increase(before.errors.get(code) ?? 0, count)])
    .filter(([code, count]) => count > 0 && !ROUTINE_ERRORS.has(code))
    .sort((a, b) => b[1] - a[1]);
}

export function pointBetween(server: InfoParts, before: Reading, now: Reading, lateMs: number): Point {
  const { config, clients, blocked, cluster } = server;
  const seconds = (now.at - before.at) / 1000;
  const rate = (name: keyof Totals) => increase(before.totals[name], now.totals[name]) / seconds;
  const sum = (name: keyof ShardStats, { shards } = now) => shards.reduce((total, shard) => total + shard[name], 0);
  const shardRate = (name: keyof ShardStats) => Math.max(0, sum(name) - sum(name, before)) / seconds;
  const paxosRate = (of: (paxos: PaxosStatus) => number) =>
    before.paxos && now.paxos && increase(of(before.paxos), of(now.paxos)) / seconds;
  const { top, latency } = activityBetween(
    before.metrics,
    now.metrics,
    Math.max(1, now.metricsAt - before.metricsAt) / 1000,
  );
  const { status } = cluster;
  const figures: Point['figures'] = {
    commands: rate('commands'),
    hits: rate('hits'),
    misses: rate('misses'),
    errors: errorsBetween(before, now).reduce((total, [, count]) => total + count, 0) / seconds,
    bytesIn: rate('bytesIn'),
    bytesOut: rate('bytesOut'),
    evicted: rate('evicted'),
    expired: rate('expired'),
    late: lateMs * 1000,
    cpu: (now.cpuMicros - before.cpuMicros) / 1e6 / seconds,
    used: sum('usedBytes') + server.counters.guestBytes,
    limit: config.current.maxmemory,
    keys: sum('keys'),
    clients: clients.size,
    blocked: blocked.size,
    direct: shardRate('direct'),
    ring: Math.max(0, shardRate('commands') - shardRate('direct')),
    queued: sum('queuedBytes'),
    rings: shardRate('rings'),
    ringsBack: shardRate('ringsBack'),
    commits: now.commit && before.commit && increase(before.commit, now.commit) / seconds,
    pending: status?.pendingEntries,
    lag:
      status?.role === 'leader' ? Math.max(0, ...(cluster.topology()?.nodes ?? []).map(({ lag }) => lag)) : undefined,
    sync: status && status.lastSyncMs * 1000,
    paxosChanges: paxosRate(({ fastChanges, slowChanges }) => fastChanges + slowChanges),
    paxosReads: paxosRate(({ leaseReads, quorumReads }) => leaseReads + quorumReads),
    paxosConflicts: paxosRate(({ conflicts }) => conflicts),
  };
  return { figures: config.current.latencyTracking ? Object.assign(figures, latency) : figures, top };
}
