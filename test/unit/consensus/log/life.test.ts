/** Randomised runs of a log: completed appends survive every crash, and overwritten entries never return. */
import { expect, it } from 'vitest';
import { live } from './log-life.js';

const SEEDS = 25;
/** The machine may be busy with other tests. */
const LIMIT_MS = 60_000;
const STEPS = 300;

function lives(change: Parameters<typeof live>[2]): { crashes: number; resumed: number; segments: number } {
  const sum = { crashes: 0, resumed: 0, segments: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    try {
      const { crashes, resumed, segments } = live(seed, STEPS, change);
      sum.crashes += crashes;
      sum.resumed += resumed;
      sum.segments = Math.max(sum.segments, segments);
    } catch (error) {
      throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
    }
  }
  return sum;
}

it('keeps completed appends across crashes at any moment', { timeout: LIMIT_MS }, () => {
  const { crashes, segments } = lives({});
  expect(crashes).toBeGreaterThan(SEEDS);
  expect(segments).toBeGreaterThan(3);
});

it('keeps completed appends across failing writes and syncs', { timeout: LIMIT_MS }, () => {
  expect(lives({ faults: true }).resumed).toBeGreaterThan(0);
});

it('canary: detects a log that completes appends before the sync', () => {
  expect(() => lives({ settings: { sync: 'later' } })).toThrow(/seed \d+: the log has/);
});
