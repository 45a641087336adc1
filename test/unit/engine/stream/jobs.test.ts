/** Large streams: their size, and long commands amid other clients and without memory. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { runShortSlices } from '../../../support/short-slices.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const SIZE = 10_000;
const VALUE = 'v'.repeat(16);

async function withStream(shards = 1): Promise<Stack> {
  const stack = new Stack({ shards, dispatch: 'ring' });
  await stack.askAll(...names('', SIZE).map(() => ['XADD', 's', '*', 'first', VALUE, 'second', VALUE]));
  await stack.line('XGROUP CREATE s g 0');
  return stack;
}

/** Returns the client of a command that has begun and not ended. */
async function begin(stack: Stack, line: string) {
  const client = stack.connect();
  client.send(request(...line.split(' ')));
  await runShortSlices(stack, 3);
  expect(stack.isBusy).toBe(true);
  return client;
}

async function pendingIn(stack: Stack, key: string, group = 'g'): Promise<number> {
  return Number(/:(\d+)/.exec(await stack.ask('XPENDING', key, group))?.[1]);
}

it('needs few bytes for an entry and for a pending entry', async () => {
  const stack = await withStream();
  const bytesEach = async () => Number((await stack.line('MEMORY USAGE s')).slice(1)) / SIZE;
  const entry = await bytesEach();
  await stack.askAll(...names('', 1000).map((_, i) => `XREADGROUP GROUP g c${i % 7} COUNT 10 STREAMS s >`.split(' ')));
  expect(entry).toBeLessThan(42);
  expect((await bytesEach()) - entry).toBeLessThan(20);
});

it('a long read delays no writer, and shows the stream as it was', async () => {
  const stack = await withStream();
  for (const line of ['XRANGE c - +', 'XREAD STREAMS c 0', 'XINFO STREAM c FULL COUNT 0']) {
    await stack.line('COPY s c REPLACE');
    const expected = await stack.line(line);
    const reader = await begin(stack, line);
    const writer = await begin(stack, 'XTRIM c MAXLEN 1');
    expect(writer.takeBytes().toString()).toBe(`:${SIZE - 1}\r\n`);
    await stack.settle();
    expect(reader.takeBytes().toString() === expected, line).toBe(true);
  }
});

it.each([1, 4])(
  'a long delivery is seen whole, and an abandoned read leaks nothing, with %i shards',
  async (shards) => {
    const stack = await withStream(shards);
    const keys = stack.keyOfEach();
    for (const key of keys) await stack.ask('COPY', 's', key);
    const from = (id: string) => `STREAMS ${keys.join(' ')} ${keys.map(() => id).join(' ')}`;
    stack.disconnect(await begin(stack, `XREAD ${from('0')}`));
    await begin(stack, `XREADGROUP GROUP g c ${from('>')}`);
    for (const key of keys.toReversed()) expect(await pendingIn(stack, key)).toBe(SIZE);
    await begin(stack, 'XREADGROUP GROUP g c STREAMS s >');
    await stack.line('FLUSHALL');
    expect(await stack.line('DBSIZE')).toBe(':0\r\n');
    await expectNoLeak(stack);
  },
);

it('with full memory, delivers all or nothing, and can be drained', async () => {
  const stack = await withStream();
  const groups = names('g', 300);
  await stack.askAll(...groups.map((group) => ['XGROUP', 'CREATE', 's', group, 0]));
  await stack.line('CONFIG SET maxmemory 16mb');
  let reply = '';
  while (!reply.startsWith('-OOM')) reply = await stack.ask('XADD', 'filler', '*', 'f', 'v'.repeat(15_000));
  let served = 0;
  for (const group of groups) {
    reply = await stack.line(`XREADGROUP GROUP ${group} c CLAIM 1 STREAMS s >`);
    if (reply.startsWith('-OOM')) break;
    served++;
  }
  expect([await pendingIn(stack, 's', 'g0'), await pendingIn(stack, 's', groups[served])]).toEqual([SIZE, 0]);
  expect(reply.slice(0, 4)).toBe('-OOM');
  checkValues(stack);
  expect(await stack.line('XGROUP DELCONSUMER s g0 c')).toBe(`:${SIZE}\r\n`);
  await stack.line('XTRIM filler MAXLEN 1');
  expect(await stack.line('XADD new 1 f v')).toBe('$3\r\n1-0\r\n');
  await expectNoLeak(stack);
});

it('does not report OOM for the entry that has filled the memory', async () => {
  const stack = new Stack({ maxmemory: '8mb' });
  // It is added in one step, and uses up that step's budget.
  const strings = names('v'.repeat(300), 120);
  let added = 0;
  while (!(await stack.ask('XADD', 's', '*', ...strings)).startsWith('-OOM')) added++;
  expect(await stack.line('XLEN s')).toBe(`:${added}\r\n`);
});
