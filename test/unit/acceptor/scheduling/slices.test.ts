import { expect, it } from 'vitest';
import { SerialQueue } from '../../../../src/acceptor/scheduling/serial-queue.js';
import { atOnce, Slices, type Steps } from '../../../../src/acceptor/scheduling/slices.js';

/** Work that takes longer than several slices. */
function* work(steps: number, note: (step: number) => void = () => {}): Steps<string> {
  for (let i = 0; i < steps; i++) {
    const until = performance.now() + 0.2;
    while (performance.now() < until);
    note(i);
    yield;
  }
  return 'done';
}

it('short work runs synchronously, long work in slices', async () => {
  const slices = new Slices();
  expect(slices.run(work(0))).toBe('done');
  const waiting: { waited?: number } = {};
  let rounds = 0;
  const count = () => {
    rounds++;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  expect(await slices.run(work(40), waiting)).toBe('done');
  clearImmediate(next);
  expect(rounds).toBeGreaterThan(10);
  expect(waiting.waited).toBeGreaterThan(0);
  expect(atOnce(work(3))).toBe('done');
});

it('only a few tasks of a burst start synchronously, and all finish', async () => {
  const slices = new Slices();
  let begun = 0;
  const all = Array.from({ length: 50 }, () => slices.run(work(1, () => begun++)));
  expect(begun).toBeLessThan(5);
  expect(await Promise.all(all)).toEqual(all.map(() => 'done'));
  // The budget for new tasks has been reset.
  expect(slices.run(work(0))).toBe('done');
});

it('long tasks alternate, and new short ones still run synchronously', async () => {
  const slices = new Slices();
  const order: string[] = [];
  const each = (name: string) => slices.run(work(8, () => order.push(name)));
  const long = [each('a'), each('b')];
  await new Promise((resolve) => setImmediate(resolve));
  expect(slices.run(work(0))).toBe('done');
  await Promise.all(long);
  expect(order.slice(-8).join('')).toMatch(/ab|ba/);
});

it('an error in a later slice rejects the promise', async () => {
  const failing = function* (): Steps<void> {
    yield* work(5);
    throw new Error('no');
  };
  await expect(new Slices().run(failing())).rejects.toThrow('no');
});

it('SerialQueue runs changes in order, even if they are slow or fail', async () => {
  const changes = new SerialQueue();
  const order: number[] = [];
  expect(changes.run(() => order.push(0))).toBe(1);
  const slow = changes.run(async () => {
    await new Promise((resolve) => setImmediate(resolve));
    order.push(1);
    throw new Error('no');
  });
  const next = changes.run(() => order.push(2));
  await expect(slow).rejects.toThrow('no');
  expect([await next, order]).toEqual([3, [0, 1, 2]]);
  await new Promise((resolve) => setImmediate(resolve));
  expect(changes.run(() => 'at once')).toBe('at once');
});
