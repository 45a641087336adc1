/** Helpers shared by the cluster commands. */

import { type CommandContext, type Handlers, wrapHandlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { SLOTS } from '../../../base/slots.js';
import { isDiskless } from '../../../config/index.js';
import { Failure } from '../../../rings/messages/value.js';
import { integerOf } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';
import { type ClusterShard, loneShard } from '../../topology/view/shards.js';
import type { Topology } from '../../topology/view/topology.js';

const DISABLED = new Failure('ERR This instance has cluster support disabled');
const NO_TOPOLOGY = new Failure('CLUSTERDOWN the node has not found out about the cluster yet');
const BAD_SLOT = new Failure('ERR Invalid or out of range slot');

type Guard = <Parts extends ClusterParts>(handlers: Handlers<Parts>) => Handlers<Parts>;

/** Returns a wrapper of handlers that makes them return an error unless `isAllowed`. */
function onlyIf(isAllowed: (context: CommandContext<ClusterParts>) => boolean): Guard {
  return (handlers) =>
    wrapHandlers(handlers, (handler) => (context) => (isAllowed(context) ? handler(context) : DISABLED));
}

/** Operators and nodes need these also with `cluster-topology hidden`. No client library knows them. */
const OWN_CONTAINERS: readonly (string | undefined)[] = ['raft', 'group'];

/** Requires cluster mode. */
export const inCluster: Guard = onlyIf(({ server: { cluster }, command }) =>
  OWN_CONTAINERS.includes(command.container) ? cluster.isEnabled : cluster.isShown,
);

/** Requires cluster mode or a drop-in client, which sees a cluster of one node. */
export const inAnyCluster: Guard = onlyIf(
  ({ server, client }) => server.cluster.isShown || client.dropInFor !== undefined,
);

/** Returns the topology with the addresses that suit this client. Throws a Failure if it is not known yet. */
export function topologyFor({ server, connection }: CommandContext<ClusterParts>): Topology {
  const topology = server.cluster.topology(connection.socket);
  if (topology === undefined) throw NO_TOPOLOGY;
  return topology;
}

/** Like `topologyFor`, for all groups. */
export function shardsFor({ server, connection, client }: CommandContext<ClusterParts>): ClusterShard[] {
  if (client.dropInFor !== undefined) return [loneShard(client.dropInFor, server.cluster.ownId)];
  const shards = server.cluster.shards(connection.socket);
  if (shards === undefined) throw NO_TOPOLOGY;
  return shards;
}

/** Parses an inclusive range. Throws a Failure if it is invalid. */
export function slotRangeOf(start: string | undefined, end: string | undefined): [first: number, last: number] {
  const [first, last] = [integerOf(start, BAD_SLOT, 0), integerOf(end, BAD_SLOT, 0)];
  if (first >= SLOTS || last >= SLOTS) throw BAD_SLOT;
  if (first > last) throw new Failure(`ERR start slot number ${first} is greater than end slot number ${last}`);
  return [first, last];
}

/** Marks the client as cluster-aware, which allows redirecting it to another node. */
export function markClusterAware({ server, client }: CommandContext<ClusterParts>): void {
  // One request's CLUSTER SLOTS must not limit the others' KEYS and FLUSHALL to one group.
  if (client.isShared || server.cluster.isHidden) return;
  client.isClusterAware = true;
  server.redirects.apply(client);
}

/** Throws on a cluster without disks, where what the operator asks for could bring back old values. */
export function refuseWithoutDisks({ config }: Environment, reason: string): void {
  if (isDiskless(config.current)) throw new Failure(`ERR with cluster-storage memory, ${reason}`);
}
