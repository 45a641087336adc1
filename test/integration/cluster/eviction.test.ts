/** The leader evicts for all nodes, by what the clients of all nodes read. */

import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { ifThorough } from '../../support/seed.js';

const VALUE = 'x'.repeat(4000);
/** The keys in a hundredth of the memory. */
const STEP = 40;

const names = (prefix: string, count = STEP) => Array.from({ length: count }, (_, i) => `${prefix}:${i}`);

async function pipeline(client: RawClient, requests: readonly Word[][]): Promise<unknown[]> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(plain);
}

const write = (client: RawClient, keys: readonly string[]) =>
  pipeline(
    client,
    keys.map((key) => ['SET', key, VALUE]),
  );

async function missesOf(client: RawClient, keys: readonly string[]): Promise<number> {
  const lengths = await pipeline(
    client,
    keys.map((key) => ['STRLEN', key]),
  );
  return lengths.filter((length) => length === 0).length;
}

async function start(policy: string, shards: number) {
  const options = { maxmemory: '16mb', 'maxmemory-policy': policy, 'maxmemory-compression': 'no', shards };
  const cluster = await Cluster.start(3, options, false);
  onTestFinished(() => cluster.end());
  const open = async (node: Cluster['nodes'][number]) => {
    const client = await node.open();
    onTestFinished(() => client.close());
    return client;
  };
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader) as typeof leader;
  return { cluster, leader, follower, open };
}

it.each<[string, number]>([...ifThorough<[string, number]>(['allkeys-lru', 1]), ['allkeys-lfu', 4]])(
  'keys that are hot at a follower stay, and its tokens get room: %s, %i shards',
  async (policy, shards) => {
    const { follower, open } = await start(policy, shards);
    const client = await open(follower);
    const hot = names('hot');
    await write(client, hot);
    for (let step = 0; step < 100; step++) {
      await write(client, names(`old:${step}`));
      expect(await missesOf(client, [...hot, ...names(`old:${step}`)])).toBe(0);
    }
    let lost = 0;
    for (let step = 0; step < 250; step++) {
      await write(client, names(`token:${step}`));
      const misses = await missesOf(client, names(`token:${step - 30}`));
      if (step >= 200) lost += misses;
      expect(await missesOf(client, hot), `step ${step}`).toBe(0);
    }
    expect(lost).toBeLessThan(0.05 * 50 * STEP);
  },
);

it.each([1, ...ifThorough(4)])(
  'new sessions outlive small keys that were once read, at a follower: %i shards',
  async (shards) => {
    const { follower, open } = await start('allkeys-lru', shards);
    const client = await open(follower);
    const writeSmall = (keys: string[]) =>
      pipeline(
        client,
        keys.map((key) => ['SET', key, VALUE.slice(0, 400)]),
      );
    for (let step = 0; step < 110; step++) {
      await writeSmall(names(`v1:${step}`, 8 * STEP));
      await missesOf(client, names(`v1:${step}`, 8 * STEP));
    }
    let lost = 0;
    for (let step = 0; step < 125; step++) {
      await writeSmall(names(`v2:${step}`, 7 * STEP));
      await write(client, names(`session:${step}`, 5));
      if (step >= 25) lost += await missesOf(client, names(`session:${step - 5}`, 5));
    }
    expect(lost).toBeLessThan(0.02 * 500);
  },
);

it('a new leader keeps the keys that were hot at the old one, although they are the oldest', async () => {
  const { cluster, leader, open } = await start('allkeys-lru', 2);
  const first = await open(leader);
  const hot = names('hot', 5 * STEP);
  const visit = async (client: RawClient, step: number) => {
    await write(client, names(`page:${step}`));
    await missesOf(client, names(`page:${step}`));
  };
  await write(first, hot);
  for (let step = 0; step < 200; step++) {
    await visit(first, step);
    await missesOf(first, hot);
  }
  await leader.kill();
  const second = await open(await cluster.leader());
  for (let step = 200; step < 250; step++) await visit(second, step);
  expect(await missesOf(second, hot)).toBe(0);
});
