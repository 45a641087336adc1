/** Four nodes with three copies of each key: every node leads one group and is a guest in two others. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster as IoCluster, Redis } from 'ioredis';
import { createCluster } from 'redis';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFailed, onTestFinished } from 'vitest';
import type { GroupDocument, GroupsDocument } from '../../../src/coordinator/partition/document.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, statusOf, tagIn } from '../../support/groups.js';
import { addressOf, clusterCommand, Growing, untilStatus } from '../../support/growing.js';
import type { RawClient } from '../../support/raw-client.js';
import { sleep, waitFor } from '../../support/wait.js';

const NAME = 'cluster-client';
const all = new Growing();
let [a, b, c, d] = [] as unknown as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
const keys: string[] = [];

const nodeNamed = (name = '') => all.nodes.find(({ id }) => id === name) as ClusterNode;
const leaderOf = ({ nodes }: GroupDocument) => nodes.find(({ role }) => role === 'leader');
const guestsOnDisk = ({ directory }: ClusterNode) => readdirSync(join(directory, 'cluster', 'guests'));
const readiness = ({ ports }: ClusterNode) =>
  fetch(`http://127.0.0.1:${ports.http}/readyz`).then(({ status }) => status, String);

function homeOf({ groups }: GroupsDocument, { id }: ClusterNode): GroupDocument {
  return groups.find(({ nodes }) => nodes.some(({ name, isGuest }) => name === id && !isGuest)) as GroupDocument;
}

async function settle(nodes: number): Promise<void> {
  const { text } = await clusterCommand(a, 'wait', '--nodes', String(nodes), '--settled', '--timeout', '100s');
  expect(text).toBe(`${nodes} groups, ${nodes} nodes, all nodes are ready\n`);
}

async function expectAllKeys(node: ClusterNode): Promise<void> {
  await expect.poll(() => ask(node, 'MGET', ...keys).catch(String)).toEqual(keys);
}

/** Resolves to the list to which the keys of the node's `set` events are added. */
async function subscribeToSets(node: ClusterNode): Promise<string[]> {
  const events: string[] = [];
  const client = new Redis(node.ports.client, '127.0.0.1', { connectionName: NAME });
  onTestFinished(() => client.disconnect());
  await client.on('message', (_, key) => events.push(key)).subscribe('__keyevent@0__:set');
  return events;
}

/** Writes new keys while `act` runs: through both cluster clients, and on one connection to each of `plain`. */
async function whileWriting(act: () => Promise<unknown>, plain: readonly ClusterNode[] = []): Promise<void> {
  const io = new IoCluster([{ host: '127.0.0.1', port: a.ports.client }], { redisOptions: { connectionName: NAME } });
  const other = await createCluster({
    rootNodes: [{ url: `redis://${addressOf(a)}` }],
    defaults: { name: NAME },
  }).connect();
  const raws = await Promise.all(plain.map((node) => node.open()));
  const checked = (raw: RawClient) => ({
    set: async (key: string, value: string) => {
      expect(await raw.call('SET', key, value)).toBe('OK');
      expect(await raw.call('GET', key)).toBe(value);
    },
  });
  let isActing = true;
  const write = async (client: { set(key: string, value: string): Promise<unknown> }, prefix: string) => {
    for (let i = 0; isActing; i++, await sleep(20)) {
      const key = `${prefix}:${keys.length}:${i}`;
      await client.set(key, key);
      keys.push(key);
    }
  };
  const acted = act().finally(() => {
    isActing = false;
  });
  const writers = [io, other, ...raws.map(checked)].map((client, i) => write(client, `writer${i}`));
  await Promise.all([...writers, acted]).finally(() => {
    isActing = false;
    for (const raw of raws) raw.close();
    io.disconnect();
    other.destroy();
  });
}

