/** Smoke test of bench:scripts. */
import { expect, it } from 'vitest';
import type { Verdict } from '../../bench/support/targets.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:scripts has a figure for every target', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench<{ targets: Verdict[] }>('scripts', ['--smoke', '--no-redis']);
  expect(json.failures).toEqual([]);
  expect(json.targets).toHaveLength(12);
  for (const { figure } of json.targets) expect(sampled(json, figure).ringshard, figure).toBeGreaterThan(0);
});
