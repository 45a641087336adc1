/** /livez, /readyz, /healthz: for whoever decides whether the server is restarted, or given work. */

import type { ClientParts } from '../acceptor/clients/parts.js';
import type { ClusterParts } from '../acceptor/cluster/parts.js';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { Lifecycle } from '../acceptor/lifecycle.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { StatsParts } from '../acceptor/stats/parts.js';
import { VERSION } from '../version.js';

type Parts = Environment & Lifecycle & RequestParts & SchedulingParts & ClientParts & StatsParts & ClusterParts;

interface Health {
  readonly status: number;
  readonly body: object;
}

/** The event loop runs, or this would not be answered. */
export function liveness(): Health {
  return { status: 200, body: { status: 'ok' } };
}

/** Whether requests are answered; with `noLeader` also when that takes until there is a leader. */
export function readiness(server: Parts, noLeader = false): Health {
  const status = statusOf(server, noLeader);
  const { missing = '' } = server.cluster.status ?? {};
  const reason = status === 'no leader' && missing !== '' ? { reason: missing } : {};
  return { status: status === 'ok' ? 200 : 503, body: { status, ...reason } };
}

function statusOf(
  { isStopping, gate, cluster }: Lifecycle & SchedulingParts & ClusterParts,
  noLeader: boolean,
): string {
  if (isStopping()) return 'stopping';
  if (gate.isBroken) return 'log failed';
  if (noLeader) return 'ok';
  const { id, leader = '', peers = [] } = cluster.status ?? {};
  if (cluster.isEnabled && leader === '') return 'no leader';
  if (gate.isLoading) return 'loading';
  // Who replaces one node after the other must not go on before this one counts.
  return peers.some((peer) => peer.id === id && peer.isNominee) ? 'catching up' : 'ok';
}

/** The same with some figures. */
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
      usedBytes: counters.usedBytes,
      maxBytes: config.current.maxmemory,
    },
  };
}
