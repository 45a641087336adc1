/** What can be found out about the test runner, if there is one. */
import process from 'node:process';

/** Traces of Jest, Vitest, Mocha and node:test. Unlike environment variables, child processes do not inherit them. */
const { moduleLoadList = [] } = process as { readonly moduleLoadList?: readonly string[] };
const MATCHERS = Symbol.for('$$jest-matchers-object');
const BUN_TEST_FILE = /[._](test|spec)\.\w+$/;

export function isTest(): boolean {
  // `bun test` leaves no other trace.
  if (
    process.versions.bun !== undefined &&
    process.env.NODE_ENV === 'test' &&
    BUN_TEST_FILE.test(process.argv[1] ?? '')
  )
    return true;
  const { describe, it } = globalThis as { readonly describe?: unknown; readonly it?: unknown };
  if (typeof describe === 'function' && typeof it === 'function') return true;
  return MATCHERS in globalThis || moduleLoadList.includes('NativeModule test');
}

/** Jest passes it to each module. It has the method from 29.5 on. */
declare const jest: { isEnvironmentTornDown?(): boolean } | undefined;

/** Defined in Jest, where a file's globals must not be touched afterwards. */
export const hasTestFileEnded: (() => boolean) | undefined =
  typeof jest === 'undefined' ? undefined : jest.isEnvironmentTornDown;
