import { expect, it } from 'vitest';
import { InPlace } from '../../../../src/consensus/log/node-disk.js';

function spend(ms: number): void {
  for (const until = performance.now() + ms; performance.now() < until;);
}

it('runs calls synchronously, but not for a while after a slow one', () => {
  const disk = new InPlace();
  const ended: (Error | undefined)[] = [];
  expect(disk.isQuick).toBe(true);
  disk.run(
    () => spend(10),
    (error) => ended.push(error),
  );
  expect(ended).toEqual([undefined]);
  let away = 0;
  while (!disk.isQuick) away++;
  expect(away).toBeGreaterThan(10);
});

it('passes a thrown error to the callback', () => {
  const disk = new InPlace();
  let failure: Error | undefined;
  const full = new Error('ENOSPC');
  disk.run(
    () => {
      throw full;
    },
    (error) => {
      failure = error;
    },
  );
  expect(failure).toBe(full);
});

it('stays on the thread pool for as long as the calls there are slow', () => {
  const disk = new InPlace();
  for (let i = 0; i < 1000; i++) {
    disk.noteAsync(700);
    expect(disk.isQuick).toBe(false);
  }
});
