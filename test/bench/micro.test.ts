/** Smoke test of bench:micro. */
import { expect, it } from 'vitest';
import { GROUPS } from '../../bench/micro/options.js';
import type { Result } from '../../bench/micro/suite.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

interface JsonReport {
  readonly steps: readonly { readonly samples: object }[];
  readonly suites: readonly { readonly group: string; readonly name: string; readonly results: readonly Result[] }[];
}

it('bench:micro measures every group with its alternatives', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench<JsonReport>('micro', ['--smoke', '--only', `${GROUPS},log,ladder,growth`]);
  expect(new Set(json.suites.map(({ group }) => group))).toEqual(
    new Set(['rings', 'framing', 'keyspace', 'allocator', 'hashing', 'histogram']),
  );
  for (const { name, results } of json.suites) {
    expect(stdout).toContain(name);
    expect(results.length, name).toBeGreaterThan(1);
    for (const result of results) {
      expect(result.ns, `${name}: ${result.name}`).toBeGreaterThan(0);
      expect(result.plusMinus, `${name}: ${result.name}`).toBeGreaterThanOrEqual(0);
    }
  }
  for (const rival of [
    'ringbuf.js',
    'MessagePort',
    'redis-parser',
    'Map, ',
    'allocUnsafe',
    'hdr-histogram-js',
    'perf_hooks',
  ])
    expect(stdout).toContain(rival);
  const above0 = expect.toSatisfy((value: number) => value > 0);
  expect(sampled(json, 'slowest')).toEqual({ clock: above0, map: above0, engine: above0 });
  expect(sampled(json, '100x4096/per-second')).toEqual({ plain: above0, log: above0, 'log-deep': above0 });
  const rungs = { engine: [above0], ring: [above0], 'sockets, ring': [above0], 'sockets, auto': [above0] };
  expect(json.steps.map(({ samples }) => samples)).toEqual([rungs, rungs]);
});
