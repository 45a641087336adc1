import { expect, it, onTestFinished, vi } from 'vitest';
import { Countdown } from '../../../src/rings/countdown.js';

it.each([4, 5])('notifies once, when steps of %i have reached the amount', (step) => {
  const notify = vi.spyOn(Atomics, 'notify');
  onTestFinished(() => notify.mockRestore());
  const countdown = new Countdown(new Int32Array(new SharedArrayBuffer(64)), 8);
  countdown.start(12);
  const counts = Array.from({ length: 4 }, () => {
    countdown.wait(0);
    countdown.subtract(step);
    return notify.mock.calls.length;
  });
  expect(counts).toEqual([0, 0, 1, 1]);
  // Would not return otherwise.
  countdown.wait(Number.POSITIVE_INFINITY);
});
