/**
 * Keeps `setImmediate` and `process.nextTick` real for Redis clients while a test has fake timers. node-redis sends nothing
 * without the first, and ioredis neither connects nor emits events without the second. Their timeouts stay fake.
 */
import { isClientCalling } from './redirect.js';

type Schedule = ((...args: never[]) => unknown) & { readonly clock?: { nextTick: Schedule } };

/** In the bundle, the bare names of these functions are always the real ones. */
const globals = globalThis as { setImmediate?: Schedule };
const exempting = new WeakSet<Schedule>();

function exempt(fake: Schedule, real: Schedule, callerDepth: number): Schedule {
  const wrapped = new Proxy(fake, {
    apply: (_, self, args) => Reflect.apply(isClientCalling(callerDepth) ? real : fake, self, args),
  });
  exempting.add(wrapped);
  return wrapped;
}

function exemptFromCurrentFakes(): void {
  const fake = globals.setImmediate;
  if (fake === undefined || fake === setImmediate || exempting.has(fake)) return;
  globals.setImmediate = exempt(fake, setImmediate, 1);
  // The fake `process.nextTick` is installed later, and calls this.
  if (fake.clock !== undefined) fake.clock.nextTick = exempt(fake.clock.nextTick, process.nextTick, 2);
}

/**
 * All fake timers assign `clearImmediate` right after `setImmediate`. An accessor on that itself would break the tests
 * that spy on it. Each value has its own accessor, because node:test restores the descriptor.
 */
function watchForFakes(value: unknown): void {
  Object.defineProperty(globals, 'clearImmediate', {
    configurable: true,
    enumerable: true,
    get: () => value,
    set: watchForFakes,
  });
  exemptFromCurrentFakes();
}

/** Jest's jsdom has none, and React behaves differently if it finds one. */
function lendSetImmediate(): void {
  let assigned: unknown;
  Object.defineProperty(globals, 'setImmediate', {
    configurable: true,
    get: () => (isClientCalling(1) ? setImmediate : assigned),
    set: (value) => {
      assigned = value;
    },
  });
}

export function exemptClientsFromFakeTimers(): void {
  if (globals.setImmediate === undefined) lendSetImmediate();
  else watchForFakes(Reflect.get(globals, 'clearImmediate'));
}
