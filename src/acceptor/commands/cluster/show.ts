/** The CLUSTER subcommands that report topology and state, in the formats of Redis 7.2. */

import { endpointOf, otherEndpointsOf } from '../../../cluster/endpoint.js';
import { infoText, nodeLine, nodesText } from '../../../cluster/nodes-text.js';
import { SLOTS } from '../../../cluster/slots.js';
import { type ClusterNode, replicasOf, type Topology } from '../../../cluster/topology.js';
import { Failure, type Value, Verbatim } from '../../../message/value.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Environment } from '../../environment.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import { inCluster, markClusterAware, topologyFor } from './helpers.js';

type Parts = Environment & SchedulingParts & ClusterParts;

function nodes(context: CommandContext<Parts>): Answer {
  markClusterAware(context);
  return new Verbatim(nodesText(topologyFor(context), Math.floor(context.server.toWallClock(context.server.now()))));
}

/** Replies with a single range that covers all slots: the master first, then its replicas. */
function slots(context: CommandContext<Parts>): Answer {
  markClusterAware(context);
  const topology = topologyFor(context);
  const type = context.server.config.current.clusterPreferredEndpointType;
  const described = [topology.master, ...replicasOf(topology)].map((node) => {
    const endpoint = type === 'unknown-endpoint' ? null : endpointOf(node, type);
    return [endpoint, node.port, node.id, otherEndpointsOf(node, type)];
  });
  return [[0, SLOTS - 1, ...described]];
}

function shards(context: CommandContext<Parts>): Answer {
  markClusterAware(context);
  const { nodes: all, master } = topologyFor(context);
  return [
    new Map<Value, Value>([
      ['slots', [0, SLOTS - 1]],
      ['nodes', all.map((node) => describe(node, node === master, context))],
    ]),
  ];
}

function describe(node: ClusterNode, isMaster: boolean, { server }: CommandContext<Parts>): Value {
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

function links(context: CommandContext<Parts>): Answer {
  const { server } = context;
  const connected = topologyFor(context).nodes.filter(({ isSelf, isConnected }) => !isSelf && isConnected);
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

function nodeNamed(topology: Topology, id: string): ClusterNode {
  const node = topology.nodes.find((one) => one.id === id);
  if (node === undefined) throw new Failure(`ERR Unknown node ${id}`);
  return node;
}

function replicas(context: CommandContext<Parts>): Answer {
  const topology = topologyFor(context);
  const { master } = topology;
  if (nodeNamed(topology, context.words[0] as string) !== master)
    return new Failure('ERR The specified node is not a master');
  const now = Math.floor(context.server.toWallClock(context.server.now()));
  return topology.nodes.filter((node) => node !== master).map((node) => nodeLine(node, topology, now));
}

/** Returns 0 or 1: only this node's view counts, and other nodes are not asked. */
function countFailureReports(context: CommandContext<Parts>): Answer {
  return nodeNamed(topologyFor(context), context.words[0] as string).isConnected ? 0 : 1;
}

export const CLUSTER_SHOW_HANDLERS: Handlers<Parts> = inCluster({
  'cluster|info': (context) => new Verbatim(infoText(topologyFor(context))),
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
