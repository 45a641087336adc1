/** Smoke test of bench:requests. */

import { expect, it } from 'vitest';
import { CASES } from '../../bench/figures/rows.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it.runIf(IS_THOROUGH)('bench:requests measures every row of one node', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('requests', ['--smoke']);
  const ids = CASES.filter((name) => !name.startsWith('cluster/')).flatMap((name) => [
    `${name}/per-second`,
    `${name}/cpu`,
  ]);
  for (const id of [...ids, 'memory/plain/0x', 'memory/log/4x'])
    expect(sampled(json, id).ringshard, id).toBeGreaterThan(0);
  for (const name of ['GET-c1', 'GET-16k', 'SET-256k'])
    expect(sampled(json, `plain/${name}/per-second`).floor, name).toBeGreaterThan(0);
});

it('bench:requests measures only the rows asked for', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('requests', ['--smoke', '--rows', 'plain/SET-p1']);
  expect(json.figures.map(({ id }) => id)).toEqual(['plain/SET-p1/per-second', 'plain/SET-p1/cpu']);
});
