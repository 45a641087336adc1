/** Pipelines of scripts, transactions and commands whose keys are in another group. */
import { hash } from 'node:crypto';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { binOf } from '../../../src/coordinator/partition/protocol/map.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless } from '../../support/diskless.js';
import { ask, Groups, statusOf, tagIn } from '../../support/groups.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { sleep, waitFor } from '../../support/wait.js';

const INCR = "return redis.call('INCR', KEYS[1])";
let groups: Groups;
let asked: ClusterNode;
let owner: ClusterNode;
let sha: string;

beforeAll(async () => {
  groups = await Groups.start(2, { options: { 'cluster-write-timeout': 60_000 } });
  [asked, owner] = [await groups.leader(0), await groups.leader(1)];
  sha = String(await ask(asked, 'SCRIPT', 'LOAD', INCR));
}, 120_000);
afterAll(() => groups.end());

/** Sends five rounds of three increments of a key that is at `from`. Returns the replies that they must get. */
function count(client: RawClient, key: string, from: number): unknown[] {
  const round = [
    ['EVALSHA', sha, 1, key],
    ['INCR', key],
    ['MULTI'],
    ['INCR', key],
    ['EXEC'],
    ['PUBLISH', key, 'm'],
    ['GET', key],
  ];
  const starts = Array.from({ length: 5 }, (_, i) => from + 3 * i);
  client.send(Buffer.concat(starts.flatMap(() => round.map((words) => request(...words)))));
  return starts.flatMap((n) => [n + 1, n + 2, 'OK', 'QUEUED', [n + 3], expect.any(Number), `${n + 3}`]);
}

it('sends them all before the first reply, and publishes only after the writes', async () => {
  const [client, listener] = [await asked.open(), await asked.open()];
  const [far, near] = [`${tagIn(1)}far`, `${tagIn(0)}near`];
  onTestFinished(() => owner.resume());
  await listener.call('SUBSCRIBE', far);
  // This opens the link, which a suspended owner would not accept.
  expect(await client.call('EVALSHA', sha, 1, far)).toBe(1);
  owner.stop();
  const expected = [...count(client, far, 1), 'OK'];
  client.send(request('SET', near, 'reached'));
  await waitFor(async () => (await ask(asked, 'GET', near)) === 'reached');
  expect(await listener.call('PING')).toEqual(['pong', '']);
  owner.resume();
  expect((await client.replies(expected.length)).map(plain)).toEqual(expected);
  expect(await listener.replies(5)).toHaveLength(5);
  for (const one of [client, listener]) one.close();
});

async function open(): Promise<RawClient> {
  const client = await asked.open();
  onTestFinished(() => client.close());
  return client;
}

/** Only then does the framer forward scripts. */
async function split(): Promise<void> {
  const set = (mode: string) =>
    Promise.all(groups.nodes.map((node) => ask(node, 'CONFIG', 'SET', 'cluster-cross-slot', mode)));
  await set('split');
  onTestFinished(async () => void (await set('refuse')));
}

it("sends all clients' scripts, and their transactions with scripts, over one connection", async () => {
  const key = `${tagIn(1)}shared`;
  const clients = await Promise.all(Array.from({ length: 20 }, open));
  const relays = async () => String(await ask(owner, 'CLIENT', 'LIST')).match(/ cmd=(evalsha|eval|exec) /g) ?? [];
  const run = async (client: RawClient) => {
    for (let i = 0; i < 20; i++) await client.call('EVALSHA', sha, 1, key);
    client.send(Buffer.concat([request('MULTI'), request('EVAL', INCR, 1, key), request('EXEC')]));
    await client.replies(3);
  };
  await Promise.all(clients.map(run));
  expect([await relays(), await ask(asked, 'GET', key)]).toEqual([[' cmd=exec '], '420']);
});

