import { expect, it } from 'vitest';
import { OWNER_ACCEPTOR, OWNER_NONE, OWNER_SHARD, OWNER_WANTED } from '../../../src/engine/layout/control.js';
import { ShardLock } from '../../../src/rings/shard-lock.js';

function make(): { lock: ShardLock; words: Int32Array } {
  const words = new Int32Array(new SharedArrayBuffer(256));
  return { lock: new ShardLock(words, 0), words };
}

it('allows one borrower at a time', () => {
  const { lock } = make();
  expect(lock.holder()).toBe(OWNER_NONE);
  expect(lock.tryLock()).toBe(true);
  expect(lock.holder()).toBe(OWNER_ACCEPTOR);
  expect(lock.tryLock()).toBe(false);
  lock.release();
  expect(lock.tryLock()).toBe(true);
});

it('cannot be borrowed while the shard owns it', () => {
  const { lock } = make();
  lock.takeForShard();
  expect(lock.holder()).toBe(OWNER_SHARD);
  expect(lock.tryLock()).toBe(false);
  lock.release();
  expect(lock.tryLock()).toBe(true);
});

it('can be taken again by the shard that owns it', () => {
  const { lock } = make();
  lock.takeForShard();
  lock.takeForShard();
  expect(lock.holder()).toBe(OWNER_SHARD);
});

it('cannot be borrowed while the shard waits for it', () => {
  const { lock, words } = make();
  words[OWNER_WANTED >> 2] = 1;
  expect(lock.tryLock()).toBe(false);
  expect(lock.holder()).toBe(OWNER_NONE);
});

it('can be seized from a dead thread', () => {
  const { lock } = make();
  lock.takeForShard();
  expect(lock.seize()).toBe(true);
  expect(lock.holder()).toBe(OWNER_ACCEPTOR);
  lock.release();
  expect(lock.seize()).toBe(false);
});
