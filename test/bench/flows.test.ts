/** Smoke test of bench:flows. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:flows runs each way in each setup', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('flows', ['--smoke']);
  expect(json.failures).toEqual([]);
  const ids = ['plain/embedded: HGETALL: 7', 'log/upstash: SET: 170 B', 'three/library: a job of BullMQ: 2000 B'];
  for (const id of ids) expect(sampled(json, id).ringshard, id).toBeTypeOf('number');
});
