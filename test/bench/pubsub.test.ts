/** Smoke test of bench:pubsub. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench } from './run-bench.js';

it('bench:pubsub delivers every message to every subscriber', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('pubsub', ['--smoke', '--relay']);
  // A lost message would be listed as a failure.
  expect(json.failures).toEqual([]);
  const rates = json.figures.filter(({ unit }) => unit === 'per second');
  expect(rates).toHaveLength(5);
  for (const { id, samples } of rates) {
    for (const name of ['ringshard', 'relay']) expect(samples[name]?.[0], `${id}, ${name}`).toBeGreaterThan(0);
  }
  expect(stdout).toContain('to 100 subscribers from 50 publishers');
});