beforeAll(async () => {
  [a, b, c, d] = [await all.make('a'), await all.make('b'), await all.make('c'), await all.make('d')];
  // A node that changes groups holds its clients only for this long, and a busy machine needs more than the default.
  const options = { join: [a, b].map(addressOf).join(), replicas: 3, 'cluster-write-timeout': 20_000 };
  for (const node of all.nodes) all.configure(node, options);
  for (const node of [a, b, c]) node.start();
  expect((await clusterCommand(a, 'wait', '--nodes', '3')).text).toBe('1 group, 3 nodes, all nodes are ready\n');
});
beforeEach(() => onTestFailed(() => console.log(all.outputs())));
afterAll(() => all.end());

it('a fourth node gets its share of the keys and of the leaders while all kinds of clients write', async () => {
  await ask(c, 'ACL', 'SETUSER', 'unsaved');
  const join = async () => {
    d.start();
    await settle(4);
  };
  await whileWriting(join, [a, b, c]);
  expect(await ask(c, 'ACL', 'USERS')).toContain('unsaved');
  const status = await statusOf(d);
  for (const node of all.nodes) {
    const home = homeOf(status, node);
    expect(leaderOf(home)?.name).toBe(node.id);
    expect(home.nodes.map(({ isGuest }) => isGuest).sort()).toEqual([false, true, true]);
    expect(Math.abs(home.bins.filter((bin) => bin < 128).length - 32)).toBeLessThan(5);
    await expect.poll(() => guestsOnDisk(node).length).toBe(2);
    await expectAllKeys(node);
  }
  expect((await clusterCommand(a, 'status')).text).toMatch(
    /^4 groups, 4 nodes.*\nd +connected +\S+ +3 +1 .* \(guest\)/s,
  );
  const lines = String(await ask(b, 'CLUSTER', 'NODES'))
    .trim()
    .split('\n');
  expect(lines.map((line) => line.split(' ')[2]).sort()).toEqual(['master', 'master', 'master', 'myself,master']);
});

