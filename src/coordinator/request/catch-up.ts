/** In a cluster, another node may have answered a deletion that this one has not applied, and so still seems full. */

import type { Connection } from '../../acceptor/connection/connection.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { ClusterParts } from '../topology/parts.js';

type Parts = RequestParts & SchedulingParts & Pick<ClusterParts, 'replication'>;

/** Whether a request that needs memory must `catchUp` before it may be refused. */
export function seemsFull({ gate, acceptor, replication }: Parts, connection: Connection): boolean {
  if (!gate.isFullIn(acceptor.records.database(connection))) return false;
  if (gate.isDiskFull || gate.isLoading || gate.writeRefusal !== undefined) return false;
  return (replication()?.status?.peers.length ?? 0) > 1;
}

/** Resolves when this node has applied all writes that were answered before the request came, or cannot know them. */
export async function catchUp({ replication }: Parts, connection: Connection): Promise<void> {
  const log = replication();
  if (log === undefined) return;
  if (!log.lane.reads.isConfirmed(connection)) await log.readable().catch((): void => {});
  await log.lane.caughtUp();
}
