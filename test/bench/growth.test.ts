/** Smoke test of bench:growth. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:growth times every SET', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('growth', ['--smoke']);
  expect(json.parameters).toMatchObject({ keys: 10_000 });
  const above0 = expect.toSatisfy((us: number) => us > 0);
  expect(sampled(json, 'slowest')).toEqual({ clock: above0, map: above0, engine: above0 });
  expect(stdout).toContain('longer than 1 ms');
});
