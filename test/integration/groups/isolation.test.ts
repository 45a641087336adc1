/**
 * What waits for a slot lock, and what ends one. The test takes locks itself, as another node would, so that they last for
 * as long as it needs. test/fuzz/split has real holders.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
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
  const words = encodeCall({ node: 'test', isShared, hasWritten: false, ageMs: 0, waitMs, locks });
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
    pipe(node, ['COPY', FAR, `${KEY}:copy`]),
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

it('shows none to a read at a follower, and to none of all keys, while PING and READONLY clients go on', async () => {
  const [holder, long] = [await holding(KEY), `${KEY}:${'x'.repeat(2 ** 18)}`];
  await holder.call('SET', KEY, 'half');
  await holder.call('SET', `${KEY}:gone`, 1);
  const reads = [
    pipe(follower, ['GET', KEY]),
    pipe(follower, ['MGET', KEY, long]),
    pipe(follower, ['MGET', KEY, FAR]),
    pipe(follower, ['LCS', KEY, `${KEY}:whole`]),
    pipe(follower, ...transaction(['GET', KEY])),
    pipe(follower, ['EVAL_RO', "return redis.call('GET', KEYS[1])", 1, KEY]),
    overMemcached(follower, `get ${KEY}\r\n`),
    ...[owner, follower, far].flatMap((node) => [pipe(node, ['KEYS', '*:gone']), pipe(node, ['DBSIZE'])]),
  ];
  await expectWaiting(holder, reads);
  expect([await pipe(follower, ['PING']), await pipe(follower, ['READONLY'], ['GET', OTHER])]).toEqual(['PONG', null]);
  await holder.call('MSET', KEY, 'whole', `${KEY}:whole`, 'whole');
  await holder.call('DEL', `${KEY}:gone`);
  unlock(holder);
  const ofKeys = ['whole', ['whole', null], ['whole', null], 'whole', ['whole'], 'whole'];
  const value = `VALUE ${KEY} 0 5\r\nwhole\r\nEND\r\n`;
  expect(await Promise.all(reads)).toEqual([...ofKeys, value, [], 3, [], 3, [], 3]);
});

it('shows none to a read at a leader that has yet to hear of its successor', { timeout: 180_000 }, async () => {
  const options = { ...OPTIONS, 'cluster-write-timeout': 60_000, 'cluster-tick': 100 };
  const trios = await Groups.start(2, { replicas: 3, options });
  onTestFinished(() => trios.end());
  const old = await trios.leader(0);
  const others = trios.groups[0]?.nodes.filter((node) => node !== old) as ClusterNode[];
  const reader = await open(old);
  await reader.call('SET', KEY, 'before');
  old.stop();
  let holder: RawClient | undefined;
  await waitFor(async () => {
    for (const node of others) {
      const client = await relayTo(node);
      if ((await lock(client, [KEY])) === GRANTED) holder = client;
      else client.close();
    }
    return holder !== undefined;
  }, 60_000);
  const writer = holder as RawClient;
  await writer.call('SET', KEY, 'half');
  const read = reader.call('GET', KEY);
  old.resume();
  // A node that has been away may count as down for a moment.
  for (let i = 0; i < 100; i++) await Promise.all([writer.call('SET', KEY, 'half'), sleep(10)]);
  await writer.call('SET', KEY, 'whole');
  unlock(writer);
  expect(await read).toMatch(/^(whole$|-CLUSTERDOWN |-TRYAGAIN )/);
});

describe('shows none to a read that has begun to wait for a busy shard', { timeout: 180_000 }, () => {
  const GET = "return redis.call('GET', KEYS[1])";
  const READS: Word[][][] = [
    [['GET', KEY]],
    [['MGET', KEY, `${KEY}:a`, `${KEY}:b`]],
    [['EVAL_RO', GET, 1, KEY]],
    transaction(['GET', KEY]),
  ];
  /** Each keeps the shard busy for longer than a holder takes to write. */
  const LOADS: Record<string, Word[][]> = {
    'a pipeline': Array.from({ length: 2000 }, () => ['BITCOUNT', `${KEY}:bits`]),
    'a script': [['EVAL_RO', `for i = 1, 5e7 do end ${GET}`, 1, KEY]],
  };
  let pair: ClusterNode[];

  beforeAll(async () => {
    const options = { ...OPTIONS, 'cluster-write-timeout': 60_000, 'cluster-tick': 500, dispatch: 'ring', shards: 1 };
    const busy = await Groups.start(2, { replicas: 2, options });
    const leader = await busy.leader(0);
    pair = [leader, busy.groups[0]?.nodes.find((node) => node !== leader) as ClusterNode];
    await ask(leader, 'MSET', KEY, 'whole', `${KEY}:bits`, 'x'.repeat(60_000));
    return () => busy.end();
  }, 120_000);

  it.for(Object.keys(LOADS).flatMap((load) => [false, true].map((isReplaced) => ({ load, isReplaced }))))(
    'under $load (the leader is replaced: $isReplaced)',
    async ({ load, isReplaced }) => {
      for (const read of READS) {
        const [old, next] = pair as [ClusterNode, ClusterNode];
        const holder = await relayTo(isReplaced ? next : old);
        const loads = [1, 2, 3, 4].map(() => pipe(old, ...(LOADS[load] as Word[][])));
        await sleep(5);
        const reply = pipe(old, ...read);
        await sleep(5);
        if (isReplaced) await waitFor(async () => (await ask(old, 'RAFT', 'TRANSFER', next.id)) === 'OK');
        if (isReplaced) pair.reverse();
        await waitFor(async () => (await lock(holder, [KEY])) === GRANTED);
        await holder.call('SET', KEY, 'half');
        await Promise.race([reply, sleep(500)]);
        await holder.call('SET', KEY, 'whole');
        unlock(holder);
        expect.soft([await reply].flat()[0], read.join(' ')).toBe('whole');
        await Promise.all(loads);
      }
    },
  );
});

