/** What `cluster-cross-slot` does beyond giving one server's replies, which test/fuzz/split checks. */
import { createHash } from 'node:crypto';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { infoField } from '../../support/diskless.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

const [NEAR, FAR, ALSO_NEAR] = [0, 1, 2].map(tagIn) as [string, string, string];
const INCR_ALL = "for _, key in ipairs(ARGV) do redis.pcall('INCR', key) end return 'done'";
const PART_WAY = /^-UNKNOWNOUTCOME the \w+ was split and has failed part-way/;
let groups: Groups;
let asked: ClusterNode;
let owner: ClusterNode;

beforeAll(async () => {
  groups = await Groups.start(2, { options: { 'cluster-write-timeout': 60_000, 'cluster-tick': 500 } });
  [asked, owner] = [await groups.leader(0), await groups.leader(1)];
}, 120_000);
afterAll(() => groups.end());

const setMode = (mode: string) =>
  Promise.all(groups.nodes.map((node) => ask(node, 'CONFIG', 'SET', 'cluster-cross-slot', mode)));
const counter = async (name: string) => Number(await infoField(asked, 'cluster', `cluster_${name}`));
const transaction = (...commands: Word[][]): Word[][] => [['MULTI'], ...commands, ['EXEC']];

beforeEach(async () => {
  await setMode('split');
  await ask(asked, 'FLUSHALL');
});

async function open(): Promise<RawClient> {
  const client = await asked.open();
  onTestFinished(() => client.close());
  return client;
}

/** Resolves to the last reply. */
async function pipe(client: RawClient, requests: Word[][]): Promise<unknown> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return plain((await client.replies(requests.length)).at(-1));
}

it('with refuse, names the option, and counts only plain clients', async () => {
  await setMode('refuse');
  const [client, aware] = [await open(), await open()];
  await aware.call('READWRITE');
  for (const one of [aware, client, client]) {
    expect(await pipe(one, transaction(['INCR', NEAR], ['INCR', ALSO_NEAR]))).toMatch(/^-CROSSSLOT/);
    expect(await one.call('RENAME', NEAR, ALSO_NEAR)).toMatch(/^-CROSSSLOT/);
  }
  expect(await counter('cross_slot_refusals')).toBe(4);
  await waitFor(() => asked.output.includes('cluster-cross-slot split'));
  const script = ['EVAL', "redis.call('INCR', KEYS[1]) return redis.pcall('KEYS', '*')", 1];
  for (const key of [NEAR, FAR])
    expect(await client.call(...script, key)).toMatch(/^-CROSSSLOT .*cluster-cross-slot split/);
  expect(await aware.call(...script, NEAR)).toEqual([NEAR]);
  expect(await client.call('MGET', NEAR, FAR)).toEqual(['1', null]);
});

