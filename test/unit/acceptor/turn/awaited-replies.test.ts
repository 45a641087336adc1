import { beforeEach, expect, it } from 'vitest';
import { AwaitedReplies } from '../../../../src/acceptor/turn/awaited-replies.js';
import { Doorbell } from '../../../../src/rings/doorbell.js';
import { DOORBELL } from '../../../../src/rings/shard-rings.js';
import type { Engine } from '../../../../src/shards/wasm/engine.js';
import { waitFor } from '../../../support/wait.js';

let reported: string[];
let hasWork: boolean;
let awaited: AwaitedReplies;
/** The shards' end. */
let bell: Doorbell;

beforeEach(() => {
  // A new array per test, because an earlier test's callback may still fire.
  const events: string[] = [];
  reported = events;
  hasWork = false;
  const words = new Int32Array(new SharedArrayBuffer(DOORBELL + 8));
  awaited = new AwaitedReplies({
    engine: { low: { words }, follow: (attach: () => void) => attach() } as Engine,
    hasWork: () => hasWork,
    rung: () => events.push('rung'),
    found: () => events.push('found'),
  });
  bell = new Doorbell(words, DOORBELL);
});

it('does not arm the doorbell while nothing is expected', () => {
  awaited.arm();
  expect(bell.ring()).toBe(false);
  awaited.listen('key notes');
  expect(bell.ring()).toBe(true);
});

it('wakes once each time it is armed', async () => {
  awaited.count = 2;
  for (const times of [1, 2]) {
    awaited.arm();
    awaited.arm();
    expect(bell.ring()).toBe(true);
    expect(bell.ring()).toBe(false);
    await waitFor(() => reported.length === times);
  }
  expect(reported).toEqual(['rung', 'rung']);
});

it('does not sleep if work is already waiting', () => {
  awaited.count = 1;
  hasWork = true;
  awaited.arm();
  expect(reported).toEqual(['found']);
  expect(bell.ring()).toBe(false);
});
