/** Long removals: on a full server, and while the index is being purged. */
import { expect, it } from 'vitest';
import { elementsOf, request } from '../../../support/resp.js';
import { runShortSlices } from '../../../support/short-slices.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, expectNoLeak, names, stringsOf } from '../../../support/values.js';

/** The index of such a set exceeds the reserve. */
const LARGE = 100_000;

async function withSet(size: number): Promise<Stack> {
  const stack = new Stack({ dispatch: 'ring' });
  const words = names('m', size).flatMap((member, i) => [i, member]);
  for (let i = 0; i < words.length; i += 20_000) await stack.ask('ZADD', 'z', ...words.slice(i, i + 20_000));
  return stack;
}

async function fill(stack: Stack): Promise<void> {
  await stack.line('CONFIG SET maxmemory 12mb');
  while ((await stack.ask('RPUSH', 'filler', ...names('v'.repeat(400), 50))).startsWith(':'));
}

/** Stale entries count towards COUNT, so with them the scan is not complete. */
async function isPurged(stack: Stack): Promise<boolean> {
  const size = Number((await stack.line('ZCARD z')).slice(1));
  return (await stack.line(`ZSCAN z 0 COUNT ${size} MATCH none`)) === '*2\r\n$1\r\n0\r\n*0\r\n';
}

it('frees memory on a full server', async () => {
  const stack = await withSet(LARGE);
  await fill(stack);
  expect(await stack.line('ZREMRANGEBYSCORE z 5000 (10000')).toBe(':5000\r\n');
  await fill(stack);
  expect(await stack.ask('ZREM', 'z', 'm0', 'none', ...names('m', 2500))).toBe(':2500\r\n');
  expect(await askStrings(stack, 'ZPOPMIN', 'z', 2500)).toHaveLength(5000);
  await fill(stack);
  expect(await stack.line('ZREMRANGEBYRANK z 0 49999')).toBe(':50000\r\n');
  expect(await isPurged(stack)).toBe(true);
  expect(await stack.line('ZRANK z m60001')).toBe(':1\r\n');
  expect(await stack.line('ZADD z 1 m1')).toBe(':1\r\n');
  await expectNoLeak(stack);
});

it('leaves stale entries if a shared index cannot be copied, and no command sees them', async () => {
  const stack = await withSet(LARGE);
  await stack.line('COPY z copy');
  await fill(stack);
  expect(await stack.line('ZREMRANGEBYRANK z 20000 -1')).toBe(':80000\r\n');
  expect(await isPurged(stack)).toBe(false);
  expect(await stack.line('ZRANK copy m99999')).toBe(':99999\r\n');
  await stack.line('CONFIG SET maxmemory 64mb');
  expect(await stack.line('ZADD z 20000 m20000')).toBe(':1\r\n');
  const seen: string[] = [];
  for (let cursor = '0', calls = 0; cursor !== '0' || calls === 0; calls++) {
    const reply = await stack.ask('ZSCAN', 'z', cursor, 'COUNT', calls % 2 === 0 ? 50 : 5000);
    cursor = reply.split('\r\n')[2] as string;
    seen.push(...stringsOf(elementsOf(Buffer.from(reply))[1] as Buffer).filter((_, i) => i % 2 === 0));
  }
  expect(seen.sort()).toEqual(names('m', 20_001).sort());
  await stack.line('ZREMRANGEBYRANK z 0 199');
  expect(await isPurged(stack)).toBe(true);
  await expectNoLeak(stack);
});

it.each([
  ['SWAPDB 0 1', 6000],
  ['FLUSHALL', 0],
])('%s during the purge applies to the result', async (line, size) => {
  const stack = await withSet(10_000);
  const client = stack.connect();
  client.send(request('ZREMRANGEBYRANK', 'z', 0, 3999));
  await runShortSlices(stack, 6);
  expect(client.takeBytes().toString()).toBe('');
  stack.connect().send(request(...line.split(' ')));
  await runShortSlices(stack, 6);
  await stack.settle();
  expect(client.takeBytes().toString()).toBe(':4000\r\n');
  await stack.line(line);
  expect(await stack.line('ZCARD z')).toBe(`:${size}\r\n`);
  expect(await isPurged(stack)).toBe(true);
  await expectNoLeak(stack);
});
