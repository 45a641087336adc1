import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';

it('replays each approximate trim by the rule of its feature level', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const lengths: unknown[] = [];
  for (const [maxFeatureLevel, key] of [
    [9, 'old'],
    [10, 'new'],
    [10, undefined],
  ] as const) {
    await using server = await createServer({ dir, appendonly: true, shards: 1, maxFeatureLevel });
    const client = server.client();
    await expect.poll(() => client.call('INFO', 'server')).toContain(`\nfeature_level:${maxFeatureLevel}\r`);
    if (key !== undefined) {
      // At level 9, a node has 39 of these.
      const add = () => client.call('XADD', key, 'MAXLEN', '~', 20, '*', 'f', 'v'.repeat(100));
      await Promise.all(Array.from({ length: 90 }, add));
    }
    lengths.push([await client.call('XLEN', 'old'), await client.call('XLEN', 'new')]);
  }
  expect(lengths).toEqual([
    [51, 0],
    [51, 20],
    [51, 20],
  ]);
});
