/** Helpers shared by the cluster commands. */

import type { ClusterShard } from '../../../cluster/shards.js';
import type { Topology } from '../../../cluster/topology.js';
import { Failure } from '../../../message/value.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { CommandContext, Handler, Handlers } from '../../handler.js';

const DISABLED = new Failure('ERR This instance has cluster support disabled');
const NO_TOPOLOGY = new Failure('CLUSTERDOWN the node has not found out about the cluster yet');

/** Wraps handlers so that they return an error unless cluster mode is enabled. */
export function inCluster<Parts extends ClusterParts>(handlers: Handlers<Parts>): Handlers<Parts> {
  const guarded = (handler: Handler<Parts>): Handler<Parts> => {
    return (context) => (context.server.cluster.isEnabled ? handler(context) : DISABLED);
  };
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, guarded(handler)]));
}

/** Returns the topology with the addresses that suit this client. Throws a Failure if it is not known yet. */
export function topologyFor({ server, connection }: CommandContext<ClusterParts>): Topology {
  const topology = server.cluster.topology(connection.socket);
  if (topology === undefined) throw NO_TOPOLOGY;
  return topology;
}

/** Like `topologyFor`, for all groups. */
export function shardsFor({ server, connection }: CommandContext<ClusterParts>): ClusterShard[] {
  const shards = server.cluster.shards(connection.socket);
  if (shards === undefined) throw NO_TOPOLOGY;
  return shards;
}

/** Marks the client as cluster-aware, which allows redirecting it to another node. */
export function markClusterAware({ server, client }: CommandContext<ClusterParts>): void {
  client.isClusterAware = true;
  server.redirects.apply(client);
}
