/** Formats the status of a partitioned cluster for the terminal. */

import { humanBytes } from '../../base/human-bytes.js';
import type { GroupDocument, GroupNodeDocument, GroupsDocument } from '../../coordinator/partition/document.js';
import type { MoveReport } from '../../coordinator/partition/protocol/report.js';
import { isDissolving, nodeNamesOf, workingNodes } from './groups.js';
import { count, tableLines } from './show.js';

const GROUP_HEAD = ['group', 'leader', 'other nodes', 'slots', 'keys', 'memory', 'requests/s'];
const NODE_HEAD = ['node', 'zone', 'state', 'clients', 'groups', 'leads', 'keys', 'memory', '', 'requests/s', ''];
const BAR_WIDTH = 10;
const ENDED_MOVES_SHOWN = 3;

export function groupsText(document: GroupsDocument): string {
  const { groups, replicas, moves, zones = [] } = document;
  const nodes = nodeNamesOf(document).length;
  const keys = groups.every(({ isMeasured }) => isMeasured)
    ? count(sumOf(groups, 'keys'), 'key')
    : 'an unknown number of keys';
  const shown = [...moves.filter(({ endMs }) => endMs !== 0).slice(-ENDED_MOVES_SHOWN), ...moves.filter(isRunning)];
  const notes = [...notesOn(document), ...shown.map(moveText)];
  const lines = [
    `${count(groups.length, 'group')}, ${count(nodes, 'node')}, ${keys}, each on ${document.isOneGroup ? 'all nodes' : count(replicas, 'node')}`,
    '',
    ...tableLines([NODE_HEAD, ...nodeRows(document)].map((row) => (zones.length === 0 ? row.toSpliced(1, 1) : row))),
    '',
    ...tableLines([GROUP_HEAD, ...groups.map(groupRow)]),
    ...(notes.length === 0 ? [] : ['', ...notes]),
  ];
  return `${lines.join('\n')}\n`;
}

export function isRunning({ endMs }: MoveReport): boolean {
  return endMs === 0;
}

function sumOf(groups: readonly GroupDocument[], field: 'keys' | 'bytes' | 'requestsPerSecond'): number {
  return groups.reduce((sum, group) => sum + group[field], 0);
}

/** Bars are relative to the largest value. A node has the keys of all its groups, and the requests of those it leads. */
function nodeRows(document: GroupsDocument): string[][] {
  const loads = nodeNamesOf(document).map((name) => {
    const seats = document.groups.flatMap((group) =>
      group.nodes.flatMap((node) => (node.name === name ? { group, node } : [])),
    );
    const groups = seats.map(({ group }) => group);
    const led = seats.flatMap(({ group, node }) => (node.role === 'leader' ? group : []));
    const home = seats.find(({ node }) => !node.isGuest) ?? (seats[0] as (typeof seats)[number]);
    return { ...home, groups, led, bytes: sumOf(groups, 'bytes'), requests: sumOf(led, 'requestsPerSecond') };
  });
  const mostOf = (field: 'bytes' | 'requests'): number => Math.max(...loads.map((load) => load[field]));
  return loads.map(({ node, group, groups, led, bytes, requests }) => [
    ...[
      node.name,
      node.zone ?? '-',
      stateOf(node, group),
      node.clientAddress,
      String(groups.length),
      String(led.length),
    ],
    ...[...sizeCells(groups), bar(bytes, mostOf('bytes'))],
    ...[requests.toLocaleString('en'), bar(requests, mostOf('requests'))],
  ]);
}

function sizeCells(groups: readonly GroupDocument[]): [keys: string, memory: string] {
  if (!groups.every(({ isMeasured }) => isMeasured)) return ['?', '?'];
  return [sumOf(groups, 'keys').toLocaleString('en'), humanBytes(sumOf(groups, 'bytes'))];
}

function groupRow(group: GroupDocument): string[] {
  const { id, nodes, requestsPerSecond } = group;
  const textOf = ({ name, role, isGuest, isStalled }: GroupNodeDocument): string => {
    const notes = [isGuest && 'guest', role === 'learner' && role, isStalled && 'stalled'].filter(Boolean);
    return notes.length === 0 ? name : `${name} (${notes.join(', ')})`;
  };
  const listOf = (leads: boolean): string =>
    nodes.flatMap((node) => ((node.role === 'leader') === leads ? textOf(node) : [])).join(', ') || '-';
  const figures = [String(slotCountOf(group)), ...sizeCells([group])];
  return [id, listOf(true), listOf(false), ...figures, requestsPerSecond.toLocaleString('en')];
}

