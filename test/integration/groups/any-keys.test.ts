/** Commands, watches and waits on keys of several groups. test/fuzz/split compares their replies with a single server's. */
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { infoField } from '../../support/diskless.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

const [NEAR, FAR, ALSO_NEAR] = [0, 1, 2].map(tagIn) as [string, string, string];
let groups: Groups;
let asked: ClusterNode;
let owner: ClusterNode;

beforeAll(async () => {
  const options = { 'cluster-cross-slot': 'split', 'cluster-write-timeout': 60_000, 'cluster-tick': 500 };
  groups = await Groups.start(2, { options: { ...options, appendfsync: 'no' } });
  [asked, owner] = [await groups.leader(0), await groups.leader(1)];
}, 120_000);
afterAll(() => groups.end());
beforeEach(async () => void (await ask(asked, 'FLUSHALL')));

async function open(node = asked): Promise<RawClient> {
  const client = await node.open();
  onTestFinished(() => client.close());
  return client;
}

/** Resolves to the last reply. */
async function pipe(client: RawClient, ...requests: Word[][]): Promise<unknown> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return plain((await client.replies(requests.length)).at(-1));
}

const transaction = (...commands: Word[][]): Word[][] => [['MULTI'], ...commands, ['EXEC']];
const untilBlocked = (count: number) =>
  waitFor(async () => (await infoField(asked, 'clients', 'blocked_clients')) === `${count}`);

it('renames a key with its expiry, flags, tags and the expiries of its fields', async () => {
  const client = await open();
  const at = Date.now() + 3_600_000;
  await client.call('HSET', FAR, 'old', 'type');
  await client.call('CACHE.SET', NEAR, 'value', 'PXAT', at, 'STALE', 1000, 'MCFLAGS', 7, 'TAGS', 'tag');
  const describe = async (key: string) => [
    await client.call('CACHE.ENTRY', key),
    await client.call('PEXPIRETIME', key),
  ];
  const before = await describe(NEAR);
  expect(await client.call('RENAME', NEAR, FAR)).toBe('OK');
  expect([await describe(FAR), await client.call('EXISTS', NEAR)]).toEqual([before, 0]);
  await client.call('HSETEX', NEAR, 'PXAT', at, 'FIELDS', 1, 'field', 'value');
  await client.call('RENAME', NEAR, FAR);
  expect(await client.call('HPEXPIRETIME', FAR, 'FIELDS', 1, 'field')).toEqual([at]);
});

it('refuses to fetch over 64 MiB, but moves an element of any list', async () => {
  const client = await open();
  const element = 'x'.repeat(2 ** 20);
  for (let i = 0; i < 65; i++) await client.call('RPUSH', NEAR, element);
  expect(await client.call('RENAME', NEAR, FAR)).toMatch(/^-CROSSSLOT .* at most 64 MiB/);
  expect(await client.call('LMOVE', NEAR, FAR, 'LEFT', 'LEFT')).toBe(element);
  expect([await client.call('LLEN', NEAR), await client.call('LLEN', FAR)]).toEqual([64, 1]);
});

it('keeps the source if the destination has no room', async () => {
  const client = await open();
  await client.call('RPUSH', NEAR, 'job');
  await client.call('SET', `${FAR}:large`, 'x'.repeat(2 ** 21));
  await ask(owner, 'CONFIG', 'SET', 'maxmemory', '1mb');
  onTestFinished(async () => void (await ask(owner, 'CONFIG', 'SET', 'maxmemory', '256mb')));
  await waitFor(async () => String(await client.call('INCR', `${FAR}:count`)).startsWith('-OOM'));
  for (const name of ['RENAME', 'RPOPLPUSH']) expect(await client.call(name, NEAR, FAR)).toMatch(/^-OOM/);
  expect(await client.call('LRANGE', NEAR, 0, -1)).toEqual(['job']);
  const script = (first: string) => `local job = redis.call(${first}) redis.call('RPUSH', KEYS[2], job) return job`;
  expect(await client.call('EVAL', script("'LINDEX', KEYS[1], 0"), 2, NEAR, FAR)).toMatch(/^-OOM/);
  const caught = script("'LPOP', KEYS[1]").replace("call('RPUSH", "pcall('RPUSH");
  expect(await client.call('EVAL', caught, 2, NEAR, FAR)).toMatch(/^-UNKNOWNOUTCOME .*used memory/);
});

