/** Smoke test of bench:search. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:search measures every part, and exact searches agree with its scan', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('search', ['--smoke']);
  for (const id of ['knn/hnsw/noise/time', 'load/flat/rate', 'wait/flat/time', 'newest/time', 'graph/200/recall'])
    expect(sampled(json, id).ringshard, id).toBeGreaterThan(0);
  expect(new Set(Object.values(sampled(json, 'knn/flat/clustered/recall')))).toEqual(new Set([100]));
});
