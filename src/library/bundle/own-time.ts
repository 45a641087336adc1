/**
 * The bundle's timers and clocks, so that an embedded server keeps running when a test installs fake timers, before or
 * after it loads the package. They replace the globals, and the imports of node:timers/promises and node:perf_hooks.
 * Jest, Vitest and Sinon keep each original on their clock. node:test hides the originals.
 */
const timers = process.getBuiltinModule('node:timers');
const realProcess = process.getBuiltinModule('node:process');

type Task = (...args: unknown[]) => void;
type StartTimer = (task: Task, ms?: number, ...args: unknown[]) => NodeJS.Timeout;
type StartImmediate = (task: Task, ...args: unknown[]) => NodeJS.Immediate;

/** The constructors of Node's timers, which it does not export. */
interface TimerClasses {
  Timeout: new (
    task: Task,
    ms: number | undefined,
    args: unknown[],
    repeats: boolean,
    isRefed: boolean,
  ) => NodeJS.Timeout;
  Immediate: new (task: Task, args: unknown[]) => NodeJS.Immediate;
}

function original<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const fake = owner[name] as { clock?: Record<string, Owner[Name]> };
  return fake.clock?.[`_${name}`] ?? owner[name];
}

/** node:test replaces functions by bound methods of its own. */
function isMocked(name: 'setTimeout' | 'setInterval' | 'setImmediate'): boolean {
  return timers[name].name.startsWith('bound ');
}

/** The class of the first timer of this type that `start` makes Node.js create. */
function classOf<Type extends keyof TimerClasses>(type: Type, start: () => unknown): TimerClasses[Type] | undefined {
  let found: TimerClasses[Type] | undefined;
  const init = (_id: number, made: string, _trigger: number, resource: object): void => {
    if (made === type) found ??= resource.constructor as TimerClasses[Type];
  };
  const hook = process.getBuiltinModule('node:async_hooks').createHook({ init }).enable();
  start();
  hook.disable();
  return found;
}

function timerFunctions(
  name: 'Timeout' | 'Interval',
  repeats: boolean,
): [StartTimer, (timer?: NodeJS.Timeout) => void] {
  const Timeout =
    isMocked(`set${name}`) &&
    classOf('Timeout', () => new (process.getBuiltinModule('node:net').Socket)().setTimeout(1));
  if (!Timeout) return [original(timers, `set${name}`), original(timers, `clear${name}`)];
  return [(task, ms, ...args) => new Timeout(task, ms, args, repeats, true).refresh(), (timer) => timer?.close()];
}

function immediateFunctions(): [StartImmediate, (immediate?: NodeJS.Immediate) => void] {
  const Immediate =
    isMocked('setImmediate') &&
    classOf('Immediate', () => process.getBuiltinModule('node:timers/promises').scheduler.yield());
  if (!Immediate) return [original(timers, 'setImmediate'), original(timers, 'clearImmediate')];
  return [(task, ...args) => new Immediate(task, args), (immediate) => immediate?.[Symbol.dispose]()];
}

export const [setTimeout, clearTimeout] = timerFunctions('Timeout', false);
export const [setInterval, clearInterval] = timerFunctions('Interval', true);
export const [setImmediate, clearImmediate] = immediateFunctions();
export const ownNextTick: typeof process.nextTick = original(realProcess, 'nextTick');
export const ownHrtime: typeof process.hrtime = original(realProcess, 'hrtime');

export function queueMicrotask(task: () => void): void {
  void Promise.resolve().then(task);
}

/** `setTimeout` of node:timers/promises. */
export function ownDelay<T>(
  ms: number,
  value: T,
  { ref = true, signal }: { ref?: boolean; signal?: AbortSignal } = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      clearTimeout(timer);
      const error = new Error('The operation was aborted', { cause: signal?.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, ms);
    if (!ref) timer.unref();
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

/** `setImmediate` of node:timers/promises. */
export function ownNextTurn<T>(value: T): Promise<T> {
  return new Promise((resolve) => setImmediate(resolve as Task, value));
}

const { isFake, isMock } = Date as { isFake?: boolean; isMock?: boolean };
// Destructured because the bundler would rewrite a literal `Date.now` to `ownDateNow`.
const { now }: DateConstructor = isFake || isMock ? process.getBuiltinModule('node:vm').runInNewContext('Date') : Date;

export function ownDateNow(): number {
  return now();
}

/** Fakes shadow the methods of this object, and leave those of its class. */
const real = process.getBuiltinModule('node:perf_hooks').performance;
const { Performance = real.constructor } = process.getBuiltinModule('node:perf_hooks') as {
  Performance?: { prototype: object };
};
const prototype: Partial<typeof real> = Performance.prototype;

export const performance: Pick<typeof real, 'now' | 'timeOrigin' | 'eventLoopUtilization'> = {
  now: (prototype.now ?? real.now).bind(real),
  timeOrigin: Reflect.get(prototype, 'timeOrigin', real) ?? real.timeOrigin,
  eventLoopUtilization: (...readings) =>
    (prototype.eventLoopUtilization ?? real.eventLoopUtilization).apply(real, readings),
};
