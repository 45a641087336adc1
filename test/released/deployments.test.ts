/** The data directories and backups of releases must open whole: all types, scripts, tags, clusters and registers. */

import { expect, it } from 'vitest';
import { CODE_CACHE } from '../support/code-cache/index.js';
import { IS_THOROUGH } from '../support/seed.js';
import { CHECK_MS, runCheck } from './run-check.js';

/** The gate opens the directories `names`, which have the formats that an earlier release began. A thorough run has all cases. */
const earlier = (names: string, cases: number) =>
  IS_THOROUGH ? { named: [], cases } : { named: names.split(' '), cases: names.split(' ').length };

it.each([
  { release: '0f55244', ...earlier('log snapshot rdb cluster', 10) },
  { release: '261ea48', ...earlier('log snapshot rdb backup', 10) },
  // That release could not restore this backup itself, so its check runs the case only by name.
  { release: '261ea48', named: ['backup-groups-tags'], cases: 1 },
  { release: '94c1aa7', ...earlier('log snapshot rdb backup', 15) },
  { release: 'ea0463a', ...earlier('cache raised backup', 4) },
  { release: '0173e17', ...earlier('hashes rdb all', 5) },
  { release: '3708e44', named: [], cases: 8 },
])('$release $named', { timeout: CHECK_MS }, async ({ release, named, cases }) => {
  const { code, said } = await runCheck(new URL(`./stored/${release}/check.mjs`, import.meta.url), named, CODE_CACHE);
  expect({ code, whole: said.match(/: whole\b/g)?.length }, said).toEqual({ code: 0, whole: cases });
});
