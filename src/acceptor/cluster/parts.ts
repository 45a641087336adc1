/** The parts that know the log and the other nodes. */

import type { Groups } from '../groups/groups.js';
import type { Replication } from '../replicated/replication.js';
import type { Cluster } from './cluster.js';
import type { Redirects } from './redirects.js';

export interface ClusterParts {
  /** Returns undefined while the server keeps no log. */
  readonly replication: () => Replication | undefined;
  readonly cluster: Cluster;
  readonly redirects: Redirects;
  readonly groups: Groups;
}
