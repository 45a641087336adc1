import { expect, it } from 'vitest';
import { SEED, sized } from '../../support/seed.js';
import { DISKLESS_CANARIES, DisklessFailure, playDiskless } from './play.js';

const RUNS = sized(90);
/** More than any canary needs. */
const CANARY_SEEDS = 300;
const TIMEOUT_MS = 600_000;

it(`serves no old value, and heals, in ${RUNS} runs`, { timeout: TIMEOUT_MS }, async () => {
  const sum = { hits: 0, restarts: 0, forgotten: 0, steps: 0 };
  for (let run = 0; run < RUNS; run++) {
    const counts = await playDiskless(SEED * RUNS + run);
    for (const name of ['hits', 'restarts', 'forgotten', 'steps'] as const) sum[name] += counts[name];
  }
  expect(sum.hits).toBeGreaterThan(100 * RUNS);
  expect(sum.restarts).toBeGreaterThan(3 * RUNS);
  expect(sum.steps).toBeGreaterThan(RUNS);
  expect(sum.forgotten).toBeGreaterThan(RUNS);
});

it.each([
  ['a late report that the other is blank', [69, 178, 256]],
  ['an invited node that has yet to enter', [408]],
  ['a log that it has yet to regain', [8, 1199, 1656]],
])('lets neither of two nodes take over with %s', async (_, seeds) => {
  for (const seed of seeds) expect((await playDiskless(seed, undefined, 2)).hits).toBeGreaterThan(0);
});

it.each([6, 7])('is deterministic for seed %i', async (seed) => {
  expect(await playDiskless(seed)).toEqual(await playDiskless(seed));
});

it.each(Object.entries(DISKLESS_CANARIES))(
  'detects the injected bug %s',
  { timeout: TIMEOUT_MS },
  async (name, { firstSeed = 1, symptom }) => {
    const playAll = async () => {
      for (let seed = firstSeed; seed < firstSeed + CANARY_SEEDS; seed++) await playDiskless(seed, name);
    };
    await expect(playAll()).rejects.toThrow(symptom ?? DisklessFailure);
  },
);
