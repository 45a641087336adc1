/** The cluster, drawn as groups with their nodes, and the facts of this node's log. partitioning.ts adds the moves. */
export const CLUSTER = `
function fillCluster({ cluster, partitioning }) {
  $('#cluster').hidden = $('#to-cluster').hidden = cluster === null && partitioning === null;
  $('#slots').hidden = $('#moving').hidden = partitioning === null;
  $('#cluster-title').textContent = $('#to-cluster').textContent = cluster?.isCluster === false ? 'Log' : 'Cluster';
  $('#leaderless').hidden = cluster?.paxos === undefined;
  if (cluster !== null) fillLog(cluster);
  if (cluster?.paxos !== undefined) fillPaxos(cluster.paxos);
  if (partitioning !== null) fillPartitioning(partitioning, cluster);
  else if (cluster !== null) fillSoleGroup(cluster);
}

function fillSoleGroup({ isCluster, node, nodes, leader, quorum, paxos }) {
  const voters = nodes.filter(({ role }) => role !== 'learner'), reached = voters.filter(({ isConnected }) => isConnected).length;
  $('#cluster-note').textContent = isCluster ? 'As node ' + node + ' sees them. Each has all keys.' : 'A single server that keeps a log.';
  const facts = [flagged(make('p', leader === '' ? 'no leader' : leader + ' leads'), leader === ''),
    flagged(make('p', reached + ' of ' + counted(voters.length, 'voter') + ' reachable; a write needs ' + quorum.write), reached < quorum.write)];
  const raft = groupBox('var(--blue)', paxos ? 'Raft: all databases but ' + paxos.database : 'Raft group', facts, nodes, node);
  replaceIfChanged($('#owners'), paxos ? [raft, paxosBox(paxos, nodes, node)] : [raft]);
  drawArrows([]);
}

/** The same nodes, in their other role. An acceptor that Raft has removed already counts as unreachable. */
function paxosBox({ database, acceptors, nextAcceptors, problem }, nodes, self) {
  const isConnected = (name) => nodes.some((node) => node.name === name && node.isConnected);
  const roleOf = (name) => !acceptors.includes(name) ? 'joining' : nextAcceptors.length === 0 || nextAcceptors.includes(name) ? 'acceptor' : 'leaving';
  const all = [...new Set([...acceptors, ...nextAcceptors])].sort().map((name) => ({ name, role: roleOf(name), isConnected: isConnected(name), lag: null }));
  const reached = acceptors.filter(isConnected).length, needed = Math.floor(acceptors.length / 2) + 1;
  const facts = [flagged(make('p', problem || 'needs no leader'), problem !== '')];
  if (acceptors.length > 0) facts.push(flagged(make('p', reached + ' of ' + counted(acceptors.length, 'acceptor') + ' reachable; a write needs ' + needed), reached < needed));
  return groupBox('var(--violet)', 'Paxos: database ' + database, facts, all, self);
}

function fillPaxos({ epoch, registers, memoryBytes, diskBytes, fastChanges, slowChanges, leaseReads, quorumReads }) {
  const part = (some, others) => shown('share')(some + others === 0 ? null : some / (some + others));
  $('#paxos-note').textContent = 'Deleted keys count until all nodes know of it. Shares are since the start.';
  fillFacts('#paxos', { Registers: digits(registers), 'In memory': WRITE.bytes(memoryBytes), 'On disk': WRITE.bytes(diskBytes), Epoch: digits(epoch),
    'Changes in one round': part(fastChanges, slowChanges), 'Reads under a lease': part(leaseReads, quorumReads) });
}

function groupBox(tint, title, facts, nodes, self) {
  const box = tinted('li', '', tint);
  box.append(make('div', '', make('h4', title), ...facts), classed('nodes', make('ul', '', ...nodes.map((node) => nodeBox(node, self)))));
  return box;
}

function nodeBox({ name, role, isGuest, isConnected, isStalled, isDraining, isNominee, clientAddress, lag, image }, self) {
  const state = [role, isGuest && 'guest', isNominee && 'catching up', isDraining && 'draining', isStalled && 'stalled', !isConnected && 'unreachable'].filter(Boolean).join(', ');
  const progress = image ? 'receives a snapshot: ' + WRITE.share(image.sent / Math.max(1, image.size)) : role === 'leader' || lag === null ? '' : lag > 0 ? scaled(lag) + ' behind in the log' : isConnected ? 'up to date' : '';
  const box = make('li', '', make('b', name), name === self ? ' (this one)' : '', flagged(make('p', state), !isConnected || isStalled), ...[clientAddress, progress].filter(Boolean).map((text) => muted('p', text)));
  return classed(!isConnected ? 'lost' : role, box);
}

function fillLog({ role, term, elections, commit, applied, log, snapshots }) {
  const snapshot = snapshots.isLoading ? 'loading' : snapshots.isTaking ? 'being taken' : snapshots.last === 0 ? 'none' : WRITE.bytes(snapshots.bytes);
  fillFacts('#log', { Role: role, Term: digits(term), Elections: digits(elections), Committed: digits(commit), Applied: digits(applied),
    'On disk': WRITE.bytes(log.bytes) + ', ' + counted(log.segments, 'file'), Snapshots: snapshot });
}
function fillFacts(selector, facts) {
  replaceIfChanged($(selector), Object.entries(facts).map(([name, value]) => make('div', '', make('dt', name), make('dd', String(value)))));
}
`;
