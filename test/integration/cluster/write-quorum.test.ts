/** Four nodes that write with two, as two sites of two. */
import { expect, it } from 'vitest';
import { emptyDisk, saysAllVote, statusOf } from '../../support/cluster/lost-disk.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { runProgram } from '../../support/server-process.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 180_000;
const TWO = { chosen: 2, write: 2, election: 3 };
const { cluster, open } = useCluster(4, { shards: 1, 'write-quorum': 2 });

type Sites = [leader: ClusterNode, neighbour: ClusterNode, far: ClusterNode, farther: ClusterNode];

/** Waits until the quorum is in effect on all nodes. */
async function sites(): Promise<Sites> {
  const all = cluster();
  for (const node of all.nodes) {
    const isSet = async () => (await saysAllVote(all, node)) && (await statusOf(node)).quorum.write === 2;
    await waitFor(isSet, TIMEOUT_MS);
  }
  // Returns once the joint configuration has ended.
  expect(await ask(await all.leader(), 'RAFT', 'QUORUM', '2')).toBe('OK');
  await all.settle();
  const leader = await all.leader();
  return [leader, ...all.others(leader.id)] as Sites;
}

/** In a process of its own: this one carries the links, which stand still while it computes. */
async function command(node: ClusterNode, ...words: string[]): Promise<string> {
  const { output, errors } = await runProgram(['cluster', `redis://127.0.0.1:${node.ports.client}`, ...words]);
  return output + errors;
}

it('commits at home while the other site is cut off', { timeout: TIMEOUT_MS }, async () => {
  const [leader, neighbour, far, farther] = await sites();
  expect(await ask(far, 'INFO', 'raft')).toContain('raft_write_quorum:2\r\nraft_election_quorum:3');
  for (const link of cluster().around(far.id, farther.id)) link.hold();
  await waitFor(async () => (await statusOf(far)).leader === '', TIMEOUT_MS);
  for (let i = 0; i < 20; i++) expect(await ask(i % 2 ? leader : neighbour, 'SET', `home${i}`, `${i}`)).toBe('OK');
  expect(await ask(neighbour, 'GET', 'home19')).toBe('19');
  expect((await statusOf(far)).leader).toBe('');

  // Either change would leave the cluster without a leader.
  const client = await open(leader);
  const cutOff = `can't be reached: ${far.id}, ${farther.id}`;
  expect(await client.call('RAFT', 'TRANSFER', neighbour.id)).toBe(
    `-ERR 3 of 4 voters are needed for an election; ${cutOff}`,
  );
  expect(await client.call('RAFT', 'QUORUM', 'majority')).toBe(
    `-ERR 3 of 4 voters would be needed for a write; ${cutOff}`,
  );

  // Only the neighbour has the writes now, so only it can be elected.
  await leader.kill();
  for (const link of cluster().between([leader.id], [far.id, farther.id])) link.break();
  for (const link of cluster().links) if (link.from !== leader.id) link.clear();
  for (let i = 0; i < 20; i++) expect(await ask(far, 'GET', `home${i}`)).toBe(`${i}`);
});

it('readmits an empty disk, and keeps the quorum', { timeout: TIMEOUT_MS }, async () => {
  const [leader, emptied, far] = await sites();
  expect(await ask(leader, 'SET', 'kept', 'yes')).toBe('OK');
  await Promise.all([emptied.kill(), far.kill()]);
  emptyDisk(emptied);
  emptied.start();
  await emptied.ready();
  expect(await ask(emptied, 'GET', 'kept')).toBe('yes');
  await waitFor(() => saysAllVote(cluster(), emptied), TIMEOUT_MS);
  expect((await statusOf(emptied)).quorum).toEqual(TWO);
});

it('changes the quorum at run time, whatever the option says', { timeout: TIMEOUT_MS }, async () => {
  const [leader, follower] = await sites();
  expect(await command(follower, 'status')).toContain('write quorum 2: a write needs 2 of the voters, an election 3');
  expect(await command(follower, 'quorum', '4')).toContain('at most a majority, 3 of 4 voters');
  expect(await command(follower, 'quorum', 'two')).toContain('a number of voters, or MAJORITY');
  expect(await command(follower, 'quorum', 'majority')).toBe('done\n');
  await waitFor(() => leader.output.includes('the option write-quorum has no effect'), TIMEOUT_MS);
  await waitFor(async () => (await statusOf(leader)).quorum.write === 3, TIMEOUT_MS);
  const answer = await fetch(`http://127.0.0.1:${follower.ports.http}/v1/cluster/quorum`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{"voters": 1}',
  });
  expect(await answer.json()).toEqual({ done: true });
  await waitFor(async () => (await statusOf(leader)).quorum.election === 4, TIMEOUT_MS);
});
