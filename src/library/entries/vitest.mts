/** `ringshard/vitest`: the set-up module for Vitest. */
import * as vitest from 'vitest';
import testing from './testing.js';

/** Vitest 4.1 has moved its functions to `TestRunner`. A literal would make Vite look for it in every version. */
const OLD_MODULE = 'vitest/suite';
const runner = 'TestRunner' in vitest ? vitest.TestRunner : undefined;
const suites = runner
  ? { getCurrentSuite: runner.getCurrentSuite, getHooks: runner.getSuiteHooks }
  : import(/* @vite-ignore */ OLD_MODULE);

export const { server } = testing;
await testing.serveVitest(vitest.afterAll, suites as VitestSuites);
