/** Formats a cluster's status for the terminal. */
import Table from 'cli-table3';
import { humanBytes } from '../../base/human-bytes.js';
import type { ClusterDocument, NodeDocument } from '../../coordinator/topology/document.js';
import { progressText } from './catch-up.js';
import { tooSmallText } from './too-small.js';

const HEAD = ['node', 'role', 'state', 'clients', 'peers', 'log', 'lag'];
const NO_LINES = Object.fromEntries(
  ['top', 'bottom', 'left', 'right', 'mid'].flatMap((side) =>
    ['', '-mid', '-left', '-right'].map((corner) => [`${side}${corner}`, '']),
  ),
);

function rowOf(node: NodeDocument, isTooSmall: boolean): string[] {
  const { name, role, isSelf, isConnected, clientAddress, peerAddress, match, lag, isNominee, image } = node;
  const state = isTooSmall ? 'too small' : image === null ? 'connected' : progressText(node);
  const cell = (value: number | null) => (value === null ? '-' : String(value));
  return [
    isSelf ? `${name} (asked)` : name,
    isNominee ? `${role}, to vote` : role,
    isConnected ? state : 'unreachable',
    clientAddress === '' ? '-' : clientAddress,
    peerAddress === '' ? '-' : peerAddress,
    cell(match),
    cell(lag),
  ];
}

export function tableLines(rows: readonly string[][]): string[] {
  const table = new Table({
    chars: { ...NO_LINES, middle: '  ' },
    style: { 'padding-left': 0, 'padding-right': 0, head: [], border: [], compact: true },
  });
  table.push(...rows);
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd());
}

export function statusText(document: ClusterDocument, tooSmall: readonly string[] = []): string {
  const { leader, term, commit, applied, log, snapshots, pending, nodes, elections, missing } = document;
  const lines = [
    leader === ''
      ? `no leader, term ${term}${missing === '' ? '' : `: ${missing}`}`
      : `${leader} leads, term ${term}, ${count(elections, 'change')} seen`,
    `committed ${commit}, applied ${applied}, waiting ${pending.entries}`,
    `log ${humanBytes(log.bytes)} in ${count(log.segments, 'file')}, entries ${log.first} to ${log.last}` +
      (log.error === '' ? '' : `, can't be written: ${log.error}`),
    ...snapshotLines(snapshots),
    levelLine(document),
    ...quorumLines(document),
    ...toleranceLines(document),
    ...paxosLines(document),
    ...tooSmall.map((name) => `WARNING: ${tooSmallText(name)}`),
    '',
    ...tableLines([HEAD, ...nodes.map((node) => rowOf(node, tooSmall.includes(node.name)))]),
  ];
  return `${lines.join('\n')}\n`;
}

/** Nothing for a majority. */
function quorumLines({ quorum }: Partial<ClusterDocument>): string[] {
  if (!quorum?.chosen) return [];
  return [`write quorum ${quorum.chosen}: a write needs ${quorum.write} of the voters, an election ${quorum.election}`];
}

function toleranceLines({ isCluster, toleratedFailures: failures }: Partial<ClusterDocument>): string[] {
  if (!isCluster || failures === undefined) return [];
  return [`the cluster survives ${failures === 0 ? 'no further failure' : count(failures, 'further failure')}`];
}

function paxosLines({ paxos }: ClusterDocument): string[] {
  if (paxos === undefined) return [];
  const { database, acceptors, nextAcceptors, registers, memoryBytes, problem } = paxos;
  return [
    `database ${database} is leaderless (Paxos): acceptors ${acceptors.join(' ') || 'none yet'}` +
      (nextAcceptors.length === 0 ? '' : `, changing to ${nextAcceptors.join(' ')}`) +
      `; ${registers} registers in ${humanBytes(memoryBytes)} here`,
    ...(problem === '' ? [] : [`WARNING: this node can't serve it: ${problem}`]),
  ];
}

/** Names the nodes that keep the feature level from rising. */
function levelLine({ featureLevel, nodes }: ClusterDocument): string {
  const behind = nodes.filter(({ maxFeatureLevel }) => (maxFeatureLevel ?? 0) <= featureLevel).map(({ name }) => name);
  const isWaiting = behind.length !== 0 && behind.length !== nodes.length;
  return `feature level ${featureLevel}${isWaiting ? `, a higher one waits for: ${behind.join(' ')}` : ''}`;
}

function snapshotLines({
  last,
  bytes,
  isTaking,
  isLoading,
  received,
  mismatch,
}: ClusterDocument['snapshots']): string[] {
  const taken =
    last === 0 ? 'no snapshot of the data yet' : `snapshots of ${humanBytes(bytes)}, the newest up to entry ${last}`;
  return [
    taken + (isTaking ? ', the next one is being taken' : ''),
    ...(isLoading ? ['loading the data of a snapshot'] : []),
    ...(received === 0 ? [] : [`receiving a snapshot, ${humanBytes(received)} so far`]),
    ...(mismatch === '' ? [] : [`WARNING: nodes have different data: ${mismatch}`]),
  ];
}

export function count(number: number, noun: string): string {
  return `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
}
