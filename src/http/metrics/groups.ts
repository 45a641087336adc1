/** Metrics of a partitioned cluster. A move is counted only by the node that runs it, the source's leader. */

import type { ClusterParts } from '../../cluster/parts.js';
import type { Labels, MetricsText } from './text.js';

export function addGroups(text: MetricsText, { groups }: ClusterParts): void {
  const document = groups.document();
  const own = document?.groups.find(({ id }) => id === document.group);
  if (document === undefined || own === undefined) return;
  const add = (kind: 'gauge' | 'counter', name: string, help: string, value: number, labels: Labels = {}) =>
    text.add(kind, `ringshard_${name}`, help, value, { group: own.id, ...labels });
  const down = document.groups.filter(({ isUp, bins }) => !isUp && bins.length !== 0);
  add('gauge', 'groups', 'Groups of the cluster', document.groups.length);
  add('gauge', 'groups_down', 'Groups with bins whose leader this node has not heard of lately', down.length);
  add('gauge', 'bins_owned', "Bins that this node's group owns", own.bins.length);
  const guests = groups.guests.list();
  for (const { group, usedBytes } of guests)
    add('gauge', 'guest_used_bytes', "Bytes of data in each of this node's guests", usedBytes, { group });
  for (const { group, role } of guests)
    add('gauge', 'guest_leads', 'Whether a guest leads in place of the resident', Number(role === 'leader'), { group });
  const { reports, totals } = groups.moves.mover;
  const running = reports.filter(({ endMs }) => endMs === 0);
  const sum = (field: 'sentKeys' | 'sentBytes') => running.reduce((total, move) => total + move[field], totals[field]);
  add('gauge', 'moves_running', 'Moves to another group that this node is running', running.length);
  for (const result of ['done', 'failed'] as const) {
    add('counter', 'moves_total', 'Moves that this node has run', totals[result], { result });
  }
  add('counter', 'moved_keys_total', 'Keys that this node has sent to other groups', sum('sentKeys'));
  add('counter', 'moved_bytes_total', 'Bytes that this node has sent for these', sum('sentBytes'));
}
