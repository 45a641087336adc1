/** Smoke test of bench:figures. test/unit/figures.test.ts checks the documents. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Measured } from '../../bench/figures/measured.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

const stored = (): string => readFileSync(new URL('../../bench/figures/measured.json', import.meta.url), 'utf8');

it('bench:figures measures the stored figures of one node, and a smoke run keeps those', {
  timeout: LIMIT_MS,
}, async () => {
  const before = stored();
  const { json } = await runBench('figures', ['--smoke']);
  const ids = (JSON.parse(before) as Measured).metrics.map(({ id }) => id).filter((id) => !id.startsWith('cluster/'));
  expect(json.figures.map(({ id }) => id)).toEqual(ids);
  for (const id of ids) expect(sampled(json, id).ringshard, id).toBeGreaterThan(0);
  for (const name of ['GET-c1', 'GET-16k', 'SET-256k'])
    expect(sampled(json, `plain/${name}/per-second`).floor, name).toBeGreaterThan(0);
  expect(stored()).toBe(before);
});