it('flushes no group while a slot of another is locked', async () => {
  await ask(far, 'SET', FAR, 'kept');
  const holder = await holding(KEY);
  const flush = pipe(far, ['FLUSHALL']);
  await expectWaiting(holder, [flush]);
  expect(await ask(far, 'GET', FAR)).toBe('kept');
  unlock(holder);
  expect([await flush, await ask(far, 'GET', FAR)]).toEqual(['OK', null]);
});

it("lets no batch wait for good for a slot that only another client's batch needs", async () => {
  const holder = await holding(KEY);
  const clients = await Promise.all([1, 2, 3, 4, 5, 6].map(() => open(far)));
  // The first is a cohort of its own, and the others share the next.
  const keys = [OTHER, OTHER, KEY, OTHER, OTHER, OTHER];
  const batches = clients.map((client, i) => client.call('MSET', `${keys[i]}`, i, tagIn(11 + 2 * i), i));
  expect(await Promise.all(batches.toSpliced(2, 1))).toEqual(['OK', 'OK', 'OK', 'OK', 'OK']);
  await expectWaiting(holder, batches.slice(2, 3));
  unlock(holder);
  expect(await batches[2]).toBe('OK');
});

it('takes no element for a client that has left while its pop waited for the locks', async () => {
  const [holder, client, list] = [await holding(KEY), await far.open(), `${KEY}:list`];
  await client.call('CLIENT', 'SETNAME', 'leaving');
  client.send(request('BLPOP', FAR, list, 0));
  await expectWaiting(holder, []);
  client.close();
  await expectWaiting(holder, []);
  await holder.call('RPUSH', list, 'job');
  unlock(holder);
  await waitFor(async () => !String(await ask(far, 'CLIENT', 'LIST')).includes('name=leaving'));
  expect(await pipe(far, ['LMPOP', 2, FAR, list, 'LEFT'])).toEqual([list, ['job']]);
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
    hasWritten: false,
    ageMs: 0,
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
  const script = ['EVAL', "redis.call('INCR', KEYS[2]) return redis.call('INCR', KEYS[1])", 2, KEY, FAR];
  const holder = await holding(KEY);
  const writesFirst = Array.from({ length: 2 }, () => pipe(far, ...transaction(['INCR', KEY], script)));
  await expectWaiting(holder, writesFirst);
  const scriptFirst = Array.from({ length: 12 }, () => pipe(far, ...transaction(script, ['INCR', KEY])));
  await expectWaiting(holder, scriptFirst);
  unlock(holder);
  const replies = (await Promise.all([...writesFirst, ...scriptFirst])) as [number, number][];
  expect(replies.sort(([a], [b]) => a - b)).toEqual(replies.map((_, i) => [2 * i + 1, 2 * i + 2]));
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

/** These round trips outlast the following keys. */
const DAWDLE = "for i = 1, 300 do redis.call('EXISTS', KEYS[2]) end";

it.each([
  ["redis.call('INCR', KEYS[1])", 8],
  ["redis.call('MGET', KEYS[2], KEYS[1])[2]", '7'],
  ["redis.call('PTTL', KEYS[1]) > 0", 1],
  ["redis.call('COPY', KEYS[1], KEYS[2], 'REPLACE')", 1],
])('keeps a key from expiring before %s, and no longer', async (call, reply) => {
  const script = `redis.call('SET', KEYS[1], 7, 'PX', 10) ${DAWDLE} return ${call}`;
  for (const node of [owner, far]) {
    expect(await pipe(node, ['EVAL', script, 2, KEY, FAR])).toEqual(reply);
    expect(await ask(owner, 'PTTL', KEY)).toBeLessThanOrEqual(10);
    expect(await ask(owner, 'PTTL', KEY)).not.toBe(-1);
  }
});

it('keeps a declared key that expires together with one that a script has found', async () => {
  const script = `local found = redis.call('INCR', KEYS[3]) - 1 redis.call('GET', ARGV[1])
    return found > redis.call('EXISTS', KEYS[1]) and 'one of two' or 'both or none'`;
  const [gate, at] = [tagIn(3), Date.now() + 500];
  const holder = await holding(gate, {}, far);
  await pipe(owner, ...[KEY, OTHER].map((key) => ['SET', key, 1, 'PXAT', at]));
  const reply = pipe(far, ['EVAL', script, 3, KEY, FAR, OTHER, gate]);
  await waitFor(() => Date.now() > at + 10);
  unlock(holder);
  // On a slow machine, the script fails.
  expect(await reply).toMatch(/^both or none$|^-UNKNOWNOUTCOME /);
});

it.each([
  ['EVAL', "redis.call('KEYS', ARGV[1])"],
  ['EVAL', "redis.call('SCAN', 0, 'MATCH', ARGV[1], 'COUNT', 1000000)[2]"],
  ['EVAL_RO', "redis.call('KEYS', ARGV[1])"],
])('lets %s find each key that %s has listed', async (command, listing) => {
  const script = `local listed = ${listing} local found = 0
    for i = 1, 100 do redis.call('DBSIZE') end
    for _, key in ipairs(listed) do found = found + redis.call('EXISTS', key) end
    return #listed - found`;
  const keys = [KEY, FAR].flatMap((tag) => [1, 2, 3, 4, 5, 6, 7].map((i) => `${tag}:brief:${i}`));
  const writes = keys.map((key, i) => ['SET', key, 1, 'PX', 5 * 2 ** (i % 7)]);
  expect(await pipe(far, ...writes, [command, script, 2, KEY, FAR, '*:brief:*'])).toBe(0);
});

/** Keys of two groups, one of which expires every `ms`. */
function expiring(count: number, ms = 1) {
  const keys = Array.from({ length: count }, (_, i) => `${i % 2 === 0 ? KEY : FAR}:brief:${i}`);
  return { keys, writes: keys.map((key, i) => ['SET', key, 1, 'PX', 5 + i * ms]) };
}

it.each([
  "#a - redis.call('DEL', 'none', unpack(a))",
  "#a + #b - redis.call('UNLINK', 'none', unpack(b)) - redis.call('DEL', 'none', unpack(a))",
])('counts each listed key in %s', async (difference) => {
  const script = `local a, b = redis.call('KEYS', '*:brief:*[0-4]'), redis.call('KEYS', '*:brief:*[5-9]') return ${difference}`;
  expect(await pipe(far, ...expiring(400).writes, ['EVAL', script, 0])).toBe(0);
});

it('lets a script find the key that RANDOMKEY has named', async () => {
  const script = `local key = redis.call('RANDOMKEY') for i = 1, 100 do redis.call('DBSIZE') end
    return key and redis.call('EXISTS', key) or 1`;
  expect(await pipe(far, ['FLUSHALL'], ...expiring(60).writes, ['EVAL', script, 0])).toBe(1);
});

it('runs a transaction whose keys go on expiring', async () => {
  const { keys, writes } = expiring(2000, 3);
  const commands = transaction(['EXISTS', ...keys], ['DEL', ...keys]);
  const [found, deleted] = (await pipe(far, ...writes, ...commands)) as number[];
  expect([typeof found, deleted]).toEqual(['number', found]);
});

it('leaves the expiry that a key had, or that a step has given it', async () => {
  const script = `redis.call('PEXPIRE', KEYS[1], 1900) local at = redis.call('PEXPIRETIME', KEYS[1])
    redis.call('INCR', KEYS[1]) redis.call('SET', KEYS[2], 1, 'PX', 50) redis.call('PERSIST', KEYS[2]) return at`;
  await ask(owner, 'SET', KEY, '1');
  const at = await pipe(far, ['EVAL', script, 2, KEY, FAR]);
  // A slow machine finds the key gone.
  expect([at, -2]).toContain(await ask(owner, 'PEXPIRETIME', KEY));
  expect(await ask(owner, 'PTTL', FAR)).toBe(-1);
});

it('shows a script that only reads the same key twice, or not at all', async () => {
  const script = `local first = redis.call('EXISTS', KEYS[1], KEYS[2]) ${DAWDLE} return first - redis.call('EXISTS', KEYS[1])`;
  for (const command of ['EVAL', 'EVAL_RO'])
    expect(await pipe(far, ['SET', KEY, 1, 'PX', 20], [command, script, 2, KEY, FAR])).toBe(0);
});

it('evicts no key of a locked slot', async () => {
  const options = { ...OPTIONS, 'cluster-tick': 500, maxmemory: '8mb', 'maxmemory-policy': 'allkeys-lru' };
  const pair = await Groups.start(2, { options });
  onTestFinished(() => pair.end());
  const first = await pair.leader(0);
  const fill = async (client: RawClient, name: string, count: number) => {
    for (let i = 0; i < count; i++) expect(await client.call('SET', `${name}:${i}`, randomBytes(50_000))).toBe('OK');
  };
  const [holder, writer] = [await holding(KEY, {}, first), await open(first)];
  await fill(holder, KEY, 10);
  for (let round = 0; round < 20; round++) {
    await fill(writer, `${OTHER}:${round}`, 20);
    await holder.call('PING');
  }
  const exist = (name: string) => ['EXISTS', ...Array.from({ length: 10 }, (_, i) => `${name}:${i}`)];
  expect(await holder.call(...exist(KEY))).toBe(10);
  expect(Number(await infoField(first, 'stats', 'evicted_keys'))).toBeGreaterThan(100);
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
    hasWritten: false,
    ageMs: 0,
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

it.each(
  [
    [['EVAL', "return #redis.call('KEYS', '*')", 0]],
    [['EVAL', "return redis.call('FLUSHALL')", 0]],
    transaction(['DBSIZE']),
    transaction(['CACHE.INVALIDATE', 'tag'], ['INCR', FAR]),
    transaction(...[1, 2, 3, 4, 5].map((i) => ['SET', `${i % 2 ? KEY : FAR}:${i}`, i])),
    [['EXISTS', FAR, KEY]],
    [['WATCH', FAR], ...transaction(['INCR', FAR], ['INCR', KEY])],
  ].map((requests) => [requests]),
)('lets %j wait for a holder', async (requests) => {
  const holder = await holding(KEY);
  const pending = pipe(far, ...requests);
  await expectWaiting(holder, [pending]);
  unlock(holder);
  expect(String(await pending)).not.toMatch(/^-|^null/);
});

it('keeps the locks of a script with any number of steps', async () => {
  const script = "for i = 1, 1500 do redis.call('INCR', KEYS[1 + i % 2]) end";
  let isOver = false;
  const reply = pipe(far, ['EVAL', script, 2, KEY, FAR]).finally(() => (isOver = true));
  while (!isOver) expect([null, '750']).toContain(await ask(owner, 'GET', KEY));
  expect(await reply).toBeNull();
});

it('repeats an MGET under locks only if a holder has had its slots meanwhile', async () => {
  const [client, holder] = [await open(far), await holding(KEY)];
  const splits = () => infoField(far, 'cluster', 'cluster_cross_slot_splits');
  const atFirst = await splits();
  await holder.call('SET', KEY, 'half');
  // The second MGET and the SET must not overtake the repetition.
  const requests = [
    ['MGET', FAR, KEY],
    ['MGET', FAR, OTHER],
    ['SET', FAR, 'later'],
    ['GET', FAR],
  ];
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  const replies = client.replies(requests.length);
  await expectWaiting(holder, [replies]);
  await holder.call('SET', KEY, 'whole');
  unlock(holder);
  expect((await replies).map(plain)).toEqual([[null, 'whole'], [null, null], 'OK', 'later']);
  expect(Number(await splits())).toBeGreaterThan(Number(atFirst));
  await waitFor(async () => {
    const before = await splits();
    for (let i = 0; i < 5; i++) expect(await client.call('MGET', FAR, KEY)).toEqual(['later', 'whole']);
    return (await splits()) === before;
  });
});

it('ends the locks of a frozen holder, and no later step of it runs. A long script keeps them', {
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
  await ask(second, 'CONFIG', 'SET', 'busy-reply-threshold', 1);
  const spinning = pipe(second, ['EVAL', "redis.call('SET', KEYS[1], 'long') while true do end", 2, KEY, FAR]);
  while (!String(plain(await watcher.reply())).includes('"long"'));
  const waiter = pipe(first, ['SET', KEY, 'free']);
  // A silent holder would have lost its locks after 2.5 s.
  expect(await Promise.race([waiter, sleep(4000).then(() => 'waits')])).toBe('waits');
  expect(await ask(second, 'SCRIPT', 'KILL')).toBe('OK');
  expect([await spinning, await waiter]).toEqual([expect.stringMatching(/killed/i), 'OK']);
});
