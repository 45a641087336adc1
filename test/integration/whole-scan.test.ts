/** A first SCAN whose COUNT is at least the number of keys, on each way that it can take. */
import { expect, it } from 'vitest';
import { pipeline, start, times } from '../support/admission.js';

type Page = [cursor: string, keys: string[]];

it.each([
  [false, 100],
  [true, 100],
  [false, 9000],
  [true, 9000],
])('returns all keys in a pipeline, a transaction and a script (log: %s, %i keys)', async (appendonly, count) => {
  const { s } = await start({ appendonly });
  const scan = `SCAN 0 COUNT ${count}`;
  const script = `return redis.call('scan', 0, 'count', ${count})`;
  const lines = [...times(count, 'SET k% v'), scan, 'MULTI', 'SET k0 w', scan, 'EXEC', script];
  const [alone, , , , exec, scripted] = (await pipeline(await s.open(), lines)).slice(count);
  for (const [cursor, keys] of [alone, (exec as unknown[])[1], scripted] as Page[])
    expect([cursor, keys.sort()]).toEqual(['0', times(count, 'k%').sort()]);
});
