import { expect, it } from 'vitest';
import { Doorbell } from '../../../src/rings/doorbell.js';

function makeBell(): Doorbell {
  return new Doorbell(new Int32Array(new SharedArrayBuffer(64)), 8);
}

it('notifies only a sleeping thread, and only once', () => {
  const bell = makeBell();
  expect(bell.ring()).toBe(false);
  bell.announce();
  expect(bell.ring()).toBe(true);
  expect(bell.ring()).toBe(false);
});

it('does not notify after a cancelled announcement', () => {
  const bell = makeBell();
  bell.announce();
  bell.cancel();
  expect(bell.ring()).toBe(false);
});

it('does not sleep if rung between announce and wait', () => {
  const bell = makeBell();
  bell.announce();
  bell.ring();
  // Would not return otherwise.
  bell.wait(Number.POSITIVE_INFINITY);
  expect(bell.ring()).toBe(false);
});

it('counts as awake after a timeout', () => {
  const bell = makeBell();
  bell.announce();
  bell.wait(1);
  expect(bell.ring()).toBe(false);
});

it('wakes an event loop', async () => {
  const bell = makeBell();
  bell.announce();
  const woken = new Promise<void>((resolve) => bell.waitAsync(resolve));
  // Nothing else keeps the event loop going.
  const keep = setInterval(() => {}, 1000);
  expect(bell.ring()).toBe(true);
  await woken;
  clearInterval(keep);
});

it('wakes an event loop if rung before waitAsync', async () => {
  const bell = makeBell();
  bell.announce();
  bell.ring();
  await new Promise<void>((resolve) => bell.waitAsync(resolve));
});
