/** A shard moves to a new memory (lifecycle/spare-memory.ts) while scripts run. */
import { expect, it, onTestFinished } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import { LONG, UnitServer } from '../../support/unit-server.js';

it.each([false, true])('no script loses a write (log: %s)', async (appendonly) => {
  const s = await UnitServer.start({ shards: 2, appendonly, maxmemory: 1024 * MIB });
  onTestFinished(() => s.close());
  const [a, b] = s.keys as [string, string];
  await expect.poll(() => s.call('EXISTS', a), { timeout: 30_000 }).toBe(0);
  const memories = () => s.server.parts.ports.map(({ engine }) => engine.memory);
  const makeSpare = async (key: string): Promise<void> => {
    await s.call('SETRANGE', `{${key}}spare`, 100 * MIB, 'x');
    await s.call('DEL', `{${key}}spare`);
  };
  const purgeUntilMoved = async (shard: number, old: unknown): Promise<void> => {
    const client = await s.open();
    while (memories()[shard] === old) await client.call('MEMORY', 'PURGE');
  };

  // The script has one shard, and asks for the other after that has moved.
  if (!appendonly) {
    const [, old] = memories();
    await makeSpare(b);
    const stalled = await s.stall(`redis.call('incr', '${a}')`, `return redis.call('incr', '${b}')`);
    // MEMORY PURGE would wait for the script. An empty shard moves by itself, after some seconds.
    await expect.poll(() => memories()[1] === old, { timeout: 60_000 }).toBe(false);
    expect([await stalled.finish(), await s.call('MGET', a, b), await s.call('DEL', a, b)]).toEqual([1, ['1', '1'], 2]);
  }

  let isOver = false;
  let runs = 0;
  const writers = ['', LONG].map(async (start) => {
    const client = await s.open();
    for (; !isOver; runs++) {
      expect(
        await client.call('EVAL', `${start} return redis.call('incr', '${a}') - redis.call('incr', '${b}')`, 0),
      ).toBe(0);
    }
  });
  for (const [shard, key] of [a, b].entries()) {
    const old = memories()[shard];
    await makeSpare(key);
    await purgeUntilMoved(shard, old);
  }
  isOver = true;
  await Promise.all(writers);
  expect(await s.call('MGET', a, b)).toEqual([String(runs), String(runs)]);
});
