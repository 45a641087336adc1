/** The parts that transactions use. */

import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { PubSubParts } from '../../../acceptor/pubsub/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { SearchParts } from '../../search/indexes.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { LoggedUnitParts } from '../logged/logged-units.js';
import type { UnitParts } from '../parts.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { WatchParts } from '../watches.js';

export type TransactionParts = Environment &
  RequestParts &
  SchedulingParts &
  ClientParts &
  PubSubParts &
  TrackingParts &
  StatsParts &
  ClusterParts &
  UnitParts &
  BlockingParts &
  ScriptParts &
  SearchParts &
  LoggedUnitParts &
  WatchParts;
