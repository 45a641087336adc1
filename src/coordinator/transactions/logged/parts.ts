/** The parts of the server that logged units use. */

import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { PubSubParts } from '../../../acceptor/pubsub/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { UnitParts } from '../parts.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { WatchParts } from '../watches.js';

export type Parts = Environment &
  RequestParts &
  SchedulingParts &
  UnitParts &
  ScriptParts &
  WatchParts &
  BlockingParts &
  Pick<ClientParts & PubSubParts, 'clients' | 'pubsub'> &
  Pick<StatsParts & ClusterParts & TrackingParts, 'stats' | 'replication' | 'keyNotes'>;
