/** Smoke test of bench:network. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:network measures each load over links with delay', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('network', ['--smoke', '--round-trips', '20', '--places', 'follower']);
  expect(json.failures).toEqual([]);
  // Each of three clients needs at least one round trip for a write.
  expect(sampled(json, 'SET-20ms/per-second').follower).toBeLessThan((3 * 1000) / 20);
  for (const load of ['mixed', 'limiter', 'BullMQ'])
    expect(sampled(json, `${load}-20ms/share`).follower, load).toBeGreaterThan(0);
});
