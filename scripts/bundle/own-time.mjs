/**
 * Replaces the timer globals in the bundle, so that an embedded server keeps running when a test installs fake timers.
 */

export { nextTick as ownNextTick } from 'node:process';
export { clearImmediate, clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } from 'node:timers';

export function queueMicrotask(task) {
  void Promise.resolve().then(task);
}

// Destructured because the bundler would rewrite a literal `Date.now` to `ownDateNow`.
const { now } = Date;

export function ownDateNow() {
  return now();
}
