/** The data directories of release 0f55244 must open whole: all types, scripts, clusters with guests and registers. */
import { expect, it } from 'vitest';
import { CHECK_MS, runCheck } from './run-check.js';

const CASES = 10;

it('0f55244', { timeout: CHECK_MS }, async () => {
  const { code, said } = await runCheck(new URL('./stored/0f55244/check.mjs', import.meta.url));
  expect({ code, whole: said.match(/: whole \(/g)?.length }, said).toEqual({ code: 0, whole: CASES });
});
