/** The parts that know the log and the other nodes. */

import type { Replication } from '../../acceptor/replication/replication.js';
import type { EventFeeds } from '../partition/everywhere/event-feeds.js';
import type { EventQueues } from '../partition/everywhere/event-queues.js';
import type { Everywhere } from '../partition/everywhere/everywhere.js';
import type { Groups } from '../partition/groups.js';
import type { Routing } from '../partition/routing/routing.js';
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
  readonly eventFeeds: EventFeeds;
  readonly eventQueues: EventQueues;
  readonly sentinelEvents: SentinelEvents;
  readonly routing: Routing;
}
