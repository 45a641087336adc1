/** The parts that carry requests to the shards. */

import type { ShardPort } from '../shards/shard-port.js';
import type { Acceptor } from '../turn/acceptor.js';
import type { Dispatcher } from '../turn/dispatcher.js';
import type { InternalRequests } from './internal-requests.js';
import type { LockScheduler } from './locking/lock-scheduler.js';

export interface RequestParts {
  readonly acceptor: Acceptor;
  readonly dispatcher: Dispatcher;
  readonly internal: InternalRequests;
  readonly locks: LockScheduler;
  readonly ports: readonly ShardPort[];
}
