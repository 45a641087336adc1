import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFailed } from 'vitest';
import type { GroupsDocument } from '../../../src/coordinator/partition/document.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, statusOf } from '../../support/groups.js';
import { addressOf, clusterCommand, Growing, untilStatus } from '../../support/growing.js';
import { sleep, waitFor } from '../../support/wait.js';

const all = new Growing();
let a: ClusterNode;
let b: ClusterNode;
let c: ClusterNode;
let join = '';

const isSpreadOver = (count: number) => (status: GroupsDocument) =>
  status.groups.length === count &&
  status.groups.every(({ bins }) => Math.abs(bins.filter((bin) => bin < 128).length - 128 / count) < 5);

/** Writes new keys through one node until it is told to stop. Any error fails the test. */
async function write(node: ClusterNode, goesOn: () => boolean): Promise<string[]> {
  const client = await node.open();
  const keys: string[] = [];
  for (; goesOn(); await sleep(5)) {
    const batch = Array.from({ length: 5 }, (_, i) => `key:${keys.length + i}`);
    expect(await client.call('MSET', ...batch.flatMap((key) => [key, key]))).toBe('OK');
    keys.push(...batch);
  }
  client.close();
  return keys;
}

beforeAll(async () => {
  [a, b, c] = [await all.make('a'), await all.make('b'), await all.make('c')];
  join = [a, b].map(addressOf).join();
  for (const node of all.nodes) all.configure(node, { join, replicas: 1 });
});
afterAll(() => all.end());

it('a node waits for a member, and the first entry founds the cluster', async () => {
  b.start();
  await waitFor(() => ask(b, 'GET', 'key').then(Boolean, ({ message }) => message.startsWith('LOADING')));
  await waitFor(() =>
    fetch(`http://127.0.0.1:${b.ports.http}/readyz`).then(
      ({ status }) => status === 503,
      () => false,
    ),
  );
  a.start();
  await untilStatus(a, ({ groups }) => groups.length !== 0);
});

it('a cluster grows to three nodes and shrinks to two while a client writes', async () => {
  onTestFailed(() => console.log(all.outputs()));
  let isWriting = true;
  const written = write(a, () => isWriting);
  c.start();
  await Promise.race([written, untilStatus(a, isSpreadOver(3))]);
  expect((await clusterCommand(c, 'wait', '--nodes', '3')).text).toBe('3 groups, 3 nodes, all nodes are ready\n');
  // The other groups' reports reach a new node some time after the moves.
  await expect
    .poll(async () => (await clusterCommand(c, 'status')).text)
    .toMatch(/^3 groups, 3 nodes.*\nb +connected .*moved \d+ bins/s);
  expect(await clusterCommand(c, 'drain', 'c')).toEqual({ code: 0, text: 'node c may be stopped\n' });
  await c.terminate();
  isWriting = false;
  const keys = await written;
  expect(await ask(b, 'MGET', ...keys)).toEqual(keys);
  expect((await statusOf(b)).groups.length).toBe(2);
});

it('a name that is taken is refused', async () => {
  const twin = await all.make('twin', { join, 'node-id': 'b' });
  twin.start();
  expect(await twin.ended()).toBe(1);
  expect(twin.output).toMatch(/already has a node named b, at 127.0.0.1:\d+: give this one another node-id/);
});

it('a group that answers is not forgotten, but one without a disk is', async () => {
  onTestFailed(() => console.log(all.outputs()));
  const { group } = await statusOf(b);
  expect(await clusterCommand(a, 'forget', group)).toMatchObject({
    code: 1,
    text: expect.stringContaining('b answers'),
  });
  await b.kill();
  rmSync(b.directory, { recursive: true });
  b.start();
  await waitFor(() => b.output.includes(`ringshard cluster forget ${group}`));
  await ask(a, 'CONFIG', 'SET', 'cluster-balance', 'no');
  expect((await clusterCommand(a, 'forget', group)).text).toMatch(/its keys are lost/);
  await untilStatus(b, (status) => status.group !== group);
  await b.kill();
});

it('a node restarts without flags, and ignores a saved file', async () => {
  const client = await a.open();
  await client.call('CLIENT', 'SETNAME', 'cluster-client');
  expect(await client.call('SAVE').finally(() => client.close())).toBe('OK');
  await ask(a, 'SET', 'after', 'the file');
  await a.kill();
  all.configure(a, {});
  a.start();
  await expect.poll(() => ask(a, 'GET', 'after').catch(String)).toBe('the file');
  expect(await clusterCommand(a, 'drain', 'a')).toMatchObject({
    code: 1,
    text: expect.stringContaining('too few nodes'),
  });
});
