/** Formats CLUSTER NODES, CLUSTER REPLICAS and CLUSTER INFO as Redis 7.2 does. */
import type { ClusterShard, ShardNode } from './shards.js';

/** `nowMs` is reported as the last pong time of a connected peer. */
export function nodeLine(node: ShardNode, { master, epoch, slots }: ClusterShard, nowMs: number): string {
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
    epoch,
    isConnected ? 'connected' : 'disconnected',
    ...(isMaster ? slots.map(([first, last]) => `${first}-${last}`) : []),
  ].join(' ');
}

export function nodesText(shards: readonly ClusterShard[], nowMs: number): string {
  return shards.flatMap((shard) => shard.nodes.map((node) => `${nodeLine(node, shard, nowMs)}\n`)).join('');
}

function countSlots(shards: readonly ClusterShard[]): number {
  return shards.flatMap(({ slots }) => slots).reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

/** The state is `ok` while any slot is served, because clients refuse to connect otherwise. */
export function infoText(shards: readonly ClusterShard[]): string {
  const assigned = countSlots(shards);
  const ok = countSlots(shards.filter(({ isUp }) => isUp));
  const fields = {
    cluster_state: ok === 0 ? 'fail' : 'ok',
    cluster_slots_assigned: assigned,
    cluster_slots_ok: ok,
    cluster_slots_pfail: 0,
    cluster_slots_fail: assigned - ok,
    cluster_known_nodes: shards.flatMap(({ nodes }) => nodes).length,
    cluster_size: shards.filter(({ slots }) => slots.length !== 0).length,
    cluster_current_epoch: Math.max(...shards.map(({ epoch }) => epoch)),
    cluster_my_epoch: shards.find(({ nodes }) => nodes.some(({ isSelf }) => isSelf))?.epoch,
    total_cluster_links_buffer_limit_exceeded: 0,
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}
