/** Builds the parts that run transactions and scripts. */

import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { PersistenceParts } from '../../acceptor/persistence.js';
import type { UnitParts } from '../../coordinator/transactions/parts.js';
import type { RunParts } from '../../coordinator/transactions/scheduler/runs.js';
import { Units } from '../../coordinator/transactions/scheduler/units.js';
import { ScriptExecutor } from '../../coordinator/transactions/scripts/executor.js';

type Parts = Omit<RunParts, 'onFlushed'> & Pick<TrackingParts & PersistenceParts, 'tracking' | 'saves'>;

export function makeUnitParts(server: Parts, module: WebAssembly.Module): UnitParts {
  const onFlushed: RunParts['onFlushed'] = (flush) => {
    server.tracking.invalidateAll();
    if (flush === 'flushall') void server.saves.afterFlush();
  };
  const units = new Units({ ...server, onFlushed });
  return { units, executor: new ScriptExecutor(server, units, module) };
}
