/** The parts that know the log and the other nodes. */

import type { Everywhere } from '../groups/everywhere/everywhere.js';
import type { Groups } from '../groups/groups.js';
import type { Routing } from '../groups/routing/routing.js';
import type { Replication } from '../replicated/replication.js';
import type { Cluster } from './cluster.js';
import type { Redirects } from './redirects.js';
import type { SentinelEvents } from './sentinel-events.js';

export interface ClusterParts {
  /** Returns undefined while the server keeps no log. */
  readonly replication: () => Replication | undefined;
  readonly cluster: Cluster;
  readonly redirects: Redirects;
  readonly groups: Groups;
  readonly everywhere: Everywhere;
  readonly sentinelEvents: SentinelEvents;
  readonly routing: Routing;
}