it("a guest has its group's keys, its host's options and its user's rights", async () => {
  const [id = ''] = guestsOnDisk(a);
  const { bins } = (await statusOf(a)).groups.find((group) => group.id === id) as GroupDocument;
  const key = `${tagIn(bins[0] as number)}guest`;
  await ask(a, 'SET', key, 'value');
  await ask(a, 'ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '+get', '+group', '+config|get', '+readonly');
  await ask(a, 'CONFIG', 'SET', 'maxmemory-policy', 'volatile-ttl');
  const client = await a.open();
  onTestFinished(() => client.close());
  expect(await client.call('GROUP', 'ENTER', '00000000')).toMatch(/^-NOGUEST/);
  await client.call('AUTH', 'reader', 'secret');
  expect(await client.call('GROUP', 'ENTER', id)).toBe('OK');
  expect(await client.call('GET', key)).toBe('value');
  expect(await client.call('SET', key, 'other')).toMatch(/^-NOPERM/);
  await expect
    .poll(() => client.call('CONFIG', 'GET', 'maxmemory-policy'))
    .toEqual(['maxmemory-policy', 'volatile-ttl']);
  expect(await client.call('AUTH', 'default', '')).toMatch(/^-WRONGPASS/);
  await ask(a, 'ACL', 'DELUSER', 'reader');
  await expect(client.call('GET', key)).rejects.toThrow();
  await ask(a, 'DEL', key);
  expect((await clusterCommand(a, 'status', '--group', id)).text).toMatch(`In group ${id}: `);
  const info = String(await ask(a, 'INFO', 'everything'));
  const bytes = [...info.matchAll(/(?:used_bytes|used_memory)=(\d+)/g)].map(([, digits]) => Number(digits));
  expect(bytes.length).toBe(3);
  expect(Number(/used_memory:(\d+)/.exec(info)?.[1])).toBeGreaterThan(2 * Math.max(...bytes));
  expect(info).toMatch(new RegExp(`cluster_guests:2.*group=${id},role=follower`, 's'));
});

it('a guest leads while a node is down, and its host is the master of both groups', async () => {
  for (const node of [a, b, c]) await ask(node, 'CONFIG', 'SET', 'notify-keyspace-events', 'E$');
  await d.kill();
  await untilStatus(a, (status) => leaderOf(homeOf(status, d))?.isGuest === true);
  const lost = homeOf(await statusOf(a), d);
  const host = nodeNamed(leaderOf(lost)?.name);
  await expectAllKeys(a);
  await untilStatus(host, (status) => leaderOf(homeOf(status, d))?.name === host.id);
  const io = new IoCluster([{ host: '127.0.0.1', port: a.ports.client }], { redisOptions: { connectionName: NAME } });
  onTestFinished(() => io.disconnect());
  const tag = tagIn(lost.bins[0] as number);
  const subscribers = await Promise.all([a, b, c].map((node) => subscribeToSets(node)));
  expect(await io.multi().set(`${tag}n`, 1).incr(`${tag}n`).exec()).toEqual([
    [null, 'OK'],
    [null, 2],
  ]);
  await expect.poll(() => subscribers).toEqual([a, b, c].map((node) => (node === host ? [`${tag}n`] : [])));
  expect(await io.eval("return redis.call('del', KEYS[1])", 1, `${tag}n`)).toBe(1);
  expect(await Promise.all(keys.map((key) => io.get(key)))).toEqual(keys);
  const masters = io.nodes('master');
  expect(masters.length).toBe(3);
  expect((await Promise.all(masters.map((master) => master.keys('*')))).flat().sort()).toEqual(keys.toSorted());
  const sizes = await Promise.all(masters.map((master) => master.dbsize()));
  expect(sizes.reduce((sum, size) => sum + size)).toBe(keys.length);
});

it("the look-ups of a guest that leads are part of its host's curve of misses", async () => {
  const home = homeOf(await statusOf(a), d);
  const host = nodeNamed(leaderOf(home)?.name);
  const metrics = async () => (await fetch(`http://127.0.0.1:${host.ports.http}/metrics`)).text();
  const key = `${tagIn(home.bins[0] as number)}absent`;
  await ask(host, 'GET', key);
  await ask(host, 'CONFIG', 'RESETSTAT');
  await ask(host, 'MGET', key, key, key);
  expect(/^ringshard_curve_lookups (\d+)/m.exec(await metrics())?.[1]).toBe('3');
});

it('a node that has lost its disk fetches all its groups, and takes the lead back', async () => {
  rmSync(d.directory, { recursive: true });
  await whileWriting(async () => {
    d.start();
    await settle(4);
  });
  expect(guestsOnDisk(d).length).toBe(2);
  expect(await readiness(d)).toBe(200);
});

it('all nodes come back from kill -9 with all keys', async () => {
  await Promise.all(all.nodes.map((node) => node.kill()));
  for (const node of all.nodes) node.start();
  await expectAllKeys(b);
  await settle(4);
});

it('a drained node leaves all its groups while clients write', async () => {
  await whileWriting(
    async () => expect((await clusterCommand(a, 'drain', 'b')).text).toBe('node b may be stopped\n'),
    [a, b],
  );
  await waitFor(() => b.output.includes('This node is drained'));
  await waitFor(() => guestsOnDisk(b).length === 0);
  await b.terminate();
  await settle(3);
  await expectAllKeys(c);
  // Three nodes have all keys each, so one group has gathered them.
  for (const node of [a, c, d]) expect(await ask(node, 'SUNION', 'one', 'another')).toEqual([]);
  expect((await clusterCommand(a, 'drain', 'c')).text).toMatch(/too few nodes/);
});

it('a new node takes the seats of one that is gone', async () => {
  for (const node of [a, c]) await ask(node, 'CONFIG', 'SET', 'replace-after', '1');
  await d.kill();
  await untilStatus(a, (status) => leaderOf(homeOf(status, d))?.isGuest === true);
  const e = await all.start('e', { join: addressOf(a) });
  await untilStatus(a, ({ groups }) => groups.every(({ nodes }) => nodes.every(({ name }) => name !== 'd')));
  await settle(3);
  await a.kill();
  await expectAllKeys(e);
  expect(existsSync(join(e.directory, 'cluster', 'guests'))).toBe(true);
});
