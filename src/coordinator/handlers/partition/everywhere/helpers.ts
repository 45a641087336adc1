/** Helpers shared by the commands that concern all groups. */

import type { CommandContext } from '../../../../acceptor/clients/handler.js';
import type { Environment } from '../../../../acceptor/environment.js';
import type { ClusterParts } from '../../../topology/parts.js';

/** Whether the client takes this node for the whole partitioned cluster. */
export function speaksToAll(context: CommandContext<ClusterParts & Environment>): boolean {
  return context.server.groups.isPartitioned && isPlainClient(context);
}

export function isPlainClient({ server, client, connection }: CommandContext<Environment>): boolean {
  if (client.isLink || client.isClusterAware) return false;
  return connection.socket.inProcess === true || server.config.current.clusterRedirect !== 'always';
}

/** Whether such a client may miss keys in a command that covers only this node's group. */
export function missesOtherGroups(context: CommandContext<ClusterParts & Environment>): boolean {
  return speaksToAll(context) && context.server.routing.table.isDivided;
}

/** Keeps the time spent waiting for other nodes out of the slow log. */
export async function waiting<T>(context: CommandContext, work: Promise<T>): Promise<T> {
  const since = performance.now();
  try {
    return await work;
  } finally {
    context.waited = (context.waited ?? 0) + performance.now() - since;
  }
}
