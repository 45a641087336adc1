/** The CLUSTER subcommands that report topology and state, in the formats of Redis 7.2. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { endpointOf, otherEndpointsOf } from '../../../rings/messages/endpoint.js';
import { Failure, type Value, Verbatim } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import { infoText, nodeLine, nodesText } from '../../topology/view/nodes-text.js';
import { type ClusterShard, replicasOf, type ShardNode } from '../../topology/view/shards.js';
import { inAnyCluster, markClusterAware, shardsFor } from './helpers.js';

type Parts = Environment & SchedulingParts & ClusterParts;

function nowOf({ server }: CommandContext<Parts>): number {
  return Math.floor(server.toWallClock(server.now()));
}

function nodes(context: CommandContext<Parts>): Answer {
  markClusterAware(context);
  return new Verbatim(nodesText(shardsFor(context), nowOf(context)));
}

/** Each range, in rising order, has its master first and then its replicas. */
function slots(context: CommandContext<Parts>): Answer {
  markClusterAware(context);
  const type = context.server.config.current.clusterPreferredEndpointType;
  const ranges = shardsFor(context).flatMap((shard) => {
    const described = [shard.master, ...replicasOf(shard)].map((node) => {
      const endpoint = type === 'unknown-endpoint' ? null : endpointOf(node, type);
      return [endpoint, node.port, node.id, otherEndpointsOf(node, type)];
    });
    return shard.slots.map(([first, last]): [number, ...Value[]] => [first, last, ...described]);
  });
  return ranges.sort(([a], [b]) => a - b);
}

function shards(context: CommandContext<Parts>): Answer {
  markClusterAware(context);
  return shardsFor(context).map(
    (shard) =>
      new Map<Value, Value>([
        ['slots', shard.slots.flat()],
        ['nodes', shard.nodes.map((node) => describe(node, node === shard.master, context))],
      ]),
  );
}

function describe(node: ShardNode, isMaster: boolean, { server }: CommandContext<Parts>): Value {
  const { id, host, address, isConnected, isSelf, offset } = node;
  const { port, tlsPort, hostname } = address;
  const isLoading = isSelf && server.gate.isLoading;
  return new Map<Value, Value>([
    ['id', id],
    ...(port === 0 ? [] : [['port', port] as const]),
    ...(tlsPort === 0 ? [] : [['tls-port', tlsPort] as const]),
    ['ip', host],
    ['endpoint', endpointOf(node, server.config.current.clusterPreferredEndpointType)],
    ...(hostname === '' ? [] : [['hostname', hostname] as const]),
    ['role', isMaster ? 'master' : 'replica'],
    ['replication-offset', offset],
    ['health', isConnected ? (isLoading ? 'loading' : 'online') : 'fail'],
  ]);
}

/** The other nodes of this group, and the leaders of the other groups. */
function links(context: CommandContext<Parts>): Answer {
  const { server } = context;
  const connected = shardsFor(context).flatMap(({ nodes: all, master }) =>
    (all.some(({ isSelf }) => isSelf) ? all : [master]).filter(({ isSelf, isConnected }) => !isSelf && isConnected),
  );
  return connected.map(
    ({ id, name }) =>
      new Map<Value, Value>([
        ['direction', 'to'],
        ['node', id],
        ['create-time', server.cluster.linkedSince(name)],
        ['events', 'rw'],
        ['send-buffer-allocated', 0],
        ['send-buffer-used', 0],
      ]),
  );
}

/** The node whose id is the first argument. */
function namedNode(context: CommandContext<Parts>): { node: ShardNode; shard: ClusterShard } {
  const [id] = context.words;
  for (const shard of shardsFor(context)) {
    const node = shard.nodes.find((one) => one.id === id);
    if (node !== undefined) return { node, shard };
  }
  throw new Failure(`ERR Unknown node ${id}`);
}

function replicas(context: CommandContext<Parts>): Answer {
  const { node, shard } = namedNode(context);
  if (node !== shard.master) return new Failure('ERR The specified node is not a master');
  return shard.nodes.filter((other) => other !== node).map((other) => nodeLine(other, shard, nowOf(context)));
}

/** Returns 0 or 1: only this node's view counts, and other nodes are not asked. */
function countFailureReports(context: CommandContext<Parts>): Answer {
  return namedNode(context).node.isConnected ? 0 : 1;
}

/** A node without its lease forwards nothing either. */
function info(context: CommandContext<Parts>): Answer {
  const { isFenced, isSecond } = context.server.gate;
  return new Verbatim(
    infoText(shardsFor(context).map((shard) => ({ ...shard, isUp: shard.isUp && !isFenced && !isSecond }))),
  );
}

export const CLUSTER_SHOW_HANDLERS: Handlers<Parts> = inAnyCluster({
  'cluster|info': info,
  'cluster|myid': ({ server }) => server.cluster.ownId,
  'cluster|myshardid': ({ server }) => server.cluster.shardId,
  'cluster|nodes': nodes,
  'cluster|slots': slots,
  'cluster|shards': shards,
  'cluster|links': links,
  'cluster|replicas': replicas,
  'cluster|slaves': replicas,
  'cluster|count-failure-reports': countFailureReports,
});
