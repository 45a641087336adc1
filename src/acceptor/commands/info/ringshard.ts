/**
 * INFO ringshard (not in Redis): how requests reach the shards, and one line per shard. Counters run from startup;
 * CONFIG RESETSTAT does not reset them.
 */

import { performance } from 'node:perf_hooks';
import type { Environment } from '../../environment.js';
import type { RequestParts } from '../../internal/parts.js';
import type { Lifecycle } from '../../lifecycle.js';
import { type ShardStats, shardStats } from '../../stats/shard-stats.js';
import { FAILURE_REASONS } from '../../tls/failures.js';
import type { TlsParts } from '../../tls/parts.js';
import type { Fields, Section } from './section.js';

type Parts = Environment & Lifecycle & RequestParts & TlsParts;

function fields({
  config,
  dispatcher,
  ports,
  recoveries,
  tls,
}: Environment & Lifecycle & RequestParts & TlsParts): Fields {
  const { restarts, emptied } = recoveries();
  const { databases, shards } = config.current;
  const figures = ports.map((port) => [port.shard, shardStats(port, databases)] as const);
  const sum = (of: (figures: ShardStats) => number) => figures.reduce((total, [, one]) => total + of(one), 0);
  return {
    shards,
    dispatch: dispatcher.dispatch,
    // Groups of requests that the acceptor ran on a borrowed shard, and groups that it sent through a ring.
    direct_turns: dispatcher.directTurns,
    ring_turns: dispatcher.ringTurns,
    // The same split, counted in commands.
    direct_commands: sum(({ direct }) => direct),
    ring_commands: sum(({ commands, direct }) => commands - direct),
    outstanding_requests: dispatcher.awaited.count,
    shard_restarts: restarts,
    shards_emptied: emptied,
    // Time that the acceptor's event loop was active.
    acceptor_busy_ms: Math.round(performance.eventLoopUtilization().active),
    tls_handshakes: tls.handshakes,
    tls_sessions_resumed: tls.resumed,
    tls_failures: FAILURE_REASONS.map((reason) => `${reason}=${tls.failures.count(reason)}`).join(','),
    ...Object.fromEntries(figures.map(([shard, one]) => [`shard${shard}`, lineOf(one)])),
  };
}

function lineOf(figures: ShardStats): string {
  return [
    `keys=${figures.keys}`,
    `expires=${figures.expires}`,
    `used_bytes=${figures.usedBytes}`,
    `used_pages=${figures.usedPages}`,
    `touched_pages=${figures.touchedPages}`,
    `commands=${figures.commands}`,
    `hits=${figures.hits}`,
    `misses=${figures.misses}`,
    `expired=${figures.expired}`,
    `evicted=${figures.evicted}`,
    `jobs=${figures.jobs}`,
    `suspended=${figures.suspended}`,
    `direct=${figures.direct}`,
    `queued_bytes=${figures.queuedBytes}`,
    `queued_peak_bytes=${figures.queuedPeak}`,
    `backlog_bytes=${figures.backlogBytes}`,
    `doorbells=${figures.rings}`,
    `doorbells_back=${figures.ringsBack}`,
    `moved_blocks=${figures.moved}`,
    `garbage_keys=${figures.garbage}`,
    `busy_usec=${Math.round(figures.busyMicros)}`,
  ].join(',');
}

export const RINGSHARD: Section<Parts> = { names: ['ringshard'], title: 'Ringshard', isDefault: false, fields };