it.each(['split', 'refuse'])('with %s, refuses a plain client what would cover only one group', async (mode) => {
  await setMode(mode);
  const [client, aware] = [await open(), await open()];
  await aware.call('CLIENT', 'SETNAME', 'cluster-client');
  for (const words of [['SAVE'], ['BGSAVE'], ['SYNC'], ['CLIENT', 'TRACKING', 'ON', 'BCAST']])
    expect(await client.call(...words)).toMatch(/^-ERR .* would cover only this node's group.*'cluster-client'/);
  expect([await aware.call('SAVE'), await aware.call('CLIENT', 'TRACKING', 'ON', 'BCAST')]).toEqual(['OK', 'OK']);
  const socket = connect(asked.ports.memcached, '127.0.0.1');
  socket.write('lru_crawler metadump all\r\n');
  expect(await text(socket)).toMatch(/^SERVER_ERROR metadump would list only/);
});

it('closes a plain client that tracks with BCAST when the first keys leave its group', {
  timeout: 120_000,
}, async () => {
  const growing = await Groups.start(2, { isUnspread: true });
  onTestFinished(() => growing.end());
  const client = await (await growing.leader(0)).open();
  expect(await client.call('CLIENT', 'TRACKING', 'ON', 'BCAST')).toBe('OK');
  await growing.move(0, 1, [1]);
  await client.closed();
});

it('lets a push follow the earlier writes of its connection in other groups', async () => {
  onTestFinished(async () => void (await ask(owner, 'CLIENT', 'UNPAUSE')));
  await ask(owner, 'CLIENT', 'PAUSE', '600000', 'WRITE');
  const pushes = [
    ['RPUSH', `${NEAR}:list`, 'id'],
    ['ZADD', `${NEAR}:zset`, 1, 'id'],
    ['XADD', `${NEAR}:stream`, '1-1', 'id', 1],
  ];
  const replies = pushes.map(async (push) => pipe(await open(), [['INCR', FAR], ['INCR', ALSO_NEAR], push]));
  await waitFor(async () => (await ask(asked, 'GET', ALSO_NEAR)) === '3');
  expect(await ask(asked, 'EXISTS', ...pushes.map(([, key]) => key as string))).toBe(0);
  await ask(owner, 'CLIENT', 'UNPAUSE');
  expect(await Promise.all(replies)).toEqual([1, 1, '1-1']);
});

it('splits nothing for a cluster client', async () => {
  for (const requests of [
    [['READWRITE'], ['WATCH', NEAR, ALSO_NEAR]],
    [['READWRITE'], ['RENAME', NEAR, ALSO_NEAR]],
    [['READWRITE'], ...transaction(['INCR', NEAR], ['INCR', ALSO_NEAR])],
  ])
    expect(await pipe(await open(), requests), `${requests}`).toMatch(/^-(CROSSSLOT|EXECABORT)/);
  expect(await ask(asked, 'DBSIZE')).toBe(0);
});

it.each([NEAR, FAR])('does not split a script whose undeclared keys are all in the slot of %s', async (tag) => {
  const client = await open();
  const before = await counter('cross_slot_splits');
  const script = ['EVAL', INCR_ALL, 0, `${tag}a`, `${tag}b`];
  await pipe(client, [script, ['EVAL', INCR_ALL, 1, tag, `${tag}a`], ...transaction(script, script)]);
  expect(await client.call('MGET', `${tag}a`, `${tag}b`)).toEqual(['4', '3']);
  await pipe(client, [
    ['SELECT', tag === NEAR ? 1 : 2],
    ['EVAL', INCR_ALL, 0, NEAR, FAR],
  ]);
  expect(await client.call('EVAL', "return #redis.call('KEYS', '*')", 0)).toBe(2);
  expect(await counter('cross_slot_splits')).toBe(before);
});

it('with refuse, holds a writing transaction behind earlier plain commands, but not behind transactions', async () => {
  await setMode('refuse');
  const [plainFirst, onlyTransactions] = [await open(), await open()];
  const writeBoth = () =>
    pipe(
      onlyTransactions,
      [FAR, FAR, ALSO_NEAR].flatMap((key) => transaction(['INCR', key])),
    );
  await writeBoth();
  await plainFirst.call('GET', FAR);
  onTestFinished(() => owner.resume());
  owner.stop();
  const held = pipe(plainFirst, [
    ['INCR', NEAR],
    ['GET', FAR],
    ...[FAR, NEAR].flatMap((key) => transaction(['INCR', key])),
  ]);
  await waitFor(async () => (await ask(asked, 'GET', NEAR)) !== null);
  const overlapping = writeBoth();
  await waitFor(async () => (await ask(asked, 'GET', ALSO_NEAR)) === '2');
  expect(await ask(asked, 'GET', NEAR)).toBe('1');
  owner.resume();
  expect([await held, await overlapping]).toEqual([[2], [2]]);
});

it("reads what its client's earlier requests have written, while those wait for a replica", {
  timeout: 120_000,
}, async () => {
  const replicated = await Groups.start(2, {
    replicas: 2,
    options: { 'cluster-cross-slot': 'split', 'cluster-tick': 500 },
  });
  onTestFinished(() => replicated.end());
  for (const node of replicated.nodes) {
    const client = await node.open();
    onTestFinished(() => client.close());
    let count = Number(await client.call('GET', NEAR));
    const script = ['EVAL', "return {redis.call('GET', KEYS[1]), redis.call('SET', KEYS[2], 1)}", 2, NEAR, FAR];
    for (const reads of [
      transaction(['GET', NEAR], ['SET', FAR, 1]),
      transaction(['GET', NEAR], ['CACHE.INVALIDATE', 'tag']),
      [script],
    ])
      for (let round = 0; round < 5; round++)
        expect(await pipe(client, [['INCR', NEAR], ...reads]), `${reads}`).toEqual([`${++count}`, 'OK']);
  }
});

it("applies the user's rules to each call", async () => {
  await ask(asked, 'ACL', 'SETUSER', 'site', 'on', 'nopass', '+@all', '~*:own');
  const client = await open();
  await client.call('AUTH', 'site', 'any');
  const keys = [`${NEAR}:own`, `${FAR}:own`, `${NEAR}:other`, `${FAR}:other`];
  await client.call('EVAL', INCR_ALL, 0, ...keys);
  await pipe(client, [['MULTI'], ...keys.slice(0, 2).map((key) => ['INCR', key])]);
  await ask(asked, 'ACL', 'SETUSER', 'site', '-incr');
  expect(await client.call('EXEC')).toMatch(/^-EXECABORT.*NOPERM/);
  expect(await ask(asked, 'MGET', ...keys)).toEqual(['1', '1', null, null]);
});

it('holds transactions for other groups during a pause', async () => {
  await ask(asked, 'CLIENT', 'PAUSE', '600000', 'WRITE');
  const replies = [
    pipe(await open(), transaction(['INCR', FAR])),
    pipe(await open(), transaction(['INCR', FAR], ['GET', NEAR])),
  ];
  await waitFor(async () => (await infoField(asked, 'clients', 'blocked_clients')) === '2');
  expect(await ask(asked, 'GET', FAR)).toBeNull();
  await ask(asked, 'CLIENT', 'UNPAUSE');
  await Promise.all(replies);
  expect(await ask(asked, 'GET', FAR)).toBe('2');
});

it('refuses for lack of memory only what is for the full group', async () => {
  const client = await open();
  await client.call('SET', NEAR, 'x'.repeat(2 ** 21));
  await ask(asked, 'CONFIG', 'SET', 'maxmemory', '1mb');
  onTestFinished(async () => void (await ask(asked, 'CONFIG', 'SET', 'maxmemory', '256mb')));
  await waitFor(async () => String(await client.call('INCR', ALSO_NEAR)).startsWith('-OOM'));
  expect(await pipe(client, transaction(['INCR', FAR], ['INCR', tagIn(3)]))).toEqual([1, 1]);
  await client.call('EVAL', INCR_ALL, 0, FAR, tagIn(3));
  expect(await client.call('MGET', FAR, tagIn(3))).toEqual(['2', '2']);
  expect(await pipe(client, transaction(['INCR', ALSO_NEAR]))).toMatch(/^-EXECABORT.*OOM/);
  expect(await pipe(client, transaction(['INCR', FAR], ['INCR', ALSO_NEAR]))).toMatch(PART_WAY);
});

it('serves other slots beside an endless split script, until SCRIPT KILL ends it', async () => {
  await ask(asked, 'CONFIG', 'SET', 'busy-reply-threshold', '1');
  onTestFinished(async () => void (await ask(asked, 'CONFIG', 'SET', 'busy-reply-threshold', '5000')));
  const endless = "redis.call('INCR', KEYS[2]) while true do end";
  const watcher = await owner.open();
  onTestFinished(() => watcher.close());
  await watcher.call('MONITOR');
  const reply = (await open()).call('EVAL', endless, 2, NEAR, FAR);
  while (!/incr/i.test(String(plain(await watcher.reply()))));
  await waitFor(() => asked.output.includes(`may end it name=${createHash('sha1').update(endless).digest('hex')}`));
  expect(await ask(asked, 'PING')).toBe('PONG');
  expect(await (await open()).call('MSET', ALSO_NEAR, 1, tagIn(3), 1)).toBe('OK');
  await ask(asked, 'SCRIPT', 'KILL');
  expect(await reply).toMatch(PART_WAY);
});

it('runs a series of any size, and finishes what a client leaves behind', async () => {
  const keys = Array.from({ length: 20_000 }, (_, i) => `key:${i}`);
  const client = await open();
  expect(await pipe(client, transaction(...keys.map((key, i) => ['INCRBY', key, i])))).toEqual([...keys.keys()]);
  client.send(request('EVAL', INCR_ALL, 0, ...keys.slice(0, 300)));
  await waitFor(async () => (await ask(asked, 'GET', 'key:0')) === '1');
  client.close();
  await waitFor(async () => (await ask(asked, 'GET', 'key:299')) === '300');
  await waitFor(async () => !String(await ask(asked, 'CLIENT', 'LIST')).includes('name=split'));
});

it("deletes a scan's keys in batches, and shows the script what it would see on one server", async () => {
  const keys = Array.from({ length: 2500 }, (_, i) => `old:\r\n$${i}`);
  const client = await open();
  const run = async (script: string) => {
    await client.call('MSET', ...[...keys, 'other'].flatMap((key) => [key, 'v']));
    return client.call('EVAL', `local n, keys = 0, redis.call('KEYS', 'old:*') ${script}`, 0);
  };
  const deleteAll = "for _, key in ipairs(keys) do n = n + redis.call('DEL', key) end";
  await ask(owner, 'CONFIG', 'RESETSTAT');
  expect(
    await run(`local cursor = '0' repeat
      local page = redis.call('SCAN', cursor, 'MATCH', 'old:*')
      cursor, keys = page[1], page[2]
      ${deleteAll}
    until cursor == '0' return n`),
  ).toBe(keys.length);
  expect(Number(/cmdstat_del:calls=(\d+)/.exec(String(await ask(owner, 'INFO', 'commandstats')))?.[1])).toBeLessThan(
    20,
  );
  expect(await run(`${deleteAll} ${deleteAll} return {n, redis.call('DBSIZE')}`)).toEqual([keys.length, 1]);
  expect(await run(`n = redis.call('UNLINK', keys[1]) redis.call('SET', keys[1], 'new') return n`)).toBe(1);
  expect(await client.call('DBSIZE')).toBe(keys.length + 1);
  expect(await run(`redis.call('DEL', keys[1], keys[2]) return redis.call('DEL', keys[1])`)).toBe(0);
  expect(await run(`${deleteAll} error('late')`)).toContain('late');
  expect(await client.call('KEYS', '*')).toEqual(['other']);
});

it('says so if it fails part-way, even under pcall, and runs nothing twice or afterwards', async () => {
  await ask(asked, 'CONFIG', 'SET', 'cluster-miss-when-down', 'yes');
  await owner.kill();
  const client = await open();
  expect(await client.call('GET', FAR)).toBeNull();
  expect(await pipe(client, transaction(['GET', FAR], ['INCR', NEAR]))).toMatch(/^-CLUSTERDOWN/);
  expect(await client.call('EVAL', "return redis.pcall('GET', KEYS[2])", 2, NEAR, FAR)).toMatch(/^-CLUSTERDOWN/);
  // What names its keys meets the trouble when it takes its locks.
  expect(await pipe(client, transaction(['INCR', NEAR], ['INCR', FAR]))).toMatch(/^-CLUSTERDOWN/);
  expect(await client.call('EVAL', INCR_ALL, 2, NEAR, FAR, NEAR, FAR)).toMatch(/^-CLUSTERDOWN/);
  const undeclared = ['EVAL', INCR_ALL, 0, FAR];
  expect(await pipe(client, transaction(['INCR', NEAR], undeclared, ['INCR', ALSO_NEAR]))).toMatch(PART_WAY);
  expect(await client.call('EVAL', INCR_ALL, 0, NEAR, FAR, ALSO_NEAR)).toMatch(PART_WAY);
  expect(await client.call('MGET', NEAR, ALSO_NEAR)).toEqual(['2', null]);
  await client.call('SELECT', 1);
  expect(await pipe(client, transaction(['SELECT', 0], ['INCR', FAR], ['SELECT', 1]))).toMatch(/^-CLUSTERDOWN/);
  expect(await client.call('CLIENT', 'INFO')).toContain(' db=1 ');
});
