/** What the commands on the cluster have in common. */

import type { Topology } from '../../../cluster/topology.js';
import { Failure } from '../../../message/value.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { CommandContext, Handler, Handlers } from '../../handler.js';

const DISABLED = new Failure('ERR This instance has cluster support disabled');
const NO_NEWS = new Failure('CLUSTERDOWN the node has not found out about the cluster yet');

/** The handlers, on a server that is a node of a cluster. */
export function inCluster<Parts extends ClusterParts>(handlers: Handlers<Parts>): Handlers<Parts> {
  const guarded = (handler: Handler<Parts>): Handler<Parts> => {
    return (context) => (context.server.cluster.isEnabled ? handler(context) : DISABLED);
  };
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, guarded(handler)]));
}

/** The cluster as this client should see it. Throws a Failure before anything is known. */
export function topologyFor({ server, connection }: CommandContext<ClusterParts>): Topology {
  const topology = server.cluster.topology(connection.socket);
  if (topology === undefined) throw NO_NEWS;
  return topology;
}

/** The client knows what a cluster is: from now on it can be sent to another node. */
export function knowCluster({ server, client }: CommandContext<ClusterParts>): void {
  client.knowsCluster = true;
  server.redirects.apply(client);
}
