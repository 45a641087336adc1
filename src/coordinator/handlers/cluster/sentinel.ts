/**
 * SENTINEL. Each node poses as a Sentinel that watches one master, named by `cluster-name`: the leader of its group.
 * topology/sentinel-events.ts publishes the changes.
 */

import { type Answer, type CommandContext, type Handlers, wrapHandlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { REFUSED_SENTINEL_COMMANDS } from '../../../config/commands/specs/sentinel.js';
import { Failure, OK, Status } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import {
  listedReplicas,
  masterFields,
  replicaFields,
  sentinelFields,
  sentinelHostOf,
  type Watch,
} from '../../topology/view/sentinel.js';
import { replicasOf } from '../../topology/view/shards.js';
import { inCluster, topologyFor } from './helpers.js';

type Parts = Environment & ClusterParts;
type Context = CommandContext<Parts>;

function watchOf(context: Context): Watch {
  const { config, sentinelEvents } = context.server;
  sentinelEvents.noteQuestion();
  const { clusterName: name, clusterPreferredEndpointType: endpointType } = config.current;
  return { name, endpointType, topology: topologyFor(context) };
}

/** Throws unless the first argument is the master's name. */
function named(context: Context): Watch {
  const watch = watchOf(context);
  if (context.words[0] !== watch.name) throw new Failure('ERR No such master with that name');
  return watch;
}

function address(context: Context): Answer {
  const watch = watchOf(context);
  const { master } = watch.topology;
  return context.words[0] === watch.name ? [sentinelHostOf(master, watch), String(master.port)] : null;
}

function replicas(context: Context): Answer {
  const watch = named(context);
  return listedReplicas(watch).map((node) => replicaFields(node, watch));
}

function sentinels(context: Context): Answer {
  const watch = named(context);
  const others = watch.topology.nodes.filter(({ isSelf, port }) => !isSelf && port !== 0);
  return others.map((node) => sentinelFields(node, watch));
}

function checkQuorum(context: Context): Answer {
  const voters = named(context).topology.nodes.filter(({ isVoter }) => isVoter);
  const usable = voters.filter(({ isConnected }) => isConnected).length;
  return usable >= (context.server.cluster.status?.quorum.election ?? voters.length)
    ? new Status(`OK ${usable} usable Sentinels. Quorum and failover authorization can be reached`)
    : new Failure(`NOQUORUM ${usable} usable Sentinels. Too few voters are connected to elect a leader`);
}

async function failover(context: Context): Promise<Answer> {
  const { topology } = named(context);
  const candidates = topology.nodes.filter((node) => node.isVoter && replicasOf(topology).includes(node));
  const [best] = candidates.sort((a, b) => b.offset - a.offset);
  if (best === undefined) return new Failure('NOGOODSLAVE No suitable replica to promote');
  const { error } = (await context.server.replication()?.administer({ action: 'transfer', target: best.name })) ?? {};
  return error === undefined ? OK : new Failure(error);
}

function refused({ command }: Context): Answer {
  const name = command.name.toUpperCase().replace('|', ' ');
  return new Failure(
    `ERR ${name} is not for this cluster: its nodes elect their leader themselves, and watch no others`,
  );
}

/** A drop-in client finds a master of any name, at the host of that name. */
const FOR_DROP_INS: Readonly<Record<string, (name: string) => Answer>> = {
  'sentinel|get-master-addr-by-name': (name) => [name, '6379'],
  'sentinel|master': (name) => new Map(Object.entries({ name, ip: name, port: '6379', flags: 'master' })),
  'sentinel|replicas': () => [],
  'sentinel|sentinels': () => [],
  'sentinel|slaves': () => [],
};

const IN_CLUSTER: Handlers<Parts> = inCluster({
  ...Object.fromEntries(REFUSED_SENTINEL_COMMANDS.map((name) => [`sentinel|${name}`, refused])),
  'sentinel|ckquorum': checkQuorum,
  'sentinel|failover': failover,
  'sentinel|get-master-addr-by-name': address,
  'sentinel|master': (context) => masterFields(named(context)),
  'sentinel|masters': (context) => [masterFields(watchOf(context))],
  'sentinel|myid': ({ server }) => server.cluster.ownId,
  'sentinel|replicas': replicas,
  'sentinel|sentinels': sentinels,
  'sentinel|slaves': replicas,
});

export const SENTINEL_HANDLERS: Handlers<Parts> = wrapHandlers(IN_CLUSTER, (handler) => (context) => {
  const answer = context.client.dropInFor && FOR_DROP_INS[context.command.name];
  return answer === undefined ? handler(context) : answer(context.words[0] as string);
});
