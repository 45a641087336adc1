import { expect, it } from 'vitest';
import { sized } from '../../support/seed.js';
import { SCRIPT_CANARIES } from './canaries.js';
import { playScripts } from './play.js';

const SEEDS = sized(12);
/** More than any canary needs. */
const CANARY_SEEDS = 24;

/** Where the search begins for the bugs that the first seed does not expose. It only saves time. */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'another-base': 4,
  'stamped-anew': 4,
  'run-again-too-soon': 4,
  'read-without-lease': 2,
  'tail-not-synced': 4,
  'tail-called-synced': 4,
  'tail-not-adopted': 4,
};

it(`applies each script once, to the state that it ran on, for ${SEEDS} seeds`, async () => {
  const sum = { done: 0, unknown: 0, restarts: 0, unsynced: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    for (const [name, count] of Object.entries(await playScripts(seed))) sum[name] += count;
  }
  expect(sum.done).toBeGreaterThan(SEEDS * 200);
  expect(sum.unknown).toBeGreaterThan(0);
  expect(sum.unsynced).toBeGreaterThan(SEEDS);
  expect(sum.restarts).toBeGreaterThan(SEEDS);
}, 300_000);

it('is deterministic for a given seed', async () => {
  expect(await playScripts(7)).toEqual(await playScripts(7));
}, 300_000);

it.each(Object.keys(SCRIPT_CANARIES))(
  'detects the injected bug %s',
  async (canary) => {
    const playAll = async () => {
      const first = FIRST_SEEDS[canary] ?? 1;
      for (let seed = first; seed < first + CANARY_SEEDS; seed++) await playScripts(seed, canary);
    };
    await expect(playAll()).rejects.toThrow(`--canary ${canary}`);
  },
  300_000,
);