it("applies a user's rules to a forwarded script that another client has just run", async () => {
  await split();
  const [key, reset] = [`${tagIn(1)}rules`, "return redis.call('DEL', KEYS[1])"];
  const check = "return redis.acl_check_cmd('DEL', KEYS[1])";
  await ask(asked, 'ACL', 'SETUSER', 'counter', 'on', '>secret', `~${key}`, '+@scripting', '+incr');
  const [free, bound] = [await open(), await open()];
  await bound.call('AUTH', 'counter', 'secret');
  const run = async (script: string, name: string) => {
    for (let i = 0; i < 2; i++) await free.call('EVAL', script, 1, name);
    return bound.call('EVAL', script, 1, name);
  };
  expect(await run(INCR, key)).toBe(3);
  expect(await run(INCR, `${key}:other`)).toMatch(/^-NOPERM /);
  expect(await run(reset, key)).toMatch(/^-.*no permissions to run the 'del' command/);
  expect(await run(check, key)).toBeNull();
});

it("lets no command pass its client's script here along with a forwarded one", { timeout: 120_000 }, async () => {
  // In a store, the command would follow the script into the log.
  const cache = await Diskless.make(2, 1, { 'cluster-cross-slot': 'split', 'cluster-write-timeout': 60_000 });
  onTestFinished(() => cache.end());
  await (await cache.heal()).settle();
  const node = cache.nodes[0] as ClusterNode;
  const { group, groups: all } = await statusOf(node);
  const keyIn = (isOwn: boolean) => tagIn(all.find(({ id }) => (id === group) === isOwn)?.bins[0] as number);
  const [client, far, near] = [await node.open(), keyIn(false), keyIn(true)];
  onTestFinished(() => client.close());
  await client.call('SCRIPT', 'LOAD', INCR);
  const pipeline = [
    ['EVAL', `for i = 1, 3e7 do end ${INCR}`, 1, near],
    ['EVALSHA', sha, 1, far],
    ['GET', near],
  ];
  for (let round = 1; round <= 10; round++) {
    await client.call('EVALSHA', sha, 1, far);
    client.send(Buffer.concat(pipeline.map((words) => request(...words))));
    expect((await client.replies(3)).map(plain)).toEqual([round, 2 * round, `${round}`]);
  }
});

it('does not run a script twice whose link breaks', async () => {
  await split();
  const [client, key] = [await open(), `${tagIn(1)}once`];
  const slow = `for i = 1, tonumber(ARGV[1]) do end ${INCR}`;
  await client.call('EVAL', slow, 1, key, 1);
  const [, id] = /^id=(\d+) .* cmd=eval /m.exec(String(await ask(owner, 'CLIENT', 'LIST'))) ?? [];
  await client.call('EVAL', slow, 1, key, 1);
  const reply = client.call('EVAL', slow, 1, key, 2e8);
  await ask(owner, 'CLIENT', 'KILL', 'ID', `${id}`);
  expect(String(await reply)).toMatch(/^(-UNKNOWNOUTCOME |3$)/);
  expect(await ask(asked, 'GET', key)).toMatch(/^[23]$/);
});

it('runs a pipeline of known scripts at a node that lacks them, after their link has broken', async () => {
  const [client, key] = [await open(), `${tagIn(1)}forgotten`];
  const read = "return redis.call('EXISTS', KEYS[1])";
  await client.call('EVAL_RO', read, 1, key);
  const named = request('EVALSHA_RO', hash('sha1', read), 1, key);
  client.send(named);
  await client.replies(1);
  // The owner evicts the script, and closes the link while the pipeline waits there behind a paused write.
  const admin = await owner.open();
  onTestFinished(() => admin.close());
  const [, id] = /^id=(\d+) .* cmd=eval_ro /m.exec(String(await admin.call('CLIENT', 'LIST'))) ?? [];
  const others = Array.from({ length: 600 }, (_, i) => request('EVAL', `return ${i}`, 0));
  admin.send(Buffer.concat([...others, request('CLIENT', 'PAUSE', 60_000, 'WRITE')]));
  await admin.replies(others.length + 1);
  (await open()).send(request('DEL', key));
  await ask(asked, 'PING');
  client.send(Buffer.concat([named, named, named]));
  await ask(asked, 'PING');
  admin.send(Buffer.concat([request('CLIENT', 'KILL', 'ID', `${id}`), request('CLIENT', 'UNPAUSE')]));
  expect(await client.replies(3)).toEqual([0, 0, 0]);
});

