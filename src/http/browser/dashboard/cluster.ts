/** The cluster's section: a sole group with its nodes, and the facts of this node's log and registers. */
import type { DashboardStats } from '../../page/stats.js';
import { $, make, setHidden } from '../dom.js';
import { flagged, replaceIfChanged } from './elements.js';
import { groupBox } from './group-box.js';
import { counted, digits, orDash, WRITE } from './numbers.js';
import { drawArrows, fillPartitioning } from './partitioning.js';

type Cluster = NonNullable<DashboardStats['cluster']>;
type Paxos = NonNullable<Cluster['paxos']>;

export function fillCluster({ cluster, partitioning }: DashboardStats): void {
  setHidden(cluster === null && partitioning === null, '#cluster', '#to-cluster');
  setHidden(partitioning === null, '#slots', '#moving');
  setHidden(cluster?.paxos === undefined, '#leaderless');
  for (const title of ['#cluster-title', '#to-cluster']) {
    $(title).textContent = cluster?.isCluster === false ? 'Log' : 'Cluster';
  }
  if (cluster !== null) fillLog(cluster);
  if (cluster?.paxos !== undefined) fillPaxos(cluster.paxos);
  const others = cluster?.paxos === undefined ? [] : [paxosBox(cluster.paxos, cluster)];
  if (partitioning !== null) fillPartitioning(partitioning, cluster?.node, others);
  else if (cluster !== null) fillSoleGroup(cluster, others);
}

function reachFact(reached: number, all: number, noun: string, needed: number): HTMLElement {
  const text = `${reached} of ${counted(all, noun)} reachable; a write needs ${needed}`;
  return flagged(make('p', text), reached < needed);
}

function fillSoleGroup(cluster: Cluster, others: readonly HTMLElement[]): void {
  const { isCluster, node, nodes, leader, quorum, paxos } = cluster;
  const voters = nodes.filter(({ role }) => role !== 'learner');
  const reached = voters.filter(({ isConnected }) => isConnected).length;
  $('#cluster-note').textContent = isCluster
    ? `As node ${node} sees them. Each has all keys.`
    : 'A single server that keeps a log.';
  const facts = [
    flagged(make('p', leader === '' ? 'no leader' : `${leader} leads`), leader === ''),
    reachFact(reached, voters.length, 'voter', quorum.write),
  ];
  const title = paxos ? `Raft: all databases but ${paxos.database}` : 'Raft group';
  const raft = groupBox({ tint: 'var(--blue)', title, facts, nodes }, node);
  replaceIfChanged('#owners', [raft, ...others]);
  drawArrows([]);
}

/** The same nodes, in their other role. An acceptor that Raft has removed already counts as unreachable. */
function paxosBox({ database, acceptors, nextAcceptors, problem }: Paxos, cluster: Cluster): HTMLElement {
  const isConnected = (name: string) => cluster.nodes.some((node) => node.name === name && node.isConnected);
  const roleOf = (name: string) => {
    if (!acceptors.includes(name)) return 'joining';
    return nextAcceptors.length === 0 || nextAcceptors.includes(name) ? 'acceptor' : 'leaving';
  };
  const nodes = [...new Set([...acceptors, ...nextAcceptors])]
    .sort()
    .map((name) => ({ name, role: roleOf(name), isConnected: isConnected(name), lag: null }));
  const facts = [flagged(make('p', problem || 'needs no leader'), problem !== '')];
  const all = acceptors.length;
  if (all > 0) facts.push(reachFact(acceptors.filter(isConnected).length, all, 'acceptor', Math.floor(all / 2) + 1));
  return groupBox({ tint: 'var(--violet)', title: `Paxos: database ${database}`, facts, nodes }, cluster.node);
}

function fillPaxos(paxos: Paxos): void {
  const part = (some: number, others: number) => orDash('share', some + others === 0 ? null : some / (some + others));
  $('#paxos-note').textContent = 'Deleted keys count until all nodes know of it. Shares are since the start.';
  fillFacts('#paxos', {
    Registers: digits(paxos.registers),
    'In memory': WRITE.bytes(paxos.memoryBytes),
    'On disk': WRITE.bytes(paxos.diskBytes),
    Epoch: digits(paxos.epoch),
    'Changes in one round': part(paxos.fastChanges, paxos.slowChanges),
    'Reads under a lease': part(paxos.leaseReads, paxos.quorumReads),
  });
}

function fillLog({ role, term, elections, commit, applied, log, snapshots }: Cluster): void {
  fillFacts('#log', {
    Role: role,
    Term: digits(term),
    Elections: digits(elections),
    Committed: digits(commit),
    Applied: digits(applied),
    'On disk': `${WRITE.bytes(log.bytes)}, ${counted(log.segments, 'file')}`,
    Snapshots: snapshotText(snapshots),
  });
}

function snapshotText({ isLoading, isTaking, last, bytes }: Cluster['snapshots']): string {
  if (isLoading) return 'loading';
  if (isTaking) return 'being taken';
  return last === 0 ? 'none' : WRITE.bytes(bytes);
}

function fillFacts(selector: string, facts: Readonly<Record<string, string>>): void {
  const pairs = Object.entries(facts).map(([name, value]) => make('div', make('dt', name), make('dd', value)));
  replaceIfChanged(selector, pairs);
}
