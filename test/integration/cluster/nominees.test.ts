/** A node added as a voter is promoted even if the leader that took the request fails. */
import { mkdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFailed } from 'vitest';
import { runCluster } from '../../../src/cli/cluster/main.js';
import type { ClusterDocument } from '../../../src/coordinator/topology/document.js';
import { Cluster } from '../../support/cluster/cluster.js';
import { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 180_000;

let cluster: Cluster;
let added: ClusterNode;

beforeAll(async () => {
  cluster = await Cluster.start(3, { shards: 2 }, false);
  added = await ClusterNode.make('d', cluster.directory);
  mkdirSync(added.directory);
  const peers = [...cluster.nodes, added].map(({ id, ports }) => `${id}=127.0.0.1:${ports.peer}`).join(',');
  added.configure(peers, { shards: 2, 'cluster-join': 'yes' });
}, TIMEOUT_MS);

afterAll(async () => {
  await added?.kill();
  await cluster?.end();
}, TIMEOUT_MS);

it('becomes a voter although the leader is killed first', { timeout: TIMEOUT_MS }, async () => {
  onTestFailed(() => console.error(cluster.outputs(), added.output));
  const leader = await cluster.leader();
  const lines: string[] = [];
  const output = { out: () => {}, error: (line: string) => void lines.push(line), progress: () => void lines.push('') };
  const url = `redis://127.0.0.1:${leader.ports.client}`;
  const done = runCluster(['add', 'd', `127.0.0.1:${added.ports.peer}`, '--voter', '--url', url], {}, output);
  // The first line announces the pending promotion; the second reports progress.
  await waitFor(() => lines.length >= 2, TIMEOUT_MS);
  await leader.kill();
  added.start();
  expect([await done, lines.filter((line) => line !== '')]).toEqual([0, []]);
  const [other] = cluster.others(leader.id) as [ClusterNode];
  // A follower may learn of the promotion after the leader has replied.
  await waitFor(async () => {
    const { nodes } = JSON.parse(String(await ask(other, 'RAFT', 'STATUS'))) as ClusterDocument;
    return nodes.some(({ name, role, isNominee }) => name === 'd' && role === 'follower' && !isNominee);
  });
});
