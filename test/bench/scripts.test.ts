/** Smoke test of bench:scripts. */

import { expect, it } from 'vitest';
import type { Verdict } from '../../bench/support/targets.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:scripts has a figure for every target', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench<{ targets: Verdict[] }>('scripts', ['--smoke', '--no-redis']);
  expect(json.failures).toEqual([]);
  expect(json.targets).toHaveLength(12);
  for (const { figure } of json.targets) expect(sampled(json, figure).ringshard, figure).toBeGreaterThan(0);
});

it.runIf(IS_THOROUGH)(
  'bench:scripts --log measures the rows that are asked for, against its own targets',
  {
    timeout: LIMIT_MS,
  },
  async () => {
    const args = ['--smoke', '--no-redis', '--log', '--rows', 'SET,EVALSHA,MULTI'];
    const { json } = await runBench<{ targets: Verdict[] }>('scripts', args);
    expect(json.failures).toEqual([]);
    const measured = new Set(json.figures.map(({ id }) => id));
    expect(json.targets.map(({ figure }) => figure).filter((id) => !measured.has(id))).toEqual(['BullMQ/per-second']);
  },
);
