/**
 * What waits for a slot lock, and what ends one. The test takes locks itself, as another node would, so that they last for
 * as long as it needs. test/fuzz/split has real holders.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { ESCALATION_LOCK, lockOfKey } from '../../../src/coordinator/partition/locks/lock-id.js';
import { encodeCall } from '../../../src/coordinator/partition/locks/lock-protocol.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { infoField } from '../../support/diskless.js';
import { ask, Groups, statusOf, tagIn } from '../../support/groups.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { sleep, waitFor } from '../../support/wait.js';

const [KEY, FAR, OTHER] = [2, 1, 4].map(tagIn) as [string, string, string];
const [GRANTED, BUSY, ELSEWHERE] = [0, 1, 2];
const OPTIONS = { 'cluster-cross-slot': 'split', appendfsync: 'no' };
let groups: Groups;
/** The leader of the group with KEY and OTHER, its follower, and the leader of the group with FAR. */
let owner: ClusterNode;
let follower: ClusterNode;
let far: ClusterNode;

async function findRoles(): Promise<void> {
  [owner, far] = [await groups.leader(0), await groups.leader(1)];
  follower = groups.groups[0]?.nodes.find((node) => node !== owner) as ClusterNode;
}

beforeAll(async () => {
  const options = { ...OPTIONS, 'cluster-write-timeout': 60_000, 'cluster-tick': 500 };
  groups = await Groups.start(2, { replicas: 2, options });
}, 120_000);
afterAll(() => groups.end());

beforeEach(async () => {
  await findRoles();
  await ask(owner, 'FLUSHALL');
});

async function open(node: ClusterNode): Promise<RawClient> {
  const client = await node.open();
  onTestFinished(() => client.close());
  return client;
}

/** Resolves to the last reply. */
async function pipe(node: ClusterNode, ...requests: Word[][]): Promise<unknown> {
  const client = await open(node);
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return plain((await client.replies(requests.length)).at(-1));
}

const transaction = (...commands: Word[][]): Word[][] => [['MULTI'], ...commands, ['EXEC']];

async function relayTo(node: ClusterNode): Promise<RawClient> {
  const client = await open(node);
  expect(await client.call('GROUP', 'LINK', '', 2, 0, 1)).toBe('OK');
  return client;
}

function lock(client: RawClient, keys: readonly string[], { isShared = false, waitMs = 60_000 } = {}) {
  const locks = keys.map((key) => lockOfKey(0, key));
  const words = encodeCall({ node: 'test', isShared, isUrgent: false, waitMs, locks });
  return client.call('GROUP', 'LOCK', ...(words as Word[]));
}

const unlock = (client: RawClient) => client.send(request('GROUP', 'UNLOCK'));

async function holding(key: string, how = {}, node = owner): Promise<RawClient> {
  const holder = await relayTo(node);
  expect(await lock(holder, [key], how)).toBe(GRANTED);
  return holder;
}

/** Gives the requests the time of many of the holder's writes, in which none may end. */
async function expectWaiting(holder: RawClient, pending: readonly Promise<unknown>[]): Promise<void> {
  const ended: number[] = [];
  for (const [i, one] of pending.entries()) void Promise.allSettled([one]).then(() => ended.push(i));
  for (let i = 0; i < 20; i++) {
    await holder.call('INCR', `${KEY}:steps`);
    await sleep(10);
  }
  expect(ended).toEqual([]);
}

