/** Smoke test of bench:clients. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:clients measures both pipelines and the new connections', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('clients', ['--smoke']);
  expect(json.failures).toEqual([]);
  for (const id of ['gets/ms', 'gets/growth', 'pairs/cpuMs', 'connections/ms'])
    expect(sampled(json, id).ringshard, id).toBeGreaterThan(0);
});