function bar(value: number, most: number): string {
  const filled = value === 0 ? 0 : Math.max(1, Math.round((BAR_WIDTH * value) / most));
  return '#'.repeat(filled).padEnd(BAR_WIDTH, '.');
}

function stateOf({ isConnected, isDraining }: GroupNodeDocument, { reach }: GroupDocument): string {
  const state = reach !== 'up' ? 'unknown' : isConnected ? 'connected' : 'unreachable';
  return isDraining ? `${state}, draining` : state;
}

function notesOn(document: GroupsDocument): string[] {
  const { groups, doubt, hasLease, fullDatabases = [] } = document;
  if (hasLease === false)
    return [
      'this node serves nothing without a lease from a majority of the nodes: start the missing ones, or mend the network',
    ];
  if (doubt !== '') return [`this may be an old picture: ${doubt}`];
  return [
    ...groups.flatMap((group) => noteOn(group, document) ?? []),
    ...fullDatabases.map(
      ({ database, group, remedy }) =>
        `database ${database} fills group ${group} while other groups have room: ${remedy}`,
    ),
    ...notesOnZones(document),
    ...noteOnSlots(document),
  ];
}

function notesOnZones({ zones = [], groups }: GroupsDocument): string[] {
  const notes = zones.flatMap(({ name, stops }) => {
    const slots = groups.reduce((sum, group) => sum + (stops.includes(group.id) ? slotCountOf(group) : 0), 0);
    const loss = `${count(stops.length, 'group')} with ${count(slots, 'slot')}: ${stops.join(', ')}`;
    return stops.length === 0 ? [] : `the loss of zone ${name} would stop ${loss}`;
  });
  return zones.length !== 0 && notes.length === 0 ? ['the loss of any one zone would stop no group'] : notes;
}

function slotCountOf({ slots }: GroupDocument): number {
  return slots.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

/** What changes for clients, before it does. */
function noteOnSlots(document: GroupsDocument): string[] {
  const { groups, replicas, isGathering } = document;
  if (document.isOneGroup) return ['one group has all keys, so they mix freely, however many nodes join'];
  if (isGathering) return ['the keys are moving to one group, in which they mix freely'];
  const [owner, ...others] = groups.filter(({ bins }) => bins.length !== 0);
  if (owner?.reach !== 'up' || others.length !== 0) return [];
  const down = owner.nodes.find(({ isConnected, role }) => !isConnected && role !== 'learner');
  if (down !== undefined) return [`the next node that joins takes the place of node ${down.name}`];
  const when = `with more than ${count(replicas, 'running node')}`;
  return [`one group has all keys, so they mix freely; ${when}, keys that are used together need a hash tag`];
}

/** What keeps a group from its normal work. */
function noteOn(group: GroupDocument, document: GroupsDocument): string | undefined {
  const { replicas, moves } = document;
  const { id, reach, bins, nodes } = group;
  if (reach === 'unknown') return `group ${id} has not reported to this node yet`;
  if (reach === 'leaderless')
    return `group ${id} has no leader that serves, but a node of it answers: ask for the status there`;
  if (reach === 'silent') {
    if (document.hasLease)
      return `no node of group ${id} answers this one: if most nodes find the same, the group is replaced`;
    const loss = bins.length === 0 ? 'it has no keys. If it is gone' : "its keys can't be reached. If they are lost";
    return `no node of group ${id} answers this one: ${loss} for good: ringshard cluster forget ${id}`;
  }
  const stalled = nodes.find(({ isStalled }) => isStalled);
  if (stalled !== undefined)
    return `node ${stalled.name} stores nothing for group ${id}: check its disk and its server log`;
  if (isDissolving(group)) return `group ${id} gives its bins to the others, and ends`;
  const working = workingNodes(group);
  if (bins.length !== 0)
    return working < replicas ? `group ${id} has ${working} of ${count(replicas, 'node')} to rely on` : undefined;
  if (nodeNamesOf(document).length <= replicas) return undefined;
  const lacking = replicas - nodes.filter(({ isConnected, isDraining }) => isConnected && !isDraining).length;
  if (lacking > 0) return `group ${id} has no data yet: it waits for ${count(lacking, 'guest')}`;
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
