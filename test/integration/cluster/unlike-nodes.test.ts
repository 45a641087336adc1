/** What the nodes of a cluster settle among themselves, although each has its own options and clients. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import { Cluster } from '../../support/cluster/cluster.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';

let cluster: Cluster;
let clients: [RawClient, RawClient, RawClient];

const openAll = async () => (await Promise.all(cluster.nodes.map((node) => node.open()))) as typeof clients;

async function pipeline(client: RawClient, ...requests: Word[][]): Promise<unknown[]> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(plain);
}

async function digests(): Promise<unknown[]> {
  return [...new Set(await Promise.all(clients.map((client) => client.call('DEBUG', 'DIGEST'))))];
}

beforeAll(async () => {
  cluster = await Cluster.make(3, { 'cluster-write-timeout': 60_000, 'enable-debug-command': 'yes', shards: 2 }, false);
  cluster.node('a').override({ shards: 1, 'proto-max-bulk-len': '1mb' });
});
beforeEach(async () => {
  await cluster.heal();
  await cluster.settle();
  clients = await openAll();
}, 120_000);
afterEach(() => {
  for (const client of clients) client.close();
});
afterAll(() => cluster.end());

it("the receiving node's proto-max-bulk-len decides a write on all nodes, and at replay", async () => {
  for (const [i, client] of clients.slice(0, 2).entries()) {
    const edits = (way: string): Word[][] => [
      ['SETRANGE', `${way}${i}`, MIB - 1, 'x'],
      ['APPEND', `${way}${i}`, 'x'],
      ['SETRANGE', `${way}${i}range`, MIB, 'x'],
      ['SETBIT', `${way}${i}bit`, 8 * MIB, 1],
      ['BITFIELD', `${way}${i}field`, 'SET', 'u8', 8 * MIB, 1],
      ['APPEND', `${way}${i}`, 'x'.repeat(MIB)],
    ];
    const failures = (replies: unknown) => (replies as unknown[]).filter((reply) => /^-ERR/.test(String(reply))).length;
    const expected = i === 0 ? 5 : 0;
    expect(failures(await pipeline(client, ...edits('plain')))).toBe(expected);
    expect(failures((await pipeline(client, ['MULTI'], ...edits('queued'), ['EXEC'])).at(-1))).toBe(expected);
    const scripts = edits('script').map((words) => ['EVAL', 'return redis.call(unpack(ARGV))', 0, ...words]);
    expect(failures(await pipeline(client, ...scripts))).toBe(expected);
    await client.call('EVAL', `redis.call('set', 'seen${i}', type(redis.pcall('getbit', 'none', ${8 * MIB})))`, 0);
    // Without free memory, such writes are measured and become local changes.
    await client.call('CONFIG', 'SET', 'maxmemory', '256mb', 'maxmemory-policy', 'noeviction');
    const again = Array.from({ length: 30 }, (_, n) => [
      ['SETBIT', `measured${i}${n}`, 32 * MIB, 1],
      ['DEL', n === 29 ? 'none' : `measured${i}${n}`],
    ]);
    expect(failures(await pipeline(client, ...again.flat()))).toBe(i === 0 ? 30 : 0);
    await client.call('CONFIG', 'SET', 'maxmemory', '2gb');
  }
  const before = await digests();
  expect(before).toHaveLength(1);
  cluster.node('c').override({ 'proto-max-bulk-len': '1mb' });
  await cluster.node('c').kill();
  await cluster.heal();
  await cluster.settle();
  clients[2] = await cluster.node('c').open();
  expect(await digests()).toEqual(before);
}, 120_000);

it('PUBSUB covers the subscribers of all nodes', async () => {
  const subscribers = await openAll();
  for (const [i, client] of subscribers.entries()) {
    await pipeline(client, ['SUBSCRIBE', 'all'], ['SUBSCRIBE', `only${i}`], ['SSUBSCRIBE', 'shard']);
    await client.call('PSUBSCRIBE', i === 0 ? 'a*' : 'b*');
  }
  for (const client of clients) {
    const ask = (line: string) => client.callWith(['PUBSUB', ...line.split(' ')]);
    expect(await ask('NUMSUB all none only1')).toEqual(['all', 3, 'none', 0, 'only1', 1]);
    expect([await ask('SHARDNUMSUB shard all'), await ask('NUMSUB')]).toEqual([['shard', 3, 'all', 0], []]);
    expect(((await ask('CHANNELS')) as string[]).sort()).toEqual(['all', 'only0', 'only1', 'only2']);
    expect([await ask('CHANNELS *2'), await ask('SHARDCHANNELS'), await ask('NUMPAT')]).toEqual([
      ['only2'],
      ['shard'],
      2,
    ]);
    expect(await client.call('EVAL', "return redis.call('PUBSUB', 'NUMSUB', 'all')", 0)).toEqual(['all', 1]);
    await client.call('READONLY');
    const isMaster = ((await client.call('ROLE')) as string[])[0] === 'master';
    expect([await ask('NUMSUB all'), await ask('NUMPAT')]).toEqual(isMaster ? [['all', 3], 2] : [['all', 0], 0]);
    await client.call('READWRITE');
  }
  cluster.node('c').stop();
  expect(await clients[0].call('PUBSUB', 'NUMSUB', 'all')).toEqual(['all', 2]);
  for (const client of subscribers) client.close();
});

it('the debugger runs a script on any node, and leaves no trace', async () => {
  const before = await digests();
  for (const client of await openAll()) {
    await client.call('SCRIPT', 'DEBUG', 'YES');
    await client.call('EVAL', "redis.call('INCR', 'debugged')\nreturn redis.call('INCR', 'debugged')", 0);
    expect(await client.call('s')).toContain('<reply> 1');
    expect(await clients[1].call('EXISTS', 'debugged')).toBe(0);
    expect(await client.call('s')).toContain('<reply> 2');
    client.close();
  }
  expect(await digests()).toEqual(before);
});

it('INFO counts the rewrites of the log', async () => {
  const info = async () => String(await clients[1].call('INFO', 'persistence'));
  const before = Number(/aof_rewrites:(\d+)/.exec(await info())?.[1]);
  await clients[1].call('BGREWRITEAOF');
  await expect.poll(info, { timeout: 60_000 }).toContain(`aof_rewrites:${before + 1}\r`);
  expect(await info()).toMatch(/aof_last_rewrite_time_sec:\d/);
});
