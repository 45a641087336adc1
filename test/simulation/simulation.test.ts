import { describe, expect, it } from 'vitest';
import { SEED, sized } from '../support/seed.js';
import { CANARIES, type CanaryName } from './canaries.js';
import { SimulationFailure } from './failure.js';
import { optionsOf } from './options.js';
import { play } from './play.js';

const SEEDS = sized(200);
const OPERATIONS = 150;
/** More than any canary needs. */
const CANARY_SEEDS = 500;
const CANARY_OPERATIONS = 150;

/** Where the search begins for the bugs that few seeds expose. It only saves time. */
const FIRST_SEEDS: Partial<Record<CanaryName, number>> = {
  'count-old-terms': 85,
  'lease-outlasts-its-leader': 61,
  'lease-from-arrival': 440,
};

it(`is safe and linearizable for ${SEEDS} seeds`, () => {
  const sum = { installs: 0, pieces: 0, repeats: 0, undecided: 0, losses: 0, leasedReads: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { installs, pieces, repeats, undecided, losses, leasedReads } = play(optionsOf(seed, OPERATIONS));
    sum.installs += installs;
    sum.pieces += pieces;
    sum.repeats += repeats;
    sum.undecided += undecided;
    sum.losses += losses;
    sum.leasedReads += leasedReads;
  }
  // The runs must have exercised chunked snapshot transfers, including lost chunks.
  expect(sum.installs).toBeGreaterThan(SEEDS / 4);
  expect(sum.pieces).toBeGreaterThan(2 * sum.installs);
  expect(sum.repeats).toBeGreaterThan(0);
  expect(sum.undecided).toBe(0);
  expect(sum.leasedReads).toBeGreaterThan(SEEDS);
  // Nodes came back with empty disks.
  expect(sum.losses).toBeGreaterThan(SEEDS / 10);
}, 300_000);

it('is safe and linearizable in a long run', () => {
  play(optionsOf(SEED, 1000));
}, 300_000);

it('keeps the values of real engines equal', () => {
  const outcomes = [5, 6].map((seed) => play({ ...optionsOf(seed, OPERATIONS), engine: true }));
  for (const { engineStates, entries } of outcomes) expect(engineStates).toBeGreaterThan(entries / 2);
  expect(outcomes.some(({ installs }) => installs > 0)).toBe(true);
}, 300_000);

it('is deterministic for a given seed', () => {
  expect(play(optionsOf(7, OPERATIONS))).toEqual(play(optionsOf(7, OPERATIONS)));
});

describe('detects the injected bug', () => {
  it.each(Object.keys(CANARIES) as CanaryName[])(
    '%s',
    (canary) => {
      const playAll = () => {
        const { plan, voters, writeQuorum } = CANARIES[canary];
        const first = FIRST_SEEDS[canary] ?? 1;
        for (let seed = first; seed < first + CANARY_SEEDS; seed++) {
          play({ ...optionsOf(seed, CANARY_OPERATIONS), plan, voters, writeQuorum, canary });
        }
      };
      expect(playAll).toThrow(SimulationFailure);
    },
    300_000,
  );
});
