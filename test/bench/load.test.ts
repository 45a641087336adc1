/** Smoke test of bench:micro --only load. Checks that the output is complete and a stall is detected, not speed. */
import { describe, expect, it } from 'vitest';
import { OURS, THEIRS } from '../../bench/micro/load/speed.js';
import { calculatedMs, type StallOutcome } from '../../bench/micro/load/stall.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

describe('bench:micro --only load', () => {
  it.runIf(IS_THOROUGH)('measures speed and a stall', { timeout: LIMIT_MS }, async () => {
    const { stdout, json } = await runBench<{ stall?: StallOutcome }>('load', ['--smoke']);
    expect(json.failures).toEqual([]);
    const programs = 'redis-benchmark' in json.machine.peers ? [OURS, THEIRS] : [OURS];
    if (programs.length === 1) expect(stdout).toContain('redis-benchmark is not installed (see docs/');
    for (const id of ['speed/get-p16/per-second', 'speed/set-p16/per-second', 'speed/get-p16/server-cpu']) {
      const samples = sampled(json, id);
      expect(Object.keys(samples).sort(), id).toEqual([...programs].sort());
      for (const value of Object.values(samples)) expect(value, id).toBeGreaterThan(0);
    }
    checkStall(json.stall);
    expect(stdout).toContain('by calculation');
  });
});

/** A busy machine only adds latency, so the calculated values are lower bounds. */
function checkStall(stall: StallOutcome | undefined): void {
  if (stall === undefined) throw new Error('there is no stall');
  const { open, closed, rate, everyMs, stalls } = stall;
  // Loose bounds: percentiles of few requests are coarse, and the run may end during a stall.
  expect(open.p95 / 1000).toBeGreaterThan(calculatedMs(stall, 90) / 2);
  expect(open.max / 1000).toBeGreaterThan(stall.forMs / 2);
  // The last requests may still be waiting for a connection when the run ends.
  expect(open.count).toBeLessThanOrEqual((rate * everyMs * stalls) / 1000);
  expect(open.count).toBeGreaterThan((rate * everyMs * stalls) / 2000);
  expect(closed.count).toBeGreaterThan(0);
}

describe('open-loop latency of a stalling server', () => {
  it('is calculated', () => {
    const stall = { everyMs: 1000, forMs: 100 };
    expect([50, 90, 95, 99, 99.9, 100].map((percentile) => calculatedMs(stall, percentile))).toEqual([
      0,
      0,
      50,
      90,
      expect.closeTo(99),
      100,
    ]);
  });
});
