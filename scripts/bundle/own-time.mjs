/**
 * The bundle's timers and clocks, so that an embedded server keeps running when a test installs fake timers, before or
 * after it loads the package. They replace the globals, and the imports of node:timers/promises and node:perf_hooks.
 * Jest, Vitest and Sinon keep each original on their clock. node:test hides the originals.
 */
const builtin = (name) => process.getBuiltinModule(`node:${name}`);
const [timers, promises, realProcess] = ['timers', 'timers/promises', 'process'].map(builtin);

function original(owner, name) {
  return owner[name].clock?.[`_${name}`] ?? owner[name];
}

/** node:test replaces functions by bound methods of its own. */
function isMocked(name) {
  return timers[name].name.startsWith('bound ');
}

/** The class of the first timer of this type that `start` makes Node.js create. */
function classOf(type, start) {
  let found;
  const init = (_id, made, _trigger, resource) => {
    if (made === type) found ??= resource.constructor;
  };
  const hook = builtin('async_hooks').createHook({ init }).enable();
  start();
  hook.disable();
  return found;
}

function timerFunctions(name, repeats) {
  const real = [original(timers, `set${name}`), original(timers, `clear${name}`)];
  const Timeout = isMocked(`set${name}`) && classOf('Timeout', () => new (builtin('net').Socket)().setTimeout(1));
  if (!Timeout) return real;
  return [(task, ms, ...args) => new Timeout(task, ms, args, repeats, true).refresh(), (timer) => timer?.close()];
}

function immediateFunctions() {
  const real = [original(timers, 'setImmediate'), original(timers, 'clearImmediate')];
  const Immediate = isMocked('setImmediate') && classOf('Immediate', () => promises.scheduler.yield());
  if (!Immediate) return real;
  return [(task, ...args) => new Immediate(task, args), (immediate) => immediate?.[Symbol.dispose]()];
}

export const [setTimeout, clearTimeout] = timerFunctions('Timeout', false);
export const [setInterval, clearInterval] = timerFunctions('Interval', true);
export const [setImmediate, clearImmediate] = immediateFunctions();
export const ownNextTick = original(realProcess, 'nextTick');
export const ownHrtime = original(realProcess, 'hrtime');

export function queueMicrotask(task) {
  void Promise.resolve().then(task);
}

/** `setTimeout` of node:timers/promises. */
export function ownDelay(ms, value, { ref = true, signal } = {}) {
  return new Promise((resolve, reject) => {
    const abort = () => {
      clearTimeout(timer);
      const error = new Error('The operation was aborted', { cause: signal.reason });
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
export function ownNextTurn(value) {
  return new Promise((resolve) => setImmediate(resolve, value));
}

// Destructured because the bundler would rewrite a literal `Date.now` to `ownDateNow`.
const { now } = Date.isFake || Date.isMock ? builtin('vm').runInNewContext('Date') : Date;

export function ownDateNow() {
  return now();
}

/** Fakes shadow the methods of this object, and leave those of its class. */
const real = builtin('perf_hooks').performance;
const { prototype } = builtin('perf_hooks').Performance ?? real.constructor;

export const performance = {
  now: (prototype.now ?? real.now).bind(real),
  timeOrigin: Reflect.get(prototype, 'timeOrigin', real) ?? real.timeOrigin,
  eventLoopUtilization: (...readings) =>
    (prototype.eventLoopUtilization ?? real.eventLoopUtilization).apply(real, readings),
};
