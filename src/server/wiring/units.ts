/** Builds the parts that run transactions and scripts. */
import { Ladder } from '../../acceptor/atomic/ladder.js';
import type { UnitParts } from '../../acceptor/atomic/parts.js';
import type { RunParts } from '../../acceptor/atomic/runs.js';
import { Units } from '../../acceptor/atomic/units.js';
import type { ClusterParts } from '../../acceptor/cluster/parts.js';
import type { PersistenceParts } from '../../acceptor/persistence.js';
import type { TrackingParts } from '../../acceptor/tracking/parts.js';

type Parts = Omit<RunParts, 'onFlushed'> &
  Pick<TrackingParts & ClusterParts & PersistenceParts, 'tracking' | 'replication' | 'saves'>;

export function makeUnitParts(server: Parts, module: WebAssembly.Module): UnitParts {
  const onFlushed: RunParts['onFlushed'] = (command) => {
    server.tracking.invalidateAll();
    if (command === 'flushall' && server.replication() === undefined) void server.saves.emptied();
  };
  const units = new Units({ ...server, onFlushed });
  return { units, ladder: new Ladder(server, units, module) };
}