async function overMemcached(node: ClusterNode, text: string): Promise<string> {
  const socket = connect(node.ports.memcached, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.write(text);
  return String(await once(socket, 'data'));
}

it('holds back every kind of write to the slot, from any node, and no other', async () => {
  const holder = await holding(KEY);
  await holder.call('SET', KEY, 'a');
  const append = ['APPEND', KEY, '+'];
  const script = "return redis.call('APPEND', KEYS[1] or ARGV[1], '+')";
  const writesAt = (node: ClusterNode) => [
    pipe(node, append),
    pipe(node, ...transaction(append)),
    pipe(node, ...transaction(append, ['INCR', FAR])),
    pipe(node, ['EVAL', "return redis.call('APPEND', KEYS[1], '+')", 1, KEY]),
    pipe(node, ['EVAL', script, 0, KEY]),
    pipe(node, ['EVAL', script, 2, KEY, FAR]),
    overMemcached(node, `append ${KEY} 0 0 1\r\n+\r\n`),
    pipe(node, ['MSET', `${KEY}:m`, 1, `${FAR}:m`, 1]),
    pipe(node, ['DEL', ...Array.from({ length: 3000 }, (_, i) => `${KEY}:${i}`)]),
    pipe(node, ['SET', `${KEY}:long`, Buffer.alloc(2 ** 21)]),
    fetch(`http://127.0.0.1:${node.ports.http}/v1/keys/${encodeURIComponent(KEY)}:http`, { method: 'PUT', body: '1' }),
  ];
  expect(await pipe(owner, ['INCR', OTHER])).toBe(1);
  expect(await pipe(far, ...transaction(['INCR', OTHER], ['INCR', FAR]))).toEqual([2, 1]);
  const pending = [owner, follower, far].flatMap(writesAt);
  await expectWaiting(holder, pending);
  expect(await holder.call('APPEND', KEY, 'b')).toBe(2);
  unlock(holder);
  expect((await Promise.all(pending)).filter((reply) => /^-|ERROR/.test(String(reply)))).toEqual([]);
  expect(await ask(owner, 'GET', KEY)).toBe(`ab${'+'.repeat(21)}`);
});

it.each([['FLUSHALL'], ['CACHE.INVALIDATE', 'tag']])('holds back %s', async (...words) => {
  for (const node of [owner, follower, far]) {
    await ask(owner, 'CACHE.SET', KEY, 'a', 'TAGS', '1', 'tag');
    const holder = await holding(KEY);
    const pending = pipe(node, words);
    await expectWaiting(holder, [pending]);
    expect(await lock(holder, [OTHER])).toBe(GRANTED);
    expect(await holder.call('EXISTS', KEY)).toBe(1);
    holder.close();
    expect(await pending).toBe('OK');
    expect(await ask(owner, 'EXISTS', KEY)).toBe(0);
  }
});

it('shows no read and no blocked pop a half-done unit', async () => {
  const list = `${KEY}:list`;
  const pops = [];
  for (const node of [owner, far]) {
    const before = await infoField(owner, 'clients', 'blocked_clients');
    pops.push(pipe(node, ['BLPOP', list, 0]));
    await waitFor(async () => (await infoField(owner, 'clients', 'blocked_clients')) !== before);
  }
  const holder = await holding(KEY);
  await holder.call('SET', KEY, 'half');
  await holder.call('RPUSH', list, 'taken back');
  const reads = [pipe(owner, ['GET', KEY]), pipe(far, ['MGET', KEY, FAR])];
  await expectWaiting(holder, [...pops, ...reads]);
  expect(await holder.call('BLPOP', list, 0)).toEqual([list, 'taken back']);
  expect(await holder.call('BLPOP', list, 0)).toBeNull();
  await holder.call('RPUSH', list, 'first', 'second');
  await holder.call('SET', KEY, 'whole');
  unlock(holder);
  expect(await Promise.all([...pops, ...reads])).toEqual([[list, 'first'], [list, 'second'], 'whole', ['whole', null]]);
});

it('lets readers share a slot, until a write waits for it', async () => {
  const holder = await holding(KEY, { isShared: true });
  expect(await pipe(far, ...transaction(['GET', KEY], ['GET', FAR]))).toEqual([null, null]);
  expect(await pipe(owner, ['GET', KEY])).toBeNull();
  const write = pipe(owner, ['SET', KEY, 1]);
  const next = await relayTo(owner);
  await waitFor(async () => {
    const reply = await lock(next, [KEY], { isShared: true, waitMs: 0 });
    unlock(next);
    return reply === BUSY;
  });
  expect(await holder.call('GET', KEY)).toBeNull();
  holder.close();
  expect(await write).toBe('OK');
});

it('lets a holder finish before its slot moves, and before the leader hands over', async () => {
  let holder = await holding(KEY);
  const moved = groups.move(0, 1, [2]);
  await expectWaiting(holder, [moved]);
  unlock(holder);
  await moved;
  expect(await lock(holder, [KEY])).toBe(ELSEWHERE);
  await groups.move(1, 0, [2]);

  holder = await holding(KEY);
  const handedOver = ask(follower, 'CLUSTER', 'FAILOVER').then(() =>
    waitFor(async () => (await follower.raftInfo())?.role === 'leader'),
  );
  await expectWaiting(holder, [handedOver]);
  unlock(holder);
  await handedOver;
  await waitFor(async () => (await statusOf(far)).groups.every(({ isUp }) => isUp));
  expect(await lock(holder, [KEY])).toBe(ELSEWHERE);
  expect(await pipe(owner, ...transaction(['INCR', `${KEY}:steps`], ['INCR', FAR]))).toEqual([41, 1]);
});

it("splits what has waited for a lock since before the cluster's first move", { timeout: 120_000 }, async () => {
  const options = { ...OPTIONS, 'cluster-write-timeout': 60_000, 'cluster-tick': 500 };
  const growing = await Groups.start(2, { options, isUnspread: true });
  onTestFinished(() => growing.end());
  const first = await growing.leader(0);
  const holder = await holding(KEY, {}, first);
  const undeclared: Word[] = ['EVAL', "redis.call('INCR', ARGV[1]) return redis.call('INCR', ARGV[2])", 0, KEY, FAR];
  const pending = [
    pipe(first, undeclared),
    pipe(first, ['EVAL', "redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])", 2, KEY, FAR]),
    pipe(first, ...transaction(['INCR', KEY], ['INCR', FAR])),
    pipe(first, ...transaction(undeclared)),
  ];
  await expectWaiting(holder, pending);
  const moved = growing.move(0, 1, [1]);
  await waitFor(async () => {
    await holder.call('INCR', `${KEY}:steps`);
    return (await statusOf(first)).groups.some(({ isMoving }) => isMoving);
  });
  unlock(holder);
  await moved;
  for (const reply of await Promise.all(pending)) expect(String(reply)).toMatch(/^[\d,]+$/);
  expect(await ask(first, 'MGET', KEY, FAR)).toEqual(['4', '4']);
});

it('takes locks only from a relay, and only locks that exist', async () => {
  expect(await lock(await open(owner), [KEY])).toMatch(/^-ERR only another node/);
  const relay = await relayTo(owner);
  for (const locks of [Buffer.of(1), Buffer.of(255, 255)])
    expect(await relay.call('GROUP', 'LOCK', 'test', 0, 0, 0, locks)).toMatch(/^-ERR /);
  expect(await lock(await relayTo(follower), [KEY])).toBe(ELSEWHERE);
  expect(await ask(owner, 'SET', KEY, '1')).toBe('OK');
});

it('grants a lock whose request begins while an earlier reply is delivered', async () => {
  // A shard's thread reads so many elements, so the request waits for a reply in the ring.
  await ask(owner, 'RPUSH', `${KEY}:list`, ...Array<string>(20_000).fill('x'));
  const relay = await relayTo(owner);
  const words = encodeCall({
    node: 'test',
    isShared: false,
    isUrgent: false,
    waitMs: 60_000,
    locks: [lockOfKey(0, KEY)],
  });
  for (let i = 0; i < 5; i++) {
    relay.send(
      Buffer.concat([
        request('SORT', `${KEY}:list`, 'ALPHA', 'LIMIT', 0, 1),
        request('GROUP', 'LOCK', ...(words as Word[])),
      ]),
    );
    expect((await relay.replies(2)).map(plain)).toEqual([['x'], GRANTED]);
    unlock(relay);
  }
});

it('takes all locks of a transaction before a script that has used no key publishes', async () => {
  const listener = await open(far);
  await listener.call('SUBSCRIBE', 'news');
  const holder = await holding(KEY);
  const script = ['EVAL', "redis.call('PUBLISH', 'news', 'done')", 2, OTHER, FAR];
  const pending = [pipe(far, ...transaction(script, ['INCR', KEY])), listener.replies(1)];
  await expectWaiting(holder, pending);
  unlock(holder);
  expect((await Promise.all(pending)).map(plain)).toEqual([[null, 1], [['message', 'news', 'done']]]);
});

it('keeps a transaction isolated while others, which wait for its locks, want all script threads', async () => {
  const unisolated = () => infoField(far, 'cluster', 'cluster_cross_slot_unisolated');
  const before = await unisolated();
  const script = ['EVAL', "redis.call('INCR', KEYS[2]) return redis.call('INCR', KEYS[1])", 2, KEY, FAR];
  const holder = await holding(KEY);
  const writesFirst = Array.from({ length: 2 }, () => pipe(far, ...transaction(['INCR', KEY], script)));
  await expectWaiting(holder, writesFirst);
  const scriptFirst = Array.from({ length: 12 }, () => pipe(far, ...transaction(script, ['INCR', KEY])));
  await expectWaiting(holder, scriptFirst);
  unlock(holder);
  const replies = (await Promise.all([...writesFirst, ...scriptFirst])) as [number, number][];
  expect(replies.sort(([a], [b]) => a - b)).toEqual(replies.map((_, i) => [2 * i + 1, 2 * i + 2]));
  expect(await unisolated()).toBe(before);
});

it("applies a user's rules to a script within a split transaction", async () => {
  await ask(far, 'ACL', 'SETUSER', 'site', 'on', 'nopass', '+@all', '-@admin', '~*:own');
  const script = (key: string) => ['EVAL', "return redis.pcall('INCR', ARGV[1])", 1, `${KEY}:own`, key];
  const commands = transaction(['INCR', `${FAR}:own`], script(`${KEY}:own`), script(`${KEY}:other`));
  expect(await pipe(far, ['AUTH', 'site', 'any'], ...commands)).toEqual([1, 1, expect.stringMatching(/^-ERR ACL/)]);
});

it("returns a command's and a script's own errors as one server does", async () => {
  await ask(far, 'SET', OTHER, 'kept');
  const odd = "redis.call('GET', KEYS[1]) return redis.pcall('MSET', KEYS[2], 1, ARGV[1])";
  expect(await pipe(far, ['EVAL', odd, 2, KEY, FAR, OTHER])).toMatch(/^-ERR wrong number/i);
  expect(await ask(far, 'MGET', FAR, OTHER)).toEqual([null, 'kept']);
  const busy = (...keys: string[]) => ['EVAL', "return redis.error_reply('BUSY job')", keys.length, ...keys];
  const commands = transaction(['INCR', KEY], busy(KEY), busy(FAR), busy(KEY, FAR), ['INCR', FAR]);
  expect(await pipe(far, ...commands)).toEqual([1, '-BUSY job', '-BUSY job', '-BUSY job', 1]);
});

it.each(["redis.call('EXISTS', KEYS[1]) == 1", "not redis.call('SET', KEYS[1], 'new', 'NX')"])(
  'lets a key expire before a script finds that %s',
  async (exists) => {
    // This script's transaction sets the key just before. However late the script comes, it must not find it.
    const script = ['EVAL', `redis.call('GET', KEYS[2]) return ${exists} and 1 or 0`, 2, KEY, FAR];
    for (let round = 0; round < 10; round++)
      expect(await pipe(owner, ...transaction(['SET', KEY, 1, 'PX', 45], script))).toEqual(['OK', 0]);
  },
);

it('lets a script wait for only a few keys to expire', async () => {
  const script = `redis.call('INCR', KEYS[2])
    for i = 1, 20 do
      redis.call('MSETEX', 1, KEYS[1] .. i, 'brief', 'PX', 45)
      redis.call('STRLEN', KEYS[1] .. i)
    end`;
  await ask(owner, 'CONFIG', 'RESETSTAT');
  expect(await pipe(owner, ['EVAL', script, 2, KEY, FAR])).toBeNull();
  // Each wait repeats the read.
  const reads = /calls=(\d+)/.exec(String(await infoField(owner, 'commandstats', 'cmdstat_strlen')))?.[1];
  expect(Number(reads)).toBeLessThan(30);
});

it('lets a script that it has trusted take turns, once that has needed a key after a write', async () => {
  const script =
    "for _, key in ipairs(KEYS) do redis.call('INCR', key) end return ARGV[1] and redis.call('INCR', ARGV[1])";
  const run = (...undeclared: string[]) => pipe(far, ['EVAL', script, 2, KEY, FAR, ...undeclared]);
  for (let i = 0; i < 16; i++) await run();
  const holder = await relayTo(owner);
  const words = encodeCall({
    node: 'test',
    isShared: false,
    isUrgent: false,
    waitMs: 60_000,
    locks: [ESCALATION_LOCK],
  });
  expect(await holder.call('GROUP', 'LOCK', ...(words as Word[]))).toBe(GRANTED);
  expect(await run(OTHER)).toBe(1);
  const next = run(OTHER);
  await expectWaiting(await open(far), [next]);
  holder.close();
  expect(await next).toBe(2);
});

it('counts what it cannot isolate, and names each cause once', async () => {
  const count = async () => Number(await infoField(far, 'cluster', 'cluster_cross_slot_unisolated'));
  const before = await count();
  const loop = "for i = 1, ARGV[1] do redis.call('INCR', KEYS[1 + i % 2]) end";
  await pipe(far, ['EVAL', loop, 2, KEY, FAR, 1000]);
  await pipe(far, ...transaction(...[1, 2, 3, 4, 5].map((i) => ['SET', `key:${i}`, i, 'NX'])));
  expect(await count()).toBe(before);
  for (let i = 0; i < 2; i++) {
    await pipe(far, ['EVAL', loop, 2, KEY, FAR, 1001]);
    await pipe(far, ['EVAL', "redis.call('INCR', KEYS[1]) return redis.call('KEYS', '*')", 1, KEY]);
    await pipe(far, ...transaction(...[1, 2, 3, 4, 5].map((j) => ['SET', `key:${j}`, j, 'EX', 100])));
  }
  expect(await count()).toBe(before + 6);
  expect(await ask(far, 'MGET', KEY, FAR)).toEqual(['1502', '1502']);
  await ask(far, 'DEBUG', 'LOG', 'all have run');
  await waitFor(() => far.output.includes('all have run'));
  expect(far.output.match(/is not isolated, because/g)).toHaveLength(3);
});

it('with cluster-cross-slot-strict, gives an error to what it cannot isolate, and locks a batch', async () => {
  const count = async () => Number(await infoField(far, 'cluster', 'cluster_cross_slot_unisolated'));
  const before = await count();
  await ask(far, 'CONFIG', 'SET', 'cluster-cross-slot-strict', 'yes');
  onTestFinished(async () => void (await ask(far, 'CONFIG', 'SET', 'cluster-cross-slot-strict', 'no')));
  const scan = ['EVAL', "redis.pcall('KEYS', '*') redis.call('INCR', KEYS[1])", 1, KEY];
  for (const requests of [[scan], transaction(scan, ['INCR', FAR]), transaction(['INCR', FAR], ['DBSIZE'])])
    expect(await pipe(far, ...requests)).toMatch(/^-CROSSSLOT .* all keys.*'cluster-cross-slot-strict'/);
  expect(await ask(far, 'EXISTS', KEY, FAR)).toBe(0);
  const loop = "for i = 1, 1002 do redis.pcall('INCR', KEYS[1 + i % 2]) end";
  expect(await pipe(far, ['EVAL', loop, 2, KEY, FAR])).toMatch(/^-UNKNOWNOUTCOME .* over 1000 steps/);
  expect(await ask(far, 'MGET', KEY, FAR)).toEqual(['500', '500']);
  const batch = transaction(...[1, 2, 3, 4, 5].map((i) => ['SET', `key:${i}`, i]));
  expect(await pipe(far, ...batch)).toEqual(Array(5).fill('OK'));
  expect(await count()).toBe(before);
});

it('ends the locks of a frozen holder and of a long script, and no later step of the first runs', {
  timeout: 180_000,
}, async () => {
  const pair = await Groups.start(2, { options: { ...OPTIONS, 'cluster-write-timeout': 60_000, 'cluster-tick': 100 } });
  onTestFinished(() => pair.end());
  const [first, second] = [await pair.leader(0), await pair.leader(1)];
  const silent = await holding(KEY, {}, first);
  expect(await ask(first, 'SET', KEY, 'next')).toBe('OK');
  await silent.closed();

  // The script waits between two writes to KEY, for a lock that the test keeps alive.
  const blocker = await holding(OTHER, {}, first);
  const script = "redis.call('SET', ARGV[1], 'first') redis.call('GET', ARGV[2]) redis.call('SET', ARGV[1], 'late')";
  const watcher = await open(first);
  await watcher.call('MONITOR');
  const reply = pipe(second, ['EVAL', script, 1, FAR, KEY, OTHER]);
  const renewing = setInterval(() => blocker.send(request('PING')), 50);
  onTestFinished(() => clearInterval(renewing));
  while (!String(plain(await watcher.reply())).includes('"first"'));
  second.stop();
  clearInterval(renewing);
  blocker.close();
  expect(await ask(first, 'SET', KEY, 'meanwhile')).toBe('OK');
  second.resume();
  expect(await reply).toMatch(/^-UNKNOWNOUTCOME the script was split/);
  expect(await ask(first, 'GET', KEY)).toBe('meanwhile');

  await pair.settle();
  const endless =
    "redis.call('SET', KEYS[1], 'long') while redis.call('GET', KEYS[2]) ~= 'end' do for i = 1, 1e7 do end end";
  const long = pipe(second, ['EVAL', endless, 2, KEY, FAR]);
  await waitFor(async () => (await ask(first, 'GET', KEY)) === 'long');
  await ask(first, 'SET', FAR, 'end');
  expect(await long).toBeNull();
  const unisolated = () => infoField(second, 'cluster', 'cluster_cross_slot_unisolated');
  expect(await unisolated()).toBe('1');

  // These scripts take no further step that could end their locks.
  await ask(second, 'CONFIG', 'SET', 'busy-reply-threshold', 1);
  for (const [i, body] of ['', "redis.call('PING')"].entries()) {
    const source = `redis.call('MGET', KEYS[1], KEYS[2]) while true do ${body} end`;
    const spinning = pipe(second, ['EVAL', source, 2, KEY, FAR]);
    await waitFor(async () => (await unisolated()) === `${2 + i}`);
    expect(await ask(first, 'SET', KEY, 'free')).toBe('OK');
    expect(await ask(second, 'SCRIPT', 'KILL')).toBe('OK');
    expect(await spinning).toMatch(/killed/i);
  }
});
