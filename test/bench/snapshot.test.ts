/** Smoke test of bench:snapshot. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:snapshot measures saves of each server', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('snapshot', ['--smoke']);
  const names = [...['redis', 'valkey'].filter((name) => `${name}-server` in json.machine.peers), 'ringshard'];
  for (const phase of ['at rest', 'saving']) {
    for (const command of ['get', 'set']) {
      const longest = sampled(json, `stall/${phase}/${command}-longest`);
      const work = sampled(json, `stall/${phase}/${command}-work`);
      for (const name of names) {
        expect(longest[name], name).toBeGreaterThan(0);
        expect(longest[name], name).toBeGreaterThanOrEqual(work[name] as number);
      }
    }
  }
  for (const name of names) {
    expect(sampled(json, 'extra/extra')[name], name).toBeGreaterThanOrEqual(0);
    for (const id of ['time', 'start']) expect(sampled(json, id)[name], `${id}, ${name}`).toBeGreaterThan(0);
  }
  expect(stdout).toContain('A node joins');
});
