/** Smoke test of bench:embed. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:embed starts servers and calls them', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('embed', ['--smoke']);
  const quantities = [
    'importMs',
    'firstReadyMs',
    'nextReadyMs',
    'firstReplyMs',
    'closeMs',
    'resetMs',
    'restoreMs',
    'testFileMs',
    'serialUs',
    'batchedPerSecond',
  ];
  for (const id of quantities) expect(sampled(json, id).ringshard, id).toBeGreaterThan(0);
  const { redis, valkey } = sampled(json, 'serialUs');
  if (redis !== undefined) expect(stdout).toContain(`ringshard / ${valkey ? 'best peer' : 'Redis, ioredis'}`);
});