it('opens another connection for the other clients while a script does not end', { timeout: 120_000 }, async () => {
  const key = `${tagIn(1)}endless`;
  await ask(owner, 'CONFIG', 'SET', 'busy-reply-threshold', '1');
  onTestFinished(async () => void (await ask(owner, 'CONFIG', 'SET', 'busy-reply-threshold', '5000')));
  const endless = (await open()).call('EVAL', "redis.call('GET', KEYS[1]) while true do end", 1, key);
  const replies: unknown[] = [];
  await waitFor(async () => {
    void (await open()).call('GET', key).then((reply) => replies.push(reply), String);
    await sleep(200);
    return replies.some((reply) => String(reply).startsWith('-BUSY '));
  }, 60_000);
  await ask(owner, 'SCRIPT', 'KILL');
  expect(await endless).toMatch(/killed/);
});

/** Sends the requests behind a script that the suspended owner cannot answer. Resolves to their replies. */
async function behindScript(requests: Word[][], meanwhile?: () => Promise<unknown>): Promise<unknown[]> {
  const client = await asked.open();
  onTestFinished(() => client.close());
  onTestFinished(() => owner.resume());
  const script = ['EVALSHA', sha, 1, `${tagIn(1)}ahead`];
  await client.call(...script);
  owner.stop();
  client.send(Buffer.concat([script, ...requests].map((words) => request(...words))));
  // These rounds through the log give the requests time to run too early.
  for (let i = 0; i < 5; i++) await ask(asked, 'INCR', `${tagIn(0)}rounds`);
  await meanwhile?.();
  owner.resume();
  return (await client.replies(1 + requests.length)).slice(1).map(plain);
}

it.each([
  ['alone', []],
  ['beside a script', [['EVAL', 'return 1', 0]]],
])("applies a transaction's SELECT %s to the requests after it", async (_, others) => {
  const [key, bin] = [`${tagIn(1)}selected`, binOf(1, 0)];
  const { group, groups: all } = await statusOf(asked);
  if (all.find(({ id }) => id === group)?.bins.includes(bin)) await groups.move(0, 1, [bin]);
  await ask(asked, 'SET', key, 'in database 0');
  const replies = await behindScript([
    ['MULTI'],
    ['SELECT', 1],
    ...others,
    ['EXEC'],
    ['GETSET', key, 'in 1'],
    ['DEL', key],
  ]);
  expect(replies.slice(-2)).toEqual([null, 1]);
  expect(await ask(asked, 'GET', key)).toBe('in database 0');
});

it("applies a transaction's HELLO to the requests after it", async () => {
  const key = `${tagIn(1)}scores`;
  await ask(asked, 'ZADD', key, 1.5, 'member');
  const replies = await behindScript([['MULTI'], ['HELLO', 3], ['EXEC'], ['ZSCORE', key, 'member']]);
  expect(replies.at(-1)).toBe(1.5);
});

it.each([
  ['alone', []],
  ['beside a write', [['SET', `${tagIn(0)}published`, 1]]],
])("publishes a transaction's message %s only after the earlier writes", async (_, others) => {
  const listener = await asked.open();
  onTestFinished(() => listener.close());
  await listener.call('SUBSCRIBE', 'after');
  await behindScript([['MULTI'], ...others, ['PUBLISH', 'after', 'm'], ['EXEC']], async () =>
    expect(await listener.call('PING')).toEqual(['pong', '']),
  );
  expect(plain(await listener.reply())).toEqual(['message', 'after', 'm']);
});

