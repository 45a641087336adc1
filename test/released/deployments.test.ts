/** The data directories and backups of releases must open whole: all types, scripts, tags, clusters and registers. */

import { expect, it } from 'vitest';
import { CODE_CACHE } from '../support/code-cache/index.js';
import { IS_THOROUGH } from '../support/seed.js';
import { CHECK_MS, runCheck } from './run-check.js';

/** These cases open every directory once. A thorough run opens them again with other shards, or without a node. */
const onceEach = (names: string) =>
  IS_THOROUGH ? { named: [], cases: 10 } : { named: names.split(' '), cases: names.split(' ').length };

it.each([
  { release: '0f55244', ...onceEach('log snapshot rdb cluster unreplicated guests') },
  { release: '261ea48', ...onceEach('log snapshot rdb backup backup-groups groups cluster') },
  // That release could not restore this backup itself, so its check runs the case only by name.
  { release: '261ea48', named: ['backup-groups-tags'], cases: 1 },
  { release: '94c1aa7', named: [], cases: 15 },
  { release: 'ea0463a', named: [], cases: 4 },
  { release: '0173e17', named: [], cases: 5 },
])('$release $named', { timeout: CHECK_MS }, async ({ release, named, cases }) => {
  const { code, said } = await runCheck(new URL(`./stored/${release}/check.mjs`, import.meta.url), named, CODE_CACHE);
  expect({ code, whole: said.match(/: whole\b/g)?.length }, said).toEqual({ code: 0, whole: cases });
});
