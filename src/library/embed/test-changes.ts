/**
 * What tests have done to this thread's embedded servers. A local cache reads it before each hit, because a server's
 * message would come too late for the test's next line, and none is sent when a value becomes stale.
 */

interface TestChanges {
  /** The time that the servers' clocks were advanced by, in all. */
  skippedMs: number;
  /** The number of resets and restores. */
  restores: number;
  /** Each brings a clock up to date that follows fake timers. */
  readonly followers: Set<() => void>;
}

/** Global, since a test runner may load this module twice. */
const SHARED: unique symbol = Symbol.for('ringshard.testChanges');
const globals = globalThis as { [SHARED]?: TestChanges };
// Jest deletes the members of global objects after a test file, unless they are sealed.
globals[SHARED] ??= Object.seal({ skippedMs: 0, restores: 0, followers: new Set<() => void>() });

export const testChanges: TestChanges = globals[SHARED];

export function skippedMs(): number {
  if (testChanges.followers.size !== 0) for (const catchUp of testChanges.followers) catchUp();
  return testChanges.skippedMs;
}
