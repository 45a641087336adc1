import { beforeEach, expect, it } from 'vitest';
import { AwaitedReplies } from '../../../../src/acceptor/turn/awaited-replies.js';
import { Doorbell } from '../../../../src/ring/doorbell.js';
import { DOORBELL } from '../../../../src/ring/shard-rings.js';
import type { Engine } from '../../../../src/wasm/engine.js';
import { waitFor } from '../../../support/wait.js';

let told: string[];
let hasNews: boolean;
let awaited: AwaitedReplies;
/** The shards' end. */
let bell: Doorbell;

beforeEach(() => {
  // Of this test alone: another one's may still be told.
  const events: string[] = [];
  told = events;
  hasNews = false;
  const words = new Int32Array(new SharedArrayBuffer(DOORBELL + 8));
  awaited = new AwaitedReplies({
    engine: { words } as Engine,
    hasNews: () => hasNews,
    rung: () => events.push('rung'),
    found: () => events.push('found'),
  });
  bell = new Doorbell(words, DOORBELL);
});

it('has nobody ring as long as nothing is awaited', () => {
  awaited.arm();
  expect(bell.ring()).toBe(false);
  awaited.listen('key notes');
  expect(bell.ring()).toBe(true);
});

it('is woken once by what has come, and again when it has looked', async () => {
  awaited.count = 2;
  for (const times of [1, 2]) {
    awaited.arm();
    awaited.arm();
    expect(bell.ring()).toBe(true);
    expect(bell.ring()).toBe(false);
    await waitFor(() => told.length === times);
  }
  expect(told).toEqual(['rung', 'rung']);
});

it('does not sleep over what is there already', () => {
  awaited.count = 1;
  hasNews = true;
  awaited.arm();
  expect(told).toEqual(['found']);
  expect(bell.ring()).toBe(false);
});
