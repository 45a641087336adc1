import { expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../src/engine/layout/connection.js';
import { checkQueues } from '../../support/queues.js';
import { Random } from '../../support/random.js';
import { type Arg, request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';

/** Commands that change an item or its value in place, or move them. */
const EDITS: Readonly<Record<string, (key: string, random: Random) => readonly Arg[]>> = {
  append: (key, random) => ['APPEND', key, text(random)],
  setrange: (key, random) => ['SETRANGE', key, random.below(60_000), text(random)],
  setbit: (key, random) => ['SETBIT', key, random.below(800_000), 1],
  bitfield: (key, random) => ['BITFIELD', key, 'SET', 'u32', random.below(400_000), 7],
  set: (key, random) => ['SET', key, text(random), 'KEEPTTL'],
  'set with a time': (key, random) => ['SET', key, text(random), 'EX', 100],
  number: (key) => ['SET', key, 9],
  incr: (key) => ['INCRBY', key, 9_999_999],
  incrbyfloat: (key) => ['INCRBYFLOAT', key, '0.123456789'],
  expire: (key) => ['EXPIRE', key, 1000],
  persist: (key) => ['PERSIST', key],
  getex: (key) => ['GETEX', key, 'EX', 100],
  copy: (key, random) => ['COPY', key, keyOf(random), 'REPLACE'],
  rename: (key, random) => ['RENAME', key, keyOf(random)],
  get: (key) => ['GET', key],
  del: (key) => ['DEL', key],
};

const LINES: readonly ((key: string, random: Random) => string)[] = [
  (key) => `set ${key} 1 0 1\r\n9`,
  (key) => `set ${key} 1 1000 30\r\n${'m'.repeat(30)}`,
  (key) => `append ${key} 0 0 300\r\n${'m'.repeat(300)}`,
  (key) => `prepend ${key} 0 0 3000\r\n${'m'.repeat(3000)}`,
  (key) => `incr ${key} 99999`,
  (key) => `touch ${key} 1000`,
  (key) => `touch ${key} 0`,
  (key) => `gets ${key}`,
];

function keyOf(random: Random): string {
  return `k${random.below(40)}`;
}

function text(random: Random): string {
  return 'x'.repeat(random.below(random.pick([20, 3000, 60_000])));
}

it.each(['allkeys-lru', 'volatile-lru'] as const)(
  '%s tracks item sizes through every kind of change',
  async (policy) => {
    const stack = new Stack({ maxmemoryPolicy: policy, maxmemory: '1gb' });
    const memcached = stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED);
    const random = new Random(11);
    for (let round = 0; round < 12; round++) {
      for (const [name, edit] of Object.entries(EDITS)) {
        await stack.askAll(...Array.from({ length: 10 }, () => edit(keyOf(random), random)));
        expect(() => checkQueues(stack), name).not.toThrow();
      }
      for (const line of LINES) {
        const key = keyOf(random);
        memcached.send(Buffer.from(`${line(key, random)}\r\n`));
        await stack.settle();
        expect(() => checkQueues(stack), line(key, random)).not.toThrow();
      }
    }
  },
);

it('counts what APPEND adds to a long value', async () => {
  const stack = new Stack({ maxmemoryPolicy: 'allkeys-lru', maxmemory: '1gb' });
  await stack.askAll(['SET', 'a', 'x'.repeat(20_000)], ['SET', 'b', 'x'.repeat(300_000)]);
  for (let i = 0; i < 8; i++) await stack.ask('APPEND', 'a', 'x'.repeat(100_000));
  checkQueues(stack);
  await stack.ask('DEL', 'a');
  checkQueues(stack);
});

it('queues all items correctly after a policy change', async () => {
  const stack = new Stack({ maxmemory: '1gb' });
  const requests = Array.from({ length: 3000 }, (_, i) => ['SET', `k${i}`, 'x', ...(i % 2 === 0 ? ['EX', 100] : [])]);
  await stack.askAll(...requests);
  const change = (policy: string) => request('CONFIG', 'SET', 'maxmemory-policy', policy);
  const client = stack.connect();
  for (const policies of [
    ['allkeys-lru'],
    ['volatile-lru'],
    ['allkeys-lru', 'volatile-lru', 'noeviction', 'allkeys-lru'],
  ]) {
    client.send(Buffer.concat(policies.map(change)));
    await stack.settle();
    // Housekeeping adopts the items.
    stack.clock.advance(1000);
    await stack.settle();
    checkQueues(stack);
  }
});
