import { expect, it } from 'vitest';
import { sized } from '../../support/seed.js';
import { GroupsFailure, playGroups } from './play.js';
import { GROUP_CANARIES } from './world.js';

const SEEDS = sized(500);
/** More than any canary needs. */
const CANARY_SEEDS = 500;

it(`keeps one owner for each bin, and all its keys, for ${SEEDS} seeds`, async () => {
  const sum = { done: 0, failed: 0, retired: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const counts = await playGroups(seed);
    for (const name of ['done', 'failed', 'retired'] as const) sum[name] += counts[name];
  }
  expect(sum.done).toBeGreaterThan(2 * SEEDS);
  expect(sum.failed).toBeGreaterThan(SEEDS);
  expect(sum.retired).toBeGreaterThan(SEEDS / 4);
}, 300_000);

it('is deterministic for a given seed', async () => {
  expect(await playGroups(7)).toEqual(await playGroups(7));
});

it.each(GROUP_CANARIES)('detects the injected bug %s', async (canary) => {
  const playAll = async () => {
    for (let seed = 1; seed <= CANARY_SEEDS; seed++) await playGroups(seed, canary);
  };
  await expect(playAll()).rejects.toThrow(GroupsFailure);
});
