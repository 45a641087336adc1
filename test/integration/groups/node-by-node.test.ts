/** Nodes with one secret and different passwords, of which one is drained. */
import { createCluster } from 'redis';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, statusOf, tagIn } from '../../support/groups.js';
import { addressOf, clusterCommand, Growing, untilStatus } from '../../support/growing.js';
import { plain } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 180_000 };
const SECRET = { 'cluster-secret': 'the secret of these nodes' };
const KEYS = Array.from({ length: 50 }, (_, i) => `key:${i}`);
const all = new Growing();
let a: ClusterNode;
let b: ClusterNode;

beforeAll(async () => {
  a = await all.start('a', { ...SECRET, replicas: 1 });
  b = await all.start('b', { ...SECRET, join: addressOf(a) });
  for (const node of [a, b])
    await untilStatus(
      node,
      ({ groups }) => groups.length === 2 && groups.every(({ bins, isMoving }) => bins.length > 50 && !isMoving),
    );
}, LONG.timeout);
afterAll(() => all.end());

it("forwards requests whatever the other node's password is", LONG, async () => {
  const clients = await Promise.all([a, b].map((node) => node.open()));
  for (const [i, client] of clients.entries()) await client.call('CONFIG', 'SET', 'requirepass', `password ${i}`);
  for (const client of clients) await client.call('CLIENT', 'KILL', 'TYPE', 'normal');
  for (const client of clients) {
    await waitFor(async () => (await client.call('MSET', ...KEYS.flatMap((key) => [key, key]))) === 'OK');
    expect(await client.call('MGET', ...KEYS)).toEqual(KEYS);
    expect(await client.call('ACL', 'LOG')).toEqual([]);
  }
  const stranger = await a.open();
  expect(await stranger.call('AUTH', 'cluster node', 'a proof without a challenge')).toMatch(/^-WRONGPASS/);
  expect(await stranger.call('AUTH', 'cluster node', '')).toMatch(/^[0-9a-f]{32}$/);
  expect(await stranger.call('AUTH', 'cluster node', SECRET['cluster-secret'].padEnd(32))).toMatch(/^-WRONGPASS/);
  expect(await stranger.call('GET', 'key:0')).toMatch(/^-NOAUTH/);
  for (const client of clients) await client.call('CONFIG', 'SET', 'requirepass', '');
  for (const client of [...clients, stranger]) client.close();
});

it('tells the subscribers of a drained node, and takes no more', LONG, async () => {
  const { groups, group } = await statusOf(b);
  const channel = tagIn(groups.find(({ id }) => id === group)?.bins[0] as number);
  const subscriber = await b.open();
  await subscriber.call('SUBSCRIBE', 'news');
  await subscriber.call('SSUBSCRIBE', channel);
  const stream = await fetch(`http://127.0.0.1:${b.ports.http}/v1/channels/news/events`);
  expect(stream.status).toBe(200);
  const cluster = await createCluster({ rootNodes: [{ url: `redis://${addressOf(a)}` }] })
    .on('error', () => {})
    .connect();
  onTestFinished(() => cluster.destroy());
  const messages: string[] = [];
  await cluster.sSubscribe(channel, (message) => messages.push(message));

  expect((await clusterCommand(a, 'drain', 'b')).code).toBe(0);
  expect(plain(await subscriber.reply())).toEqual(['sunsubscribe', channel, 0]);
  await expect(subscriber.reply()).rejects.toThrow(/closed/);
  await stream.text();
  const late = await b.open();
  expect(await late.call('SUBSCRIBE', 'news')).toMatch(/^-CLUSTERDOWN this node has left/);
  await late.closed();
  await waitFor(() => ask(a, 'SPUBLISH', channel, 'still heard').then(() => messages.length !== 0));
});
