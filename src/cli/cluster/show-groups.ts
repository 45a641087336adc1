/** Formats the status of a partitioned cluster for the terminal. */
import type { GroupDocument, GroupNodeDocument, GroupsDocument } from '../../acceptor/groups/document.js';
import { humanBytes } from '../../base/human-bytes.js';
import type { MoveReport } from '../../partition/report.js';
import { workingNodes } from './groups.js';
import { tableLines } from './show.js';

const HEAD = ['group', 'node', 'role', 'state', 'clients', 'slots', 'keys', 'memory', '', 'requests/s', ''];
const BAR_WIDTH = 10;
const ENDED_MOVES_SHOWN = 3;

export function groupsText(document: GroupsDocument): string {
  const { groups, replicas, moves } = document;
  const nodes = groups.flatMap((group) => group.nodes).length;
  const keys = groups.reduce((sum, group) => sum + group.keys, 0);
  const shown = [...moves.filter(({ endMs }) => endMs !== 0).slice(-ENDED_MOVES_SHOWN), ...moves.filter(isRunning)];
  const notes = [...groups.flatMap((group) => noteOn(group, document) ?? []), ...shown.map(moveText)];
  const lines = [
    `${count(groups.length, 'group')}, ${count(nodes, 'node')}, ${count(keys, 'key')}, each on ${count(replicas, 'node')}`,
    '',
    ...tableLines([HEAD, ...groups.flatMap((group) => rowsOf(group, groups))]),
    ...(notes.length === 0 ? [] : ['', ...notes]),
  ];
  return `${lines.join('\n')}\n`;
}

export function isRunning({ endMs }: MoveReport): boolean {
  return endMs === 0;
}

export function count(number: number, noun: string): string {
  return `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
}

/** Bars are relative to the largest value. Each node of a group has its keys; requests are the leader's. */
function rowsOf(group: GroupDocument, all: readonly GroupDocument[]): string[][] {
  const { id, slots, keys, bytes, requestsPerSecond: requests } = group;
  const slotCount = slots.reduce((sum, [first, last]) => sum + last - first + 1, 0);
  const memory = [humanBytes(bytes), bar(bytes, Math.max(...all.map((one) => one.bytes)))];
  const load = [requests.toLocaleString('en'), bar(requests, Math.max(...all.map((one) => one.requestsPerSecond)))];
  return group.nodes.map((node, i) => [
    ...[i === 0 ? id : '', node.name, node.role, stateOf(node, group), node.clientAddress],
    ...[String(slotCount), keys.toLocaleString('en'), ...memory, ...(node.role === 'leader' ? load : ['', ''])],
  ]);
}

function bar(value: number, most: number): string {
  const filled = value === 0 ? 0 : Math.max(1, Math.round((BAR_WIDTH * value) / most));
  return '#'.repeat(filled).padEnd(BAR_WIDTH, '.');
}

function stateOf({ isConnected, isDraining }: GroupNodeDocument, { isUp, bins }: GroupDocument): string {
  const state = !isUp ? 'unknown' : !isConnected ? 'unreachable' : bins.length === 0 ? 'spare' : 'connected';
  return isDraining ? `${state}, draining` : state;
}

/** What keeps a group from its normal work. */
function noteOn(group: GroupDocument, { replicas, moves }: GroupsDocument): string | undefined {
  const { id, isUp, bins, nodes } = group;
  if (!isUp) {
    const loss = bins.length === 0 ? 'it has no keys. If it is gone' : "its keys can't be reached. If they are lost";
    return `group ${id} has no leader that answers: ${loss} for good: ringshard cluster forget ${id}`;
  }
  const working = workingNodes(group);
  if (bins.length !== 0)
    return working < replicas ? `group ${id} has ${working} of ${count(replicas, 'node')} to rely on` : undefined;
  const lacking = replicas - nodes.filter(({ isConnected, isDraining }) => isConnected && !isDraining).length;
  if (lacking > 0) return `group ${id} has no data yet: it waits for ${count(lacking, 'more node')}`;
  if (moves.some((move) => isRunning(move) && move.to === id)) return undefined;
  const reason =
    working < replicas ? 'its nodes are catching up' : 'the balancer gives it bins, if cluster-balance is on';
  return `group ${id} has no data yet: ${reason}`;
}

export function moveText(move: MoveReport): string {
  const { from, to, bins, phase, error, keys, sentKeys, sentBytes, startMs, endMs } = move;
  const head = `${count(bins.length, 'bin')} from ${from} to ${to}`;
  if (phase === 'failed') return `failed to move ${head}: ${error}`;
  const sent = `${count(sentKeys, 'key')}, ${humanBytes(sentBytes)}`;
  if (phase === 'done') return `moved ${head}: ${sent} in ${((endMs - startMs) / 1000).toFixed(1)} s`;
  // Keys that change meanwhile are sent again.
  const percent = Math.min(99, Math.floor((100 * sentKeys) / Math.max(1, keys)));
  return `moving ${head}: ${bar(percent, 100)} ${percent} %, ${sent}`;
}