const QUEUE = `${tagIn(0)}queue`;
const PUSH = ['EVAL', "return redis.call('RPUSH', KEYS[1], 'job')", 1, QUEUE];

it.each([
  ['alone', [['RPUSH', QUEUE, 'job']]],
  ['in a transaction', [['MULTI'], ['RPUSH', QUEUE, 'job'], ['EXEC']]],
  ['in a script', [PUSH]],
  ['in the script of a transaction', [['MULTI'], PUSH, ['EXEC']]],
])('pushes %s only after the earlier writes', async (_, requests) => {
  await ask(asked, 'DEL', QUEUE);
  await behindScript(requests, async () => expect(await ask(asked, 'LLEN', QUEUE)).toBe(0));
  expect(await ask(asked, 'LLEN', QUEUE)).toBe(1);
});

it('sends a push at once if it follows the earlier writes to their group', async () => {
  const [far, near] = [`${tagIn(1)}queue`, `${tagIn(0)}after pushes`];
  const pushes = [['MULTI'], ['RPUSH', far, 'job'], ['EXEC'], [...PUSH.slice(0, -1), far], ['RPUSH', far, 'job']];
  const replies = await behindScript([...pushes, ['SET', near, 'reached']], () =>
    waitFor(async () => (await ask(asked, 'GET', near)) === 'reached'),
  );
  expect(replies.slice(2)).toEqual([[1], 2, 3, 'OK']);
});

it('sends a transaction with a PUBLISH at once if it follows the earlier requests to their group', async () => {
  const near = `${tagIn(0)}passed`;
  const requests = [['MULTI'], ['SET', `${tagIn(1)}published`, 1], ['PUBLISH', 'unheard', 'm'], ['EXEC']];
  const replies = await behindScript([...requests, ['SET', near, 'reached']], () =>
    waitFor(async () => (await ask(asked, 'GET', near)) === 'reached'),
  );
  expect(replies.slice(-2)).toEqual([['OK', 0], 'OK']);
});

it('keeps their order while the key moves to and fro', { timeout: 120_000 }, async () => {
  const client = await asked.open();
  const key = tagIn(3);
  let isMoving = true;
  const move = async () => {
    for (let i = 1; i <= 6; i++) await groups.move(i % 2, 1 - (i % 2), [3]);
    isMoving = false;
  };
  const send = async () => {
    for (let from = 0; isMoving; from += 15) {
      const expected = count(client, key, from);
      expect((await client.replies(expected.length)).map(plain)).toEqual(expected);
    }
  };
  await Promise.all([move(), send()]);
  client.close();
});

it('keeps an invalidation in its place while a key moves, at every node', { timeout: 240_000 }, async () => {
  const three = await Groups.start(3, { options: { 'cluster-write-timeout': 60_000, appendfsync: 'no' } });
  onTestFinished(() => three.end());
  let isMoving = true;
  const move = async () => {
    for (let i = 0; i < 16; i++) await three.move(i % 2, 1 - (i % 2), [0]);
    isMoving = false;
  };
  const send = async (node: ClusterNode, tag: string) => {
    const client = await node.open();
    const keys = [0, 1, 3].map((bin) => tagIn(bin) + tag);
    const store = keys.map((key) => ['CACHE.SET', key, 'v', 'TAGS', tag]);
    const round = [
      ...keys.map((key) => ['APPEND', key, 'x']),
      ['CACHE.INVALIDATE', tag],
      ['EXISTS', ...keys],
      ...store,
    ];
    for (const words of store) await client.call(...words);
    while (isMoving) {
      client.send(Buffer.concat(round.map((words) => request(...words))));
      expect((await client.replies(round.length)).map(plain)).toEqual([2, 2, 2, 'OK', 0, 'OK', 'OK', 'OK']);
    }
    client.close();
  };
  await Promise.all([move(), ...three.nodes.flatMap((node) => [1, 2, 3].map((n) => send(node, node.id + n)))]);
});
