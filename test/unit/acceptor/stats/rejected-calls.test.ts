/** INFO commandstats: a rejected command never counts as a call. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';

/** Formats a command's counters as `calls=1 rejected=2 failed=3`. */
function countsOf({ stats }: Stack, name: string): string {
  const { calls = 0, rejected = 0, failed = 0 } = stats.metrics().get(name) ?? {};
  return `calls=${calls} rejected=${rejected} failed=${failed}`;
}

it('counts a failed command as a call, but not a rejected one', async () => {
  const stack = new Stack({ shards: 2 });
  expect(await stack.line('SET a text')).toBe('+OK\r\n');
  expect(await stack.line('INCR a')).toMatch(/^-ERR value/);
  expect(countsOf(stack, 'incr')).toBe('calls=1 rejected=0 failed=1');
  await stack.line('SET a');
  const anonymous = stack.connect(0);
  const limited = stack.connectAs('limited', 'on ~* +get');
  for (const client of [anonymous, limited]) client.send(request('SET', 'a', '1'));
  await stack.settle();
  expect(anonymous.takeBytes().toString()).toMatch(/^-NOAUTH /);
  expect(limited.takeBytes().toString()).toMatch(/^-NOPERM /);
  expect(countsOf(stack, 'set')).toBe('calls=1 rejected=3 failed=0');
  await stack.line('CONFIG GET');
  expect(countsOf(stack, 'config|get')).toBe('calls=0 rejected=1 failed=0');
});

it.each([
  ['LOADING', { isLoading: true }],
  ['MISCONF', { isUnsaved: true }],
  ['MISCONF', { isBroken: true }],
  ['OOM', { isFull: true }],
])('counts %s as rejected, also after a pause', async (code, state) => {
  const stack = new Stack({ shards: 2 });
  await stack.line('CLIENT PAUSE 100000 WRITE');
  const paused = stack.connect();
  paused.send(request('SET', 'a', '1'));
  stack.step();
  stack.gate.set(state);
  await stack.line('CLIENT UNPAUSE');
  expect(await stack.line('SET a 1')).toContain(`-${code} `);
  expect(paused.takeBytes().toString()).toContain(`-${code} `);
  expect(countsOf(stack, 'set')).toBe('calls=0 rejected=2 failed=0');
});

it.each([1, 2])('counts writes for which %i shard(s) had no memory', async (shards) => {
  const stack = new Stack({ shards, maxmemory: `${5 * shards}mb` });
  const value = Buffer.alloc(100_000);
  const replies = await stack.askAll(...Array.from({ length: 200 }, (_, i) => ['SET', `key${i}`, value] as const));
  const refused = replies.filter((reply) => reply.startsWith('-OOM ')).length;
  expect(refused).toBeGreaterThan(50);
  expect(countsOf(stack, 'set')).toBe(`calls=${200 - refused} rejected=${refused} failed=0`);
  const short = Buffer.alloc(5000);
  const setTen = (i: number) =>
    stack.ask('MSET', ...Array.from({ length: 10 }, (_, key) => [`${i}:${key}`, short]).flat());
  let done = 0;
  while ((await setTen(done)) === '+OK\r\n') done++;
  // With several shards, some keys may have been set, so it counts as a call.
  expect(countsOf(stack, 'mset')).toContain(
    shards === 1 ? `calls=${done} rejected=1 ` : `calls=${done + 1} rejected=0 `,
  );
});

it('tells a refusal for memory from one for a full disk', async () => {
  const stack = new Stack();
  stack.gate.set({ isDiskFull: true });
  expect(await stack.line('SET a 1')).toMatch(/^-OOM .* disk /);
  expect(stack.stats.hasRefusedForMemory).toBe(false);
  stack.gate.set({ isDiskFull: false, isFull: true });
  expect(await stack.line('SET a 1')).toMatch(/^-OOM /);
  expect(stack.stats.hasRefusedForMemory).toBe(true);
});
