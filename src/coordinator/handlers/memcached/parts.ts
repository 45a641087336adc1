/** The parts that memcached commands use. */

import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { UdpCounts } from '../../../acceptor/sockets/udp/listener.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { SearchParts } from '../../search/indexes.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Flusher } from './flush.js';
import type { Baseline } from './stats/baseline.js';

type Parts = Environment &
  Lifecycle &
  RequestParts &
  SchedulingParts &
  ClientParts &
  SearchParts &
  StatsParts &
  ClusterParts &
  PersistenceParts;

export interface MemcachedParts {
  readonly server: Parts;
  readonly flusher: Flusher;
  readonly baseline: Baseline;
  readonly udp: () => UdpCounts;
}

/**
 * Waits for a pause to end. Returns false if the client disconnects first. UDP requests do not wait: during a pause
 * they get false and are dropped.
 */
export async function pauseIsOver({ server }: MemcachedParts, connection: Connection): Promise<boolean> {
  const client = server.clients.find(connection);
  return client === undefined ? server.pause.mode === undefined : server.pause.waitForEnd(client);
}