it("gives a script's call the reason why its group refuses it", async () => {
  const script = "redis.call('DEL', KEYS[1]) return redis.pcall('MOVE', KEYS[2], 1).err";
  const refusal = await pipe(await open(), ['MOVE', FAR, 1]);
  expect(`-${await pipe(await open(), ['EVAL', script, 2, NEAR, FAR])}`).toBe(refusal);
});

it("checks the user's rules for the command, and not for its steps", async () => {
  await ask(asked, 'ACL', 'SETUSER', 'mover', 'on', 'nopass', '+rename', '~*:own');
  await ask(asked, 'SET', `${NEAR}:own`, 'value');
  const client = await open();
  await client.call('AUTH', 'mover', 'any');
  expect(await client.call('RENAME', `${NEAR}:own`, FAR)).toMatch(/^-NOPERM/);
  expect(await client.call('RENAME', `${NEAR}:own`, `${FAR}:own`)).toBe('OK');
  expect(await ask(asked, 'GET', `${FAR}:own`)).toBe('value');
});

it.each([[[NEAR]], [[FAR]], [[NEAR, FAR, ALSO_NEAR]]])(
  'aborts a transaction only if one of %j has changed',
  async (keys) => {
    const client = await open();
    const script = ['EVAL', "return redis.call('INCR', ARGV[1])", 1, keys[0] as string, tagIn(3)];
    for (const commands of [[['INCR', tagIn(3)]], [script], []]) {
      for (const changed of [undefined, ...keys]) {
        expect(await client.call('WATCH', ...keys)).toBe('OK');
        if (changed !== undefined) await ask(owner, 'INCR', changed);
        const reply = await pipe(client, ...transaction(...commands));
        expect(reply).toEqual(changed === undefined ? commands.map(() => expect.any(Number)) : null);
      }
    }
    expect(await client.call('GET', tagIn(3))).toBe('2');
  },
);

it("keeps each key's order in pipelines of batches and other requests, whose clients share their locks", async () => {
  const run = async (name: number): Promise<void> => {
    const [near, far, other] = [NEAR, FAR, ALSO_NEAR].map((tag) => `${tag}${name}`) as [string, string, string];
    const series = [1, 2, 3].flatMap((i) => [near, far].map((key) => ['INCR', `${key}:${i}`]));
    const exchanges = Array.from({ length: 20 }, (_, i): [Word[], unknown][] => [
      [['SET', far, 'first'], 'OK'],
      [['MSET', near, i, far, i], 'OK'],
      [['INCR', other], i + 1],
      [
        ['MGET', near, far],
        [`${i}`, `${i}`],
      ],
      [['MULTI'], 'OK'],
      ...series.map((words): [Word[], unknown] => [words, 'QUEUED']),
      [['EXEC'], series.map(() => i + 1)],
      [['EXISTS', other, far], 2],
      [['INCR', i % 2 === 0 ? near : far], i + 1],
      [['DEL', near, far], 2],
      [['MULTI'], 'OK'],
      [['GET', near], 'QUEUED'],
      [['EXEC'], [null]],
    ]).flat();
    const client = await open(name % 2 === 0 ? asked : owner);
    client.send(Buffer.concat(exchanges.map(([words]) => request(...words))));
    expect((await client.replies(exchanges.length)).map(plain)).toEqual(exchanges.map(([, reply]) => reply));
  };
  await Promise.all([0, 1, 2, 3, 4, 5].map(run));
});

it('loses no update of clients that watch keys of two groups', async () => {
  const add = async (node: ClusterNode) => {
    const client = await open(node);
    for (let done = 0; done < 15;) {
      await client.call('WATCH', NEAR, FAR);
      const [near, far] = [Number(await client.call('GET', NEAR)), Number(await client.call('GET', FAR))];
      if ((await pipe(client, ...transaction(['SET', NEAR, far + 1], ['SET', FAR, near + 1]))) !== null) done++;
    }
  };
  await Promise.all([asked, asked, owner, owner].map(add));
  expect(await ask(asked, 'MGET', NEAR, FAR)).toEqual(['60', '60']);
});

