/** Health checks for supervisors and load balancers: /livez, /readyz and /healthz. */

import type { ClientParts } from '../acceptor/clients/parts.js';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { Lifecycle } from '../acceptor/lifecycle.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { StatsParts } from '../acceptor/stats/parts.js';
import type { ClusterParts } from '../coordinator/topology/parts.js';
import { VERSION } from '../version.js';

type Parts = Environment & Lifecycle & RequestParts & SchedulingParts & ClientParts & StatsParts & ClusterParts;

interface Health {
  readonly status: number;
  readonly body: object;
}

/** Always 200: any response proves that the event loop is running. */
export function liveness(): Health {
  return { status: 200, body: { status: 'ok' } };
}

/** Whether the server can serve requests. With `noLeader`, only shutdown and the node's own disk count as not ready. */
export function readiness(server: Parts, noLeader = false): Health {
  const status = statusOf(server, noLeader);
  const { missing = '' } = server.cluster.status ?? {};
  const reason = status === 'no leader' && missing !== '' ? { reason: missing } : {};
  return { status: status === 'ok' ? 200 : 503, body: { status, ...reason } };
}

export function statusOf(
  { isLeaving, gate, cluster, groups }: Lifecycle & SchedulingParts & ClusterParts,
  noLeader = false,
): string {
  if (isLeaving()) return 'stopping';
  if (gate.isTooSmall) return 'too small';
  if (gate.isBroken) return 'log failed';
  if (cluster.trouble === 'disk hangs') return cluster.trouble;
  if (noLeader) return 'ok';
  if (groups.guests.hasFailedLog) return 'log failed';
  if (groups.membership.hasLeft) return 'left the cluster';
  if (groups.membership.unplaced !== undefined) return 'joining';
  if (gate.isSecond) return 'second cluster';
  if (gate.isFenced) return 'no lease';
  const { id, leader = '', peers = [] } = cluster.status ?? {};
  if (cluster.isEnabled && leader === '') return 'no leader';
  if (gate.isLoading) return 'loading';
  if (cluster.trouble !== '') return cluster.trouble;
  // A rolling replacement must wait until this node is a voter in all its groups.
  const isNominee = peers.some((peer) => peer.id === id && peer.isNominee);
  return isNominee || !groups.guests.haveCaughtUp ? 'catching up' : 'ok';
}

/** Readiness plus a few statistics. */
export function health(server: Parts): Health {
  const { status, body } = readiness(server);
  const { since, elapsed, counters, config, clients, ports, recoveries } = server;
  return {
    status,
    body: {
      ...body,
      version: VERSION,
      uptimeSeconds: Math.floor((elapsed() - since) / 1000),
      shards: ports.length,
      shardRestarts: recoveries().restarts,
      clients: clients.size,
      usedBytes: counters.nodeBytes,
      maxBytes: config.current.maxmemory,
    },
  };
}
