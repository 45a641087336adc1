/** The leaderless database on real processes. The tests share one cluster, and run in order. */
import { mkdirSync } from 'node:fs';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFailed, vi } from 'vitest';
import { statusText } from '../../../src/cli/cluster/show.js';
import { LOCK_SCRIPTS } from '../../../src/library/embed/lock.js';
import { Cluster } from '../../support/cluster/cluster.js';
import { LEADERLESS, servesLeaderless } from '../../support/cluster/leaderless.js';
import { emptyDisk, statusOf } from '../../support/cluster/lost-disk.js';
import { ClusterNode } from '../../support/cluster/node.js';
import { ask, TRANSIENT_ERROR } from '../../support/cluster/retry.js';
import { TICK_MS } from '../../support/cluster/tick.js';
import { expectRefusals } from '../../support/leaderless-refusals.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });

const OPTIONS = {
  shards: 2,
  'leaderless-database': LEADERLESS,
  'enable-debug-command': 'yes',
  'cluster-write-timeout': 30_000,
};
const HOUR_MS = 3_600_000;

let cluster: Cluster;
let a: ClusterNode;
let b: ClusterNode;
let c: ClusterNode;
let added: ClusterNode | undefined;
const clients: RawClient[] = [];

beforeAll(async () => {
  cluster = await Cluster.start(3, OPTIONS, false);
  [a, b, c] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
  await servesLeaderless(cluster.nodes);
});
beforeEach(() => onTestFailed(() => console.error(cluster.outputs(), added?.output)));
afterAll(async () => {
  for (const client of clients) client.close();
  await added?.kill();
  await cluster?.end();
});

async function open(node: ClusterNode, database = LEADERLESS): Promise<RawClient> {
  const client = await node.open();
  clients.push(client);
  expect(await client.call('SELECT', database)).toBe('OK');
  return client;
}

/** For requests that may be repeated. */
async function settled(node: ClusterNode, ...words: Word[]): Promise<unknown> {
  const client = await open(node);
  let reply: unknown;
  await waitFor(async () => {
    reply = await client.call(...words);
    return !TRANSIENT_ERROR.test(String(reply));
  });
  return reply;
}

let lastToken = 0;

/** Takes the lock on one node and releases it on another. */
async function expectNextToken(node: ClusterNode, other: ClusterNode): Promise<void> {
  const owner = `after${lastToken}`;
  const token = (await settled(node, 'EVAL', LOCK_SCRIPTS.acquire, 1, 'lock', owner, HOUR_MS)) as number;
  expect(token).toBeGreaterThan(lastToken);
  lastToken = token;
  expect(await settled(other, 'EVAL', LOCK_SCRIPTS.acquire, 1, 'lock', 'rival', HOUR_MS)).toBe(0);
  await settled(other, 'EVAL', LOCK_SCRIPTS.release, 1, 'lock', owner, lastToken);
}

it('serves ioredis, node-redis and HTTP on every node, without redirects', async () => {
  for (const node of cluster.nodes) await ask(node, 'CONFIG', 'SET', 'cluster-redirect', 'always');
  const io = new Redis({ port: a.ports.client, db: LEADERLESS });
  const other = await createClient({ url: `redis://127.0.0.1:${b.ports.client}/${LEADERLESS}` }).connect();
  const url = `http://127.0.0.1:${c.ports.http}/v1/keys/text?db=${LEADERLESS}`;
  try {
    expect(await io.set('text', 'é', 'PX', HOUR_MS, 'NX')).toBe('OK');
    expect(await other.set('text', 'late', { condition: 'NX' })).toBeNull();
    expect(await (await fetch(url)).text()).toBe('é');
    expect((await fetch(url, { method: 'PUT', body: 'put' })).status).toBe(204);
    expect(await other.hSet('hash', { one: 1 })).toBe(1);
    expect(await io.hgetall('hash')).toEqual({ one: '1' });
    io.defineCommand('read', { numberOfKeys: 1, lua: "return redis.call('GET', KEYS[1])" });
    const read = () => (io as unknown as { read(key: string): Promise<string> }).read('text');
    expect([await read(), await read()]).toEqual(['put', 'put']);
    await expect(other.evalSha('0'.repeat(40), { keys: ['text'] })).rejects.toThrow('NOSCRIPT');
  } finally {
    io.disconnect();
    other.destroy();
  }
  for (const node of cluster.nodes) await ask(node, 'CONFIG', 'SET', 'cluster-redirect', 'auto');
});

it('answers a pipeline in order, whichever way each request takes', async () => {
  const client = await open(b, 0);
  const long = 'x'.repeat(100_000);
  const script: [words: Word[], reply: unknown][] = [
    [['SET', 'n', 'raft'], 'OK'],
    [['SELECT', LEADERLESS], 'OK'],
    ...Array.from({ length: 3000 }, (_, i): [Word[], unknown] => [['INCR', `n${i % 30}`], Math.floor(i / 30) + 1]),
    [['GET', 'n'], null],
    [['PING'], 'PONG'],
    [['GET'], "-ERR wrong number of arguments for 'get' command"],
    [['SET', 'long', long], 'OK'],
    [['GET', 'long'], long],
    [['INCR', 'long'], '-ERR value is not an integer or out of range'],
    [['OBJECT', 'ENCODING', 'n1'], 'int'],
    [['KEYS', 'lo*'], ['long']],
    [['GET', 'n2'], '100'],
    [['SELECT', 0], 'OK'],
    [['GET', 'n'], 'raft'],
  ];
  client.send(Buffer.concat(script.map(([words]) => request(...words))));
  expect((await client.replies(script.length)).map(plain)).toEqual(script.map(([, reply]) => reply));
});

