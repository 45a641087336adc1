/** Builds the parts that run transactions and scripts. */

import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { PersistenceParts } from '../../acceptor/persistence.js';
import type { ClusterParts } from '../../cluster/topology/parts.js';
import type { UnitParts } from '../../handlers/transactions/parts.js';
import type { RunParts } from '../../handlers/transactions/scheduler/runs.js';
import { Units } from '../../handlers/transactions/scheduler/units.js';
import { ScriptExecutor } from '../../handlers/transactions/scripts/executor.js';

type Parts = Omit<RunParts, 'onFlushed'> &
  Pick<TrackingParts & ClusterParts & PersistenceParts, 'tracking' | 'replication' | 'saves'>;

export function makeUnitParts(server: Parts, module: WebAssembly.Module): UnitParts {
  const onFlushed: RunParts['onFlushed'] = (flush) => {
    server.tracking.invalidateAll();
    if (flush === 'flushall' && server.replication() === undefined) void server.saves.emptied();
  };
  const units = new Units({ ...server, onFlushed });
  return { units, executor: new ScriptExecutor(server, units, module) };
}
