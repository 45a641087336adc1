/** Runs Lua with all libraries. As on a server, the runs share one read-only realm. */
import { expect } from 'vitest';
import {
  baseLibrary,
  beginRun,
  call,
  compile,
  endRun,
  freeze,
  type LuaResults,
  type Supervisor,
  tableOf,
} from '../../../../src/coordinator/lua/index.js';
import { openLibraries } from '../../../../src/coordinator/lua/lib/index.js';
import { programOf } from './program.js';

const libraries = openLibraries();
export const REALM = { globals: baseLibrary(), stringMetatable: tableOf({ __index: libraries.string }) };
for (const [name, library] of Object.entries(libraries)) REALM.globals.set(name, library);
freeze(REALM.globals);

export function run(source: string, supervisor?: Supervisor): LuaResults {
  const chunk = compile(source, '@user_script');
  beginRun(REALM, supervisor);
  try {
    return call(chunk.load());
  } finally {
    endRun();
  }
}

/** Fails with the source of the first case whose outcome differs. */
export function expectOutcomes(cases: readonly string[], expected: readonly string[]): void {
  const actual = (run(programOf(cases)) as string).split('\n');
  expect(actual).toHaveLength(expected.length);
  for (const [i, source] of cases.entries()) if (actual[i] !== expected[i]) expect(actual[i], source).toBe(expected[i]);
}
