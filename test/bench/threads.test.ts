/** Smoke test of bench:threads, and its model. */

import { expect, it } from 'vitest';
import { projectedRate, projectionChart } from '../../bench/threads/projection.js';
import { IS_THOROUGH } from '../support/seed.js';
import { hasRedisCli } from '../support/tls.js';
import { LIMIT_MS, runBench } from './run-bench.js';

const canRun = hasRedisCli && process.platform === 'linux';

it.runIf(IS_THOROUGH && canRun)('bench:threads measures each thread', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('threads', ['--smoke']);
  const times = json.figures.filter(({ id }) => id.endsWith('/main'));
  expect(times.map(({ id }) => id)).toEqual(['TCP/main', 'TLS/main', 'saturated/main']);
  for (const { id, samples } of times) expect(samples.with?.[0], id).toBeGreaterThan(0);
  expect(stdout).toContain('Projected rate by cores');
});

it('projects a rate that the I/O threads limit first, and then the main thread', () => {
  const costs = { title: 'a server', alone: 25, main: 5, io: 20 };
  expect([2, 4, 8, 16].map((cores) => projectedRate(costs, cores))).toEqual([40_000, 100_000, 200_000, 200_000]);
  expect(projectionChart([costs], ['a method'])).toMatch(/A projection[\s\S]*200 k[\s\S]*a server[\s\S]*a method/);
});
