/** A many-key command runs in steps, yet is atomic to other clients and does not block them. */
import { expect, it } from 'vitest';
import { FakeClock } from '../../support/fake-clock.js';
import { Random } from '../../support/random.js';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';

const KEYS = 12_000;
const keys = Array.from({ length: KEYS }, (_, i) => `key:${i}`);
const allSet = (value: string) => request('MSET', ...keys.flatMap((key) => [key, value]));
const valueIn = (reply: string) => reply.split('\r\n')[1];

/** Each round runs one step of a shard's job. */
const slowStack = (shards: number) => new Stack({ shards, clock: new FakeClock(undefined, 0.13) });

/** Runs rounds until the client has its reply. */
async function untilReply(stack: Stack, client: ReturnType<Stack['connect']>, meanwhile: () => void): Promise<string> {
  for (let round = 0; round < 10_000; round++) {
    const [reply] = client.takeReplies();
    if (reply !== undefined) return reply.toString('latin1');
    stack.step();
    meanwhile();
    await new Promise(setImmediate);
  }
  throw new Error('no reply');
}

it.each([1, 3])('a reader sees all or none of a running MSET, without waiting (%i shards)', async (shards) => {
  const stack = slowStack(shards);
  const writer = stack.connect();
  const reader = stack.connect();
  const random = new Random(5);
  const usedBefore = stack.shards.map(({ exports }) => exports.usedBytes());
  await stack.ask('MSET', ...keys.flatMap((key) => [key, 'old']));
  writer.send(allSet('new'));
  const seen: (string | undefined)[] = [];
  let rounds = 0;
  const reply = await untilReply(stack, writer, () => {
    rounds++;
    reader.send(request('GET', random.pick(keys)));
    stack.step();
    const replies = reader.takeReplies();
    expect(replies).toHaveLength(1);
    seen.push(valueIn(String(replies[0])));
  });
  expect(reply).toBe('+OK\r\n');
  expect(rounds).toBeGreaterThan(5);
  const first = seen.indexOf('new');
  expect(first).toBeGreaterThan(0);
  expect(new Set(seen.slice(0, first))).toEqual(new Set(['old']));
  expect(new Set(seen.slice(first))).toEqual(new Set(['new']));
  expect(await stack.ask('MGET', ...keys)).toBe(`*${KEYS}\r\n${'$3\r\nnew\r\n'.repeat(KEYS)}`);
  await stack.ask('DEL', ...keys);
  await stack.settle();
  const left = stack.shards.map(({ exports }, i) => exports.usedBytes() - (usedBefore[i] as number));
  expect(Math.max(...left)).toBeLessThan(64 * 1024);
});

it.each([1, 3])('MGET returns a consistent view despite concurrent writes (%i shards)', async (shards) => {
  const stack = slowStack(shards);
  const reader = stack.connect();
  const writer = stack.connect();
  const random = new Random(6);
  const long = 'x'.repeat(20_000);
  await stack.ask('MSET', ...keys.flatMap((key, i) => [key, i % 1000 === 7 ? long : 'old']));
  const order: string[] = [];
  // The last key is asked for twice.
  reader.send(request('MGET', ...keys, keys[KEYS - 1] as string));
  const reply = await untilReply(stack, reader, () => {
    const key = order.length % 10 === 3 ? (keys[KEYS - 1 - (order.length % KEYS)] as string) : random.pick(keys);
    if (order.includes(key)) return;
    order.push(key);
    writer.send(order.length % 3 === 0 ? request('DEL', key) : request('APPEND', key, '+'));
    stack.step();
    expect(writer.takeReplies()).toHaveLength(1);
  });
  const lines = reply.split('\r\n').filter((line) => !/^[*$]\d/.test(line));
  const values = lines.slice(0, KEYS);
  expect(lines[KEYS]).toBe(values[KEYS - 1]);
  const isChanged = (key: string) => {
    const value = values[keys.indexOf(key)] as string;
    return value === '$-1' || value.endsWith('+');
  };
  const changed = order.map(isChanged);
  const seen = changed.indexOf(false) < 0 ? changed.length : changed.indexOf(false);
  // The reply shows the earlier writes and none of the later ones.
  expect(changed.slice(seen)).not.toContain(true);
  expect(seen).toBeLessThan(order.length);
  expect(values.filter((value) => value === '$-1' || value.endsWith('+'))).toHaveLength(seen);
});

