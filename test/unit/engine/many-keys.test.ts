/** Commands with enough keys to run as concurrent jobs. */
import { expect, it } from 'vitest';
import { Random } from '../../support/random.js';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';

const KEYS = 5000;

it.each([1, 3])('many-key commands on the same keys are each atomic, with %i shards', async (shards) => {
  const stack = new Stack({ shards });
  const usedBytes = () => stack.shards.reduce((sum, { exports }) => sum + exports.usedBytes(), 0);
  const before = usedBytes();
  const random = new Random(11);
  const clients = Array.from({ length: 6 }, () => stack.connect());
  const keys = Array.from({ length: KEYS }, (_, i) => `key:${i}`);
  const seen: string[] = [];
  const takeReplies = () => {
    for (const client of clients) seen.push(...client.takeReplies().map(String));
  };
  for (let round = 0; round < 40; round++) {
    const client = random.pick(clients);
    const value = String.fromCharCode(97 + (round % 26));
    // Start at different keys, so that the commands overlap midway.
    const from = random.below(KEYS);
    const some = [...keys.slice(from), ...keys.slice(0, from)];
    client.send(
      random.chance(0.5) ? request('MSET', ...some.flatMap((key) => [key, value])) : request('MGET', ...some),
    );
    client.send(request('GET', random.pick(keys)));
    for (let steps = random.below(20); steps > 0; steps--) stack.step();
    takeReplies();
  }
  await stack.settle();
  takeReplies();
  expect(seen).toHaveLength(80);
  const arrays = seen.filter((reply) => reply.startsWith('*'));
  expect(arrays.length).toBeGreaterThan(10);
  for (const reply of arrays) {
    const values = new Set(reply.split('\r\n').filter((line) => /^[a-z]$|^\$-1$/.test(line)));
    expect(values.size).toBe(1);
  }
  expect(await stack.ask('DEL', ...keys)).toBe(`:${KEYS}\r\n`);
  await stack.ask('FLUSHALL');
  await stack.settle();
  stack.clock.advance(200);
  await stack.settle();
  // Only index tables sized for more keys remain.
  expect(usedBytes() - before).toBeLessThan(shards * 64 * 1024);
});

// The framer splits the shorter request. The acceptor divides the longer one, whose parts would not fit into a turn.
it.each([KEYS, 8 * KEYS])('an MGET of %i keys over several shards is in the order of its keys', async (count) => {
  const stack = new Stack({ shards: 3 });
  const keys = Array.from({ length: count }, (_, i) => `key:${i}`);
  const valueAt = (i: number) => (i % 7 === 0 ? undefined : `${i}`.repeat(i % 500 === 1 ? 30_000 : (i % 5) * 20));
  const stored = keys.flatMap((key, i) => (valueAt(i) === undefined ? [] : [['SET', key, valueAt(i) as string]]));
  await stack.askAll(...stored);
  const expected = keys.map((_, i) => {
    const value = valueAt(i);
    return value === undefined ? '$-1\r\n' : `$${value.length}\r\n${value}\r\n`;
  });
  const reply = await stack.ask('MGET', ...keys);
  expect(reply === `*${count}\r\n${expected.join('')}`).toBe(true);
});

it.each([KEYS, 8 * KEYS])('MSET, EXISTS and DEL of %i keys over several shards answer once', async (count) => {
  const stack = new Stack({ shards: 3 });
  const keys = Array.from({ length: count }, (_, i) => `key:${i}`);
  const replies = await stack.askAll(
    ['MSET', ...keys.flatMap((key, i) => [key, `${i}`])],
    ['GET', `key:${count - 1}`],
    ['EXISTS', ...keys, 'none'],
    ['DEL', ...keys.slice(1)],
    ['DBSIZE'],
  );
  const last = `${count - 1}`;
  expect(replies).toEqual([
    '+OK\r\n',
    `$${last.length}\r\n${last}\r\n`,
    `:${count}\r\n`,
    `:${count - 1}\r\n`,
    ':1\r\n',
  ]);
});
