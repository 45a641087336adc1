import { expect, it } from 'vitest';
import type { SweepResult } from '../../../../../src/cli/load/sweep/result.js';
import { warningsOf } from '../../../../../src/cli/load/sweep/warnings.js';

it('judges the queueing model by the response times that it was fitted to', () => {
  const sweep = (response: number, mean: number) =>
    ({
      scaling: [],
      queueing: { base: 100, wait: 0, capacity: 1000, rSquared: 0 },
      steps: [500, 900].map((offered) => ({ offered, sustained: true, response, latency: { mean } })),
    }) as unknown as SweepResult;
  expect(warningsOf(sweep(100, 300))).toEqual([]);
  expect(warningsOf(sweep(300, 100))).toEqual([expect.stringContaining('queueing model')]);
});
