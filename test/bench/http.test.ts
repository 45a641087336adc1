/** Smoke test of bench:http. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench } from './run-bench.js';

it('bench:http measures both servers', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('http', ['--smoke']);
  const throughputs = json.figures.filter(({ id }) => id.endsWith('/per-second'));
  expect(throughputs).toHaveLength(2);
  for (const { samples } of throughputs)
    for (const name of ['bare', 'ringshard']) expect(samples[name]?.[0], name).toBeGreaterThan(0);
  expect(stdout).toContain('ringshard / bare node:http');
});