it.each([
  [
    ['BRPOP', NEAR, FAR, 0],
    ['RPUSH', FAR, 'job'],
    [FAR, 'job'],
  ],
  [
    ['BLMPOP', 0, 2, FAR, NEAR, 'LEFT'],
    ['RPUSH', NEAR, 'job'],
    [NEAR, ['job']],
  ],
  [['BLMOVE', FAR, NEAR, 'LEFT', 'LEFT', 0], ['RPUSH', FAR, 'job'], 'job'],
  [
    ['BZPOPMIN', NEAR, FAR, 0],
    ['ZADD', FAR, 1, 'job'],
    [FAR, 'job', '1'],
  ],
  [
    ['XREAD', 'BLOCK', 0, 'STREAMS', NEAR, FAR, '$', '$'],
    ['XADD', FAR, '1-1', 'a', 'b'],
    [[FAR, [['1-1', ['a', 'b']]]]],
  ],
])('wakes %j', async (waiter, push, reply) => {
  const pending = pipe(await open(), waiter);
  await untilBlocked(1);
  await ask(owner, ...push.map(String));
  expect(await pending).toEqual(reply);
  await untilBlocked(0);
});

it('serves the first of its keys that a transaction has filled, and its waiters in their order', async () => {
  const pops = [];
  for (const count of [1, 2, 3]) {
    pops.push(pipe(await open(), ['BLPOP', FAR, NEAR, 0]));
    await untilBlocked(count);
  }
  await pipe(await open(owner), ...transaction(['RPUSH', NEAR, 'b', 'c'], ['RPUSH', FAR, 'a']));
  expect(await Promise.all(pops)).toEqual([
    [FAR, 'a'],
    [NEAR, 'b'],
    [NEAR, 'c'],
  ]);
});

it('ends a wait at its timeout, by CLIENT UNBLOCK and with its client, and takes nothing afterwards', async () => {
  const [client, gone] = [await open(), await open()];
  expect(await client.call('BLMOVE', NEAR, FAR, 'LEFT', 'LEFT', 0.01)).toBeNull();
  expect(await client.call('BLPOP', NEAR, FAR, 'soon')).toMatch(/^-ERR timeout/);
  const id = String(await client.call('CLIENT', 'ID'));
  const pending = client.call('BLPOP', NEAR, FAR, 0);
  gone.send(request('BLPOP', FAR, NEAR, 0));
  await untilBlocked(2);
  gone.close();
  await ask(asked, 'CLIENT', 'UNBLOCK', id, 'ERROR');
  expect(await pending).toMatch(/^-UNBLOCKED/);
  await untilBlocked(0);
  await ask(asked, 'RPUSH', FAR, 'kept');
  await waitFor(async () => !String(await ask(asked, 'CLIENT', 'LIST')).includes('name=split'));
  expect(await ask(asked, 'LLEN', FAR)).toBe(1);
});

it('gives each element to one of many waiters, while the keys move', { timeout: 120_000 }, async () => {
  const JOBS = 200;
  const taken: number[] = [];
  const work = async (node: ClusterNode, keys: string[]) => {
    const client = await open(node);
    while (taken.length < JOBS) {
      const reply = await client.call('BRPOP', ...keys, 0.2);
      if (reply !== null) taken.push(Number((reply as string[])[1]));
    }
  };
  const workers = [work(asked, [NEAR, FAR]), work(asked, [NEAR, FAR]), work(owner, [FAR, NEAR]), work(owner, [FAR])];
  const moved = groups.move(1, 0, [1]).then(() => groups.move(0, 1, [1]));
  const producer = await open();
  for (let i = 0; i < JOBS; i++) await producer.call('LPUSH', i % 2 ? NEAR : FAR, i);
  await Promise.all([...workers, moved]);
  expect(taken.sort((a, b) => a - b)).toEqual([...Array(JOBS).keys()]);
});
