/** The cluster, drawn as groups with their nodes, and the facts of this node's log. partitioning.ts adds the moves. */
export const CLUSTER = `
function fillCluster({ cluster, partitioning }) {
  $('#cluster').hidden = $('#to-cluster').hidden = cluster === null && partitioning === null;
  $('#slots').hidden = $('#moving').hidden = partitioning === null;
  $('#cluster-title').textContent = $('#to-cluster').textContent = cluster?.isCluster === false ? 'Log' : 'Cluster';
  if (cluster !== null) fillLog(cluster);
  if (partitioning !== null) fillPartitioning(partitioning, cluster);
  else if (cluster !== null) fillSoleGroup(cluster);
}

function fillSoleGroup({ isCluster, node, nodes, leader, quorum }) {
  const voters = nodes.filter(({ role }) => role !== 'learner'), reached = voters.filter(({ isConnected }) => isConnected).length;
  $('#cluster-note').textContent = isCluster ? 'As node ' + node + ' sees them. Each has all keys.' : 'A single server that keeps a log.';
  const facts = [flagged(make('p', leader === '' ? 'no leader' : leader + ' leads'), leader === ''),
    flagged(make('p', reached + ' of ' + counted(voters.length, 'voter') + ' reachable; a write needs ' + quorum.write), reached < quorum.write)];
  replaceIfChanged($('#owners'), [groupBox('var(--blue)', 'Raft group', facts, nodes, node)]);
  drawArrows([]);
}

function groupBox(tint, title, facts, nodes, self) {
  const box = tinted('li', '', tint);
  box.append(make('div', '', make('h4', title), ...facts), classed('nodes', make('ul', '', ...nodes.map((node) => nodeBox(node, self)))));
  return box;
}

function nodeBox({ name, role, isConnected, isDraining, isNominee, clientAddress, lag, image }, self) {
  const state = [role, isNominee && 'catching up', isDraining && 'draining', !isConnected && 'unreachable'].filter(Boolean).join(', ');
  const progress = image ? 'receives a snapshot: ' + WRITE.share(image.sent / Math.max(1, image.size)) : role === 'leader' || lag === null ? '' : lag > 0 ? scaled(lag) + ' behind in the log' : isConnected ? 'up to date' : '';
  const box = make('li', '', make('b', name), name === self ? ' (this one)' : '', flagged(make('p', state), !isConnected), ...[clientAddress, progress].filter(Boolean).map((text) => muted('p', text)));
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