it('refuses what it cannot do, and every way into it from the Raft log', async () => {
  await expectRefusals(await open(c, 0));
  for (const replicas of [3, 'all'])
    expect(await ask(a, 'GROUP', 'SPREAD', replicas)).toMatch('has leaderless-database set, so its cluster stays');
});

it("applies ACL rules, to a script's calls too", async () => {
  const client = await open(a);
  await client.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~app:*', '%R~text', '+@all', '-del');
  expect(await client.call('AUTH', 'app', 'secret')).toBe('OK');
  const call = (name: string, key: string) => client.call('EVAL', 'return redis.call(ARGV[1], KEYS[1])', 1, key, name);
  expect([await client.call('GET', 'text'), await call('INCR', 'app:n')]).toEqual(['put', 1]);
  expect(await client.call('EVAL', LOCK_SCRIPTS.acquire, 1, 'app:lock', 'me', 1000)).toBeGreaterThan(0);
  const refused = [await client.call('SET', 'text', 1), await client.call('DEL', 'app:n'), await call('GET', 'hash')];
  for (const reply of refused) expect(reply).toMatch(/^-NOPERM/);
  expect(await call('DEL', 'app:n')).toMatch(/^-ERR ACL failure in script.*'del'/);
});

it('is seen by MONITOR and the statistics, and held by CLIENT PAUSE', async () => {
  const [monitor, operator, client] = [await open(c, 0), await open(c, 0), await open(c)];
  await operator.call('CONFIG', 'RESETSTAT');
  await monitor.call('MONITOR');
  await client.call('APPEND', 'seen', 'x');
  expect(plain(await monitor.reply())).toMatch(/\[15 .*\] "append" "seen" "x"/i);
  await operator.call('CLIENT', 'PAUSE', HOUR_MS, 'WRITE');
  const paused = client.call('APPEND', 'seen', 'y');
  await waitFor(async () => String(await operator.call('INFO', 'clients')).includes('blocked_clients:1'));
  expect(await settled(c, 'GET', 'seen')).toBe('x');
  await operator.call('CLIENT', 'UNPAUSE');
  expect(await paused).toBe(2);
  monitor.close();
  const info = await operator.call('INFO', 'commandstats', 'keyspace', 'paxos');
  for (const line of [/^cmdstat_append:calls=2,/m, /^db15:keys=[1-9]/m, /^paxos_acceptors:a,b,c/m])
    expect(info).toMatch(line);
  const metrics = await (await fetch(`http://127.0.0.1:${c.ports.http}/metrics`)).text();
  expect(metrics).toMatch(/^ringshard_paxos_ready 1$/m);
  expect(statusText(await statusOf(c))).toContain('database 15 is leaderless (Paxos): acceptors a b c;');
});

it('is emptied by FLUSHALL from another database', async () => {
  expect(await ask(b, 'FLUSHALL')).toBe('OK');
  expect([await settled(a, 'GET', 'text'), await settled(c, 'DBSIZE')]).toEqual([null, 0]);
});

it('survives kill -9 of each node, and needs no Raft leader', async () => {
  // Restarted nodes wait minutes before an election, so the cluster ends up without a leader.
  for (const node of cluster.nodes) {
    const [first, second] = cluster.others(node.id) as [ClusterNode, ClusterNode];
    await expectNextToken(node, first);
    await node.kill();
    await expectNextToken(first, second);
    node.override({ 'cluster-tick': 10_000 });
    node.start();
    await node.ready();
  }
  await expectNextToken(c, a);
  const client = await open(c);
  expect([await client.call('HELLO', 2), await client.call('PING')]).toEqual([expect.any(Array), 'PONG']);
  expect((await Promise.all(cluster.nodes.map(statusOf))).map(({ role }) => role)).not.toContain('leader');
});

it('keeps its keys when all nodes are killed, and when one loses its disk', async () => {
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  for (const node of cluster.nodes) node.override({ 'cluster-tick': TICK_MS });
  await cluster.heal();
  await expectNextToken(a, b);
  await b.kill();
  emptyDisk(b);
  await cluster.heal();
  await cluster.settle();
  await servesLeaderless(cluster.nodes);
  await expectNextToken(b, c);
});

it('follows the members of the cluster', async () => {
  const d = await ClusterNode.make('d', cluster.directory);
  added = d;
  mkdirSync(d.directory);
  const peers = [a, b, c, d].map(({ id, ports }) => `${id}=127.0.0.1:${ports.peer}`).join(',');
  d.configure(peers, { ...OPTIONS, 'cluster-join': 'yes' });
  d.start();
  await d.ready();
  await ask(a, 'RAFT', 'ADD', 'd', `127.0.0.1:${d.ports.peer}`, 'VOTER');
  await servesLeaderless([a, b, c, d]);
  const [gone, dead] = cluster.others((await cluster.leader()).id) as [ClusterNode, ClusterNode];
  await ask(d, 'RAFT', 'REMOVE', gone.id);
  await servesLeaderless([...cluster.others(gone.id), d]);
  await Promise.all([gone.kill(), dead.kill()]);
  await expectNextToken(d, cluster.others(gone.id, dead.id)[0] as ClusterNode);
});
