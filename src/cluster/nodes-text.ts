/** Formats CLUSTER NODES, CLUSTER REPLICAS and CLUSTER INFO as Redis 7.2 does. */
import { SLOTS } from './slots.js';
import type { ClusterNode, Topology } from './topology.js';

/** `nowMs` is reported as the last pong time of a connected peer. */
export function nodeLine(node: ClusterNode, { master, term }: Topology, nowMs: number): string {
  const { id, host, port, address, busPort, isSelf, isConnected } = node;
  const isMaster = node === master;
  const flags = [
    ...(isSelf ? ['myself'] : []),
    isMaster ? 'master' : 'slave',
    ...(isConnected ? [] : ['fail?']),
    ...(port === 0 ? ['noaddr'] : []),
  ];
  return [
    id,
    `${host}:${port}@${busPort}${address.hostname === '' ? '' : `,${address.hostname}`}`,
    flags.join(','),
    isMaster ? '-' : master.id,
    0,
    isSelf || !isConnected ? 0 : nowMs,
    term,
    isConnected ? 'connected' : 'disconnected',
    ...(isMaster ? [`0-${SLOTS - 1}`] : []),
  ].join(' ');
}

export function nodesText(topology: Topology, nowMs: number): string {
  return topology.nodes.map((node) => `${nodeLine(node, topology, nowMs)}\n`).join('');
}

export function infoText({ nodes, leader, term }: Topology): string {
  const ok = leader === undefined ? 0 : SLOTS;
  const fields = {
    cluster_state: leader === undefined ? 'fail' : 'ok',
    cluster_slots_assigned: SLOTS,
    cluster_slots_ok: ok,
    cluster_slots_pfail: 0,
    cluster_slots_fail: SLOTS - ok,
    cluster_known_nodes: nodes.length,
    cluster_size: 1,
    cluster_current_epoch: term,
    cluster_my_epoch: term,
    total_cluster_links_buffer_limit_exceeded: 0,
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}
