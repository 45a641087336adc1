/** Smoke test of bench:log. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench } from './run-bench.js';

it('bench:log measures the log and plain writes', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('log', ['--smoke']);
  expect(json.figures).toHaveLength(18);
  for (const { id, samples } of json.figures) {
    expect(Object.keys(samples).sort(), id).toEqual(['log', 'log-deep', 'plain']);
    for (const [value] of Object.values(samples)) expect(value, id).toBeGreaterThan(0);
  }
  expect(stdout).toContain('Batches of 100 x 4096 B');
});