it.each([
  ['EXISTS', 'SET', KEYS + 2],
  ['DEL', 'SET', KEYS],
  ['TOUCH', 'DEL', KEYS + 2],
])('%s counts keys as they were when it began, during %s', async (command, other, count) => {
  const stack = slowStack(2);
  const client = stack.connect();
  const others = stack.connect();
  const random = new Random(7);
  await stack.ask('MSET', ...keys.flatMap((key) => [key, 'old']));
  client.send(request(command, 'none', ...keys, 'key:5', 'key:5'));
  // The other commands start once it has begun.
  const suspended = () => stack.shards.every(({ exports }) => exports.suspendedBatches() !== 0);
  let began = 0;
  const reply = await untilReply(stack, client, () => {
    if (!suspended() || began++ < 8) return;
    const key = random.pick(keys);
    others.send(other === 'SET' ? request('SET', key, 'new') : request('DEL', key));
    stack.step();
    expect(others.takeReplies()).toHaveLength(1);
  });
  expect(reply).toBe(`:${count}\r\n`);
});

it('waits only for a key that another job is working on', async () => {
  const stack = slowStack(1);
  const counter = stack.connect();
  const writer = stack.connect();
  await stack.ask('SET', 'key:17', Buffer.alloc(40_000_000, 0xff));
  counter.send(request('BITCOUNT', 'key:17'));
  stack.step();
  writer.send(Buffer.concat([allSet('new'), request('GET', 'key:17')]));
  await stack.settle();
  expect(counter.takeReplies().map(String)).toEqual([':320000000\r\n']);
  expect(writer.takeReplies().map(String)).toEqual(['+OK\r\n', '$3\r\nnew\r\n']);
});

it('the last value for a repeated key wins, even with a read in between', async () => {
  const stack = slowStack(1);
  const writer = stack.connect();
  const reader = stack.connect();
  writer.send(request('MSET', ...keys.flatMap((key) => [key, 'first']), ...keys.flatMap((key) => [key, 'last'])));
  const seen = new Set<string | undefined>();
  await untilReply(stack, writer, () => {
    reader.send(request('GET', keys[KEYS - 1] as string));
    stack.step();
    for (const reply of reader.takeReplies()) seen.add(valueIn(String(reply)) || undefined);
  });
  expect(seen).toEqual(new Set([undefined, 'last']));
  expect(await stack.ask('MGET', ...keys)).toBe(`*${KEYS}\r\n${'$4\r\nlast\r\n'.repeat(KEYS)}`);
});

it.each([1, 2])('with memory full, only setting keys fails (%i shards)', async (shards) => {
  const stack = new Stack({ shards, maxmemory: shards * 32 * 1024 ** 2 });
  const many = Array.from({ length: 60_000 * shards }, (_, i) => `key:${i}`);
  await stack.ask('MSET', ...keys.flatMap((key) => [key, 'old']));
  const full = /^-OOM/;
  for (const size of [100_000, 1000, 10]) {
    const value = 'x'.repeat(size);
    for (let i = 0, failed = 0; failed < 20; i++) {
      if (full.test(await stack.ask('SET', `${size}:${i}`, value))) failed++;
    }
  }
  expect(await stack.ask('EXISTS', ...many)).toBe(`:${KEYS}\r\n`);
  expect(await stack.ask('MGET', ...many)).toBe(
    `*${many.length}\r\n${'$3\r\nold\r\n'.repeat(KEYS)}${'$-1\r\n'.repeat(many.length - KEYS)}`,
  );
  expect(await stack.ask('MSET', ...many.slice(0, 50_000).flatMap((key) => [key, 'new']))).toMatch(full);
  expect(await stack.ask('DEL', ...many)).toBe(`:${KEYS}\r\n`);
  expect(await stack.ask('SET', 'a', 'b')).toBe('+OK\r\n');
});
