/** Transactions and scripts in a cluster whose nodes differ in shards, dispatch, encodings and limits. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import type { ClusterDocument } from '../../../src/coordinator/topology/document.js';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';

const INCR = `return redis.call('INCR', ARGV[1])`;
const WRITING = `redis.call('INCR', 'runs') `;

let cluster: Cluster;
let clients: [RawClient, RawClient, RawClient];

async function connect(): Promise<void> {
  await cluster.heal();
  await cluster.settle();
  clients = (await Promise.all(cluster.nodes.map((node) => node.open()))) as typeof clients;
}

async function pipeline(client: RawClient, ...requests: Word[][]): Promise<unknown[]> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(plain);
}

async function exec(client: RawClient, ...requests: Word[][]): Promise<unknown> {
  return (await pipeline(client, ['MULTI'], ...requests, ['EXEC'])).at(-1);
}

async function logOf(node: ClusterNode): Promise<ClusterDocument['log']> {
  return (JSON.parse(String(await ask(node, 'RAFT', 'STATUS'))) as ClusterDocument).log;
}

async function expectEverywhere(words: Word[], reply: unknown): Promise<void> {
  for (const client of clients) expect(await client.callWith(words)).toEqual(reply);
}

const lastIndex = async (): Promise<number> => (await logOf(await cluster.leader())).last;

beforeAll(async () => {
  const options = { 'log-keep-size': 0, 'cluster-write-timeout': 60_000, 'enable-debug-command': 'yes' };
  cluster = await Cluster.make(3, options, false);
  cluster.node('a').override({ shards: 1, 'script-max-steps': 1_000_000, 'script-max-stored': '1mb' });
  cluster.node('b').override({ shards: 2, dispatch: 'ring', 'hash-max-listpack-entries': 0 });
  cluster.node('c').override({ shards: 4 });
});
beforeEach(connect, 120_000);
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.error(cluster.outputs());
  for (const client of clients) await client.call('DBSIZE');
  await expectEverywhere(['DEBUG', 'DIGEST'], await clients[0].call('DEBUG', 'DIGEST'));
  for (const client of clients) client.close();
});
afterAll(() => cluster.end());

it('keeps a pipeline in order, shares entries, and logs no reads', async () => {
  for (const [i, client] of clients.entries()) {
    const key = `order${i}`;
    const read = ['EVAL', `return tonumber(redis.call('GET', ARGV[1]))`, 0, key];
    const write = ['EVAL', INCR, 0, key];
    const replies = await pipeline(client, write, write, read, ['MULTI'], ['INCR', key], ['EXEC'], read, write, [
      'INCR',
      key,
    ]);
    expect(replies).toEqual([1, 2, 2, 'OK', 'QUEUED', [3], 3, 4, 5]);
    const before = await lastIndex();
    for (let n = 0; n < 50; n++)
      expect([await client.callWith(read), await exec(client, ['GET', key])]).toEqual([5, ['5']]);
    expect((await pipeline(client, ...Array(200).fill(write))).at(-1)).toBe(205);
    // An idle leader adds an entry each second.
    expect(await lastIndex()).toBeLessThan(before + 50);
  }
});

it('WATCH loses no update between nodes, and sees a value that was put back', async () => {
  const add = async (client: RawClient): Promise<void> => {
    for (let left = 10; left > 0;) {
      const [, value] = await pipeline(client, ['WATCH', 'sum', 'other'], ['GET', 'sum']);
      if ((await exec(client, ['SET', 'sum', Number(value) + 1])) === null) continue;
      await client.call('INCR', 'sum');
      left--;
    }
  };
  await Promise.all(clients.map(add));
  await clients[0].call('WATCH', 'sum');
  await pipeline(clients[2], ['INCR', 'sum'], ['DECR', 'sum']);
  expect(await exec(clients[0], ['DEL', 'sum'])).toBe(null);
  await expectEverywhere(['GET', 'sum'], '60');
});

it("the origin's limits and users decide on all nodes", async () => {
  const [a, , c] = clients;
  const long = `redis.call('INCR', 'limited') for i = 1, 3e6 do end`;
  const large = `redis.call('INCR', 'limited') redis.call('SETRANGE', 'large', 2e6, 'x')`;
  expect(await a.call('EVAL', long, 0)).toMatch(/script-max-steps.*rolled back/);
  expect(await exec(a, ['EVAL', large, 0], ['INCR', 'limited'])).toEqual([expect.stringMatching(/max-stored/), 1]);
  expect(await pipeline(c, ['EVAL', long, 0], ['EVAL', large, 0])).toEqual([null, null]);
  await pipeline(c, ['ACL', 'SETUSER', 'few', 'on', 'nopass', '+@all', '~limited'], ['AUTH', 'few', 'any']);
  expect(await c.call('EVAL', `redis.call('INCR', 'limited') redis.call('DEL', 'limited', 'large')`, 0)).toMatch(/ACL/);
  await expectEverywhere(['GET', 'limited'], '4');
});

it('publishes once to every node, and runs acceptor commands only at the origin', async () => {
  const subscribers = await Promise.all(cluster.nodes.map((node) => node.open()));
  for (const subscriber of subscribers) await subscriber.call('SUBSCRIBE', 'news');
  const publishing = ['EVAL', `redis.call('PUBLISH', 'news', 'script') ${WRITING}`, 0];
  await clients[1].callWith(publishing);
  await exec(clients[1], publishing, ['PUBLISH', 'news', 'exec'], ['CONFIG', 'SET', 'timeout', 9999]);
  expect(await clients[0].call('CONFIG', 'GET', 'timeout')).toEqual(['timeout', '0']);
  for (const client of clients) await client.call('DBSIZE');
  await clients[1].call('PUBLISH', 'news', 'end');
  for (const subscriber of subscribers) {
    const messages = (await subscriber.replies(4)).map((reply) => (plain(reply) as string[])[2]);
    expect(messages).toEqual(['script', 'script', 'exec', 'end']);
    subscriber.close();
  }
});

it('scripts survive a snapshot transfer and a replay, and their sources are logged once', async () => {
  const leader = await cluster.leader();
  const [away, other] = cluster.others(leader.id) as [ClusterNode, ClusterNode];
  await away.kill();
  const source = `--${'é'.repeat(100_000)}
    redis.call('HSET', 'seen', math.random(1e9), os.clock() .. tostring({}) .. table.concat(redis.call('TIME')))
    return redis.call('RPUSH', 'calls', table.concat(redis.call('HVALS', 'seen')))`;
  const sha = String(await ask(leader, 'SCRIPT', 'LOAD', source));
  const unused = String(await ask(leader, 'SCRIPT', 'LOAD', 'return 7'));
  const library = `#!lua name=l\nredis.register_function('f', function() return redis.call('INCR', 'called') end)`;
  await ask(leader, 'FUNCTION', 'LOAD', library);
  expect([await ask(other, 'FCALL', 'f', 0), await ask(other, 'EVALSHA', sha, 0)]).toEqual([1, 1]);
  const { last } = await logOf(leader);
  while ((await logOf(leader)).first <= last + 1) {
    await ask(leader, 'SET', 'filler', 'x'.repeat(1_000_000));
    await ask(leader, 'RAFT', 'SNAPSHOT');
  }
  const { bytes } = await logOf(leader);
  for (let i = 0; i < 20; i++) await ask(other, 'EVAL', source, 0);
  expect((await logOf(leader)).bytes - bytes).toBeLessThan(2_000_000);
  await Promise.all([leader.kill(), other.kill()]);
  await connect();
  await expectEverywhere(['EVALSHA', unused, 0], 7);
  expect([await ask(away, 'FCALL', 'f', 0), await ask(away, 'EVALSHA', sha, 0)]).toEqual([2, 22]);
  await ask(away, 'SCRIPT', 'FLUSH');
  await expectEverywhere(['SCRIPT', 'EXISTS', sha, unused], [0, 0]);
});
