/** Smoke test of bench:tls. Needs a redis-benchmark built with TLS. */
import { expect, it } from 'vitest';
import { hasRedisCli } from '../support/tls.js';
import { LIMIT_MS, runBench } from './run-bench.js';

it.runIf(hasRedisCli)('bench:tls measures GET and SET', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('tls', ['--smoke']);
  const rates = json.figures.filter(({ unit }) => unit === 'per second');
  expect(rates).toHaveLength(4);
  for (const { id, samples } of rates) expect(samples.ringshard?.[0], id).toBeGreaterThan(0);
  expect(stdout).toContain('over TLS');
});
