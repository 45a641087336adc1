/** A group as Redis Sentinel would describe it: every node is a Sentinel, and also the master or a replica. */
import type { EndpointType } from '../../../rings/messages/endpoint.js';
import type { ClusterNode, Topology } from './topology.js';

export interface Watch {
  /** The master's name. */
  readonly name: string;
  readonly endpointType: EndpointType;
  readonly topology: Topology;
}

export type SentinelEvent = readonly [channel: string, message: string];

type Fields = Readonly<Record<string, string | number>>;

export function sentinelHostOf({ host, address }: ClusterNode, { endpointType }: Watch): string {
  return (endpointType === 'hostname' && address.hostname) || host;
}

/** Sentinel sends numbers as strings too. */
function describe(node: ClusterNode, watch: Watch, name: string, flags: string, more: Fields): Map<string, string> {
  const isDown = !node.isConnected || !node.isMember || (flags === 'master' && watch.topology.leader === undefined);
  const fields = {
    name,
    ip: sentinelHostOf(node, watch),
    port: node.port,
    runid: node.id,
    flags: isDown ? `${flags},s_down,disconnected` : flags,
    'link-pending-commands': 0,
    'link-refcount': 1,
    'last-ping-sent': 0,
    'last-ok-ping-reply': 0,
    'last-ping-reply': 0,
    ...more,
  };
  return new Map(Object.entries(fields).map(([field, value]) => [field, String(value)]));
}

export function masterFields(watch: Watch): Map<string, string> {
  const { master, nodes, term } = watch.topology;
  return describe(master, watch, watch.name, 'master', {
    'role-reported': 'master',
    'config-epoch': term,
    'num-slaves': nodes.filter((node) => node !== master && !node.isGuest).length,
    'num-other-sentinels': nodes.length - 1,
    quorum: Math.floor(nodes.filter(({ isVoter }) => isVoter).length / 2) + 1,
  });
}

export function replicaFields(node: ClusterNode, watch: Watch): Map<string, string> {
  const { master, leader } = watch.topology;
  return describe(node, watch, `${sentinelHostOf(node, watch)}:${node.port}`, 'slave', {
    'role-reported': 'slave',
    'master-link-down-time': 0,
    'master-link-status': leader === undefined ? 'err' : 'ok',
    'master-host': sentinelHostOf(master, watch),
    'master-port': master.port,
    'slave-priority': node.isVoter ? 100 : 0,
    'slave-repl-offset': node.offset,
    'replica-announced': 1,
  });
}

export function sentinelFields(node: ClusterNode, watch: Watch): Map<string, string> {
  return describe(node, watch, node.id, 'sentinel', {});
}

/** What Sentinel publishes between two states that have a leader. */
export function eventsBetween(before: Topology, watch: Watch): SentinelEvent[] {
  const { master } = watch.topology;
  const at = (node: ClusterNode): string => `${sentinelHostOf(node, watch)} ${node.port}`;
  const isSwitched = before.master.name !== master.name;
  const events: SentinelEvent[] = [];
  if (isSwitched) events.push(['+switch-master', `${watch.name} ${at(before.master)} ${at(master)}`]);
  for (const node of listedReplicas(watch)) {
    const text = `slave ${sentinelHostOf(node, watch)}:${node.port} ${at(node)} @ ${watch.name} ${at(master)}`;
    const old = before.nodes.find(({ name, port }) => name === node.name && port !== 0);
    if (isSwitched || old === undefined) events.push(['+slave', text]);
    if (old !== undefined && old.isConnected !== node.isConnected)
      events.push([node.isConnected ? '-sdown' : '+sdown', text]);
  }
  return events;
}

/** The replicas that a Sentinel names, also those that are down. */
export function listedReplicas({ topology: { nodes, master } }: Watch): ClusterNode[] {
  return nodes.filter((node) => node !== master && !node.isGuest && node.port !== 0);
}
