/** What does not go with `cluster-storage memory` is refused by name. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Diskless, isReady } from '../../support/diskless.js';
import { ask } from '../../support/groups.js';
import { addressOf } from '../../support/growing.js';
import { waitFor } from '../../support/wait.js';
import { LONG, makeCluster, startCluster, type Three } from './support.js';

it.each([
  ['leaderless-database', 5],
  ['appendonly', 'yes'],
  ['save', '60 1'],
  ['write-quorum', 1],
  ['cluster-join', 'yes'],
])('refuses %s', async (name, value) => {
  const [node] = (await makeCluster(1, 'peers', { [name]: value })).nodes as Three;
  node.start();
  expect(await node.ended()).not.toBe(0);
  expect(node.output).toContain(`--${name} does not go with --cluster-storage memory`);
});

it.each(['peers', 1] as const)('names a node with a disk: shape %s', LONG, async (shape) => {
  const cluster = await makeCluster(3, shape);
  const [a, b, c] = cluster.nodes as Three;
  c.override({ 'cluster-storage': 'disk', dir: join(cluster.directory, 'disk') });
  for (const node of [a, b]) node.start();
  await cluster.ready([a, b]);
  c.start();
  await waitFor(() => /cluster-storage (disk|memory)/.test(c.output), LONG.timeout);
});

it('says that a disk cluster ignores appendonly no, and leaves its files alone', LONG, async () => {
  const cluster = await makeCluster(1, 'peers');
  const [node] = cluster.nodes as Three;
  const dir = join(cluster.directory, 'disk');
  node.override({ 'cluster-storage': 'disk', appendonly: 'no', dir });
  await cluster.heal();
  await node.terminate();
  expect(node.output).toContain('--appendonly no has no effect on a cluster');
  const files = readdirSync(dir, { recursive: true });
  node.override({ 'cluster-storage': 'memory' });
  node.start();
  expect(await node.ended()).not.toBe(0);
  expect(node.output).toContain('is from a server with a disk');
  expect(readdirSync(dir, { recursive: true })).toEqual(files);
});

it("refuses an operator's repairs, which could bring back old values", LONG, async () => {
  const [node] = (await startCluster(1, 'peers')).nodes as Three;
  for (const words of ['RAFT RECOVER', 'RAFT QUORUM 1', 'RAFT REMOVE b'])
    await expect(ask(node, ...words.split(' '))).rejects.toThrow('with cluster-storage memory');
  await expect(ask(node, 'CONFIG', 'SET', 'save', '1 1')).rejects.toThrow('writes no files');
});

it('keeps a node out until no list is too short for it', LONG, async () => {
  const cluster = await Diskless.make(3, 1);
  onTestFinished(() => cluster.end());
  const [a, b, c] = cluster.nodes as Three;
  // Alone, it is a majority of this list.
  a.override({ join: addressOf(a) });
  b.override({ join: [a, b].map(addressOf).join(',') });
  for (const node of [a, b]) node.start();
  await cluster.ready([a, b]);
  c.start();
  await waitFor(() => c.output.includes("'join' of node a leads to too few of the 3 nodes"), LONG.timeout);
  expect(await isReady(c)).toBe(false);
  await cluster.setLists();
  await cluster.ready();
});
