/**
 * Sinon's fake timers replace the `process.nextTick` that Node.js itself uses, so that no port would open or close until
 * the test moved its clock.
 */

interface FakeTick {
  readonly clock?: { runMicrotasks?(): void };
}

/** Runs the callbacks of a fake `process.nextTick` until `work` has settled. */
export async function despiteFakeTicks<T>(work: Promise<T>): Promise<T> {
  const real: { readonly nextTick: unknown } = process.getBuiltinModule('node:process');
  const { clock } = real.nextTick as FakeTick;
  if (clock === undefined) return work;
  const timer = setInterval(() => clock.runMicrotasks?.(), 1);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
