import { expect, it } from 'vitest';
import { LongChanges, type ShardChanges } from '../../../../src/acceptor/scheduling/long-changes.js';

const NONE: ShardChanges = { divert: () => {}, made: () => Promise.resolve() };

/** Starts a change and returns a function that finishes it. */
function change(changes: LongChanges, log: string[], name: string): () => Promise<void> {
  let end = () => {};
  const made = changes.make(async () => {
    log.push(`${name} begins`);
    await new Promise<void>((resolve) => {
      end = resolve;
    });
    log.push(`${name} ends`);
  });
  return () => {
    end();
    return made;
  };
}

it('runs a barrier after running changes and before later ones', async () => {
  const changes = new LongChanges(NONE);
  const log: string[] = [];
  const endA = change(changes, log, 'a');
  const endB = change(changes, log, 'b');
  const moment = changes.between(() => log.push('moment'));
  const endC = change(changes, log, 'c');
  await endA();
  expect(log).toEqual(['a begins', 'b begins', 'a ends']);
  await endB();
  await moment;
  // Change c waited only for the barrier.
  for (let i = 0; i < 5; i++) await Promise.resolve();
  await endC();
  expect(log).toEqual(['a begins', 'b begins', 'a ends', 'b ends', 'moment', 'c begins', 'c ends']);
  await changes.between(() => log.push('at once'));
  expect(log.at(-1)).toBe('at once');
});

it('propagates errors and stays usable', async () => {
  const changes = new LongChanges(NONE);
  await expect(changes.make(() => Promise.reject(new Error('a change')))).rejects.toThrow('a change');
  const failing = changes.between(() => {
    throw new Error('a moment');
  });
  await expect(failing).rejects.toThrow('a moment');
  expect(await changes.make(async () => 1)).toBe(1);
});

it('diverts changes while a barrier is pending, and waits for those in the shards', async () => {
  const log: string[] = [];
  let finish = () => {};
  const changes = new LongChanges({
    divert: (on) => log.push(on ? 'diverted' : 'as before'),
    made: () => {
      log.push('asked');
      return new Promise((resolve) => {
        finish = resolve;
      });
    },
  });
  const end = change(changes, log, 'a');
  const moment = changes.between(() => log.push('moment'));
  await end();
  await new Promise(setImmediate);
  expect(log).toEqual(['a begins', 'diverted', 'a ends', 'asked']);
  const later = changes.make(async () => log.push('later'));
  finish();
  await Promise.all([moment, later]);
  expect(log.slice(4)).toEqual(['moment', 'as before', 'later']);
});
