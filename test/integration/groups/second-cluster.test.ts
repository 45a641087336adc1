/** Nodes that have lost their disks never serve beside the cluster that they were in. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/groups.js';
import { addressOf, clusterCommand, Growing, untilStatus } from '../../support/growing.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 240_000 };

const readiness = async ({ ports }: ClusterNode) =>
  (await (await fetch(`http://127.0.0.1:${ports.http}/readyz`)).json()).status;
const until = (node: ClusterNode, status: string) =>
  waitFor(
    () =>
      readiness(node).then(
        (now) => now === status,
        () => false,
      ),
    LONG.timeout,
  );
const wipe = (node: ClusterNode) => rmSync(node.directory, { recursive: true });

/** Three nodes with a key, all stopped. */
async function stoppedCluster(joinOf: (nodes: ClusterNode[], node: ClusterNode) => ClusterNode[]) {
  const all = new Growing();
  onTestFinished(() => all.end());
  onTestFailed(() => console.log(all.outputs()));
  const [a, b, c] = [await all.make('a'), await all.make('b'), await all.make('c')];
  for (const node of all.nodes) {
    const join = joinOf(all.nodes, node).map(addressOf).join();
    all.configure(node, { replicas: 3, ...(join !== '' && { join }) });
    node.start();
  }
  for (const node of all.nodes) {
    await untilStatus(node, ({ groups }) => groups[0]?.nodes.filter(({ role }) => role !== 'learner').length === 3);
    await until(node, 'ok');
  }
  await ask(a, 'SET', 'key', 'old');
  await Promise.all(all.nodes.map((node) => node.terminate()));
  return [a, b, c] as const;
}

it('founds nothing without a majority of the list, and stops a cluster that a majority has founded', LONG, async () => {
  const [a, b, c] = await stoppedCluster((nodes) => nodes);
  [a, b].forEach(wipe);
  a.start();
  await waitFor(() => a.output.includes("needs 2 of the 3 nodes in 'join', and has 1"), LONG.timeout);
  b.start();
  for (const node of [a, b]) await until(node, 'ok');
  c.start();
  for (const node of [a, b]) await until(node, 'second cluster');
  await expect(ask(b, 'SET', 'lock', '1', 'NX')).rejects.toThrow(/^CLUSTERDOWN .*second cluster/);
  expect(await ask(b, 'CLUSTER', 'INFO')).toContain('cluster_state:fail');
  expect((await clusterCommand(b, 'wait', '--timeout', '1s')).code).not.toBe(0);
  expect((await clusterCommand(b, 'status')).text).toContain('second cluster');
  await waitFor(() => readFileSync(`${a.directory}/cluster/place.json`, 'utf8').includes('older'));
  await Promise.all([c.terminate(), a.terminate()]);
  a.start();
  await until(a, 'second cluster');
  await waitFor(() => ask(a, 'RAFT', 'RECOVER').then(Boolean, () => false));
  await until(a, 'ok');
  wipe(c);
  c.start();
  for (const node of [a, b, c]) await until(node, 'ok');
  expect(await ask(c, 'GET', 'key')).toBe(null);
});

it('stops a founder without a list when its former members find it', LONG, async () => {
  const [a, b, c] = await stoppedCluster(([first], node) => (node === first ? [] : [first as ClusterNode]));
  wipe(a);
  a.start();
  await until(a, 'ok');
  for (const node of [b, c]) node.start();
  await until(a, 'second cluster');
  await until(b, 'ok');
  expect(await ask(b, 'GET', 'key')).toBe('old');
});

it('founds a cluster from a list of the first node and a load balancer that leads nowhere yet', LONG, async () => {
  const all = new Growing();
  onTestFinished(() => all.end());
  const [a, b, balancer] = [await all.make('a'), await all.make('b'), await all.make('c')];
  for (const node of [a, b]) all.configure(node, { replicas: 3, join: [a, balancer].map(addressOf).join() });
  a.start();
  await waitFor(() => a.output.includes("needs 2 of the 2 nodes in 'join', and has 1"), LONG.timeout);
  b.start();
  for (const node of [a, b]) await until(node, 'ok');
  await ask(a, 'SET', 'key', 'shared');
  expect(await ask(b, 'GET', 'key')).toBe('shared');
});
