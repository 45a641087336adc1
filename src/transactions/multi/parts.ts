/** The parts that transactions use. */

import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { ClientParts } from '../../clients/parts.js';
import type { TrackingParts } from '../../clients/tracking/parts.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { PubSubParts } from '../../pubsub/parts.js';
import type { SearchParts } from '../../search/indexes.js';
import type { StatsParts } from '../../stats/parts.js';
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
