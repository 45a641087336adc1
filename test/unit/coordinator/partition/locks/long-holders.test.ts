/** When a split unit goes on without its locks, so that neither it nor the requests that wait for it fail. */
import { expect, it } from 'vitest';
import { LOCKED, type LockChannel, LockClient } from '../../../../../src/coordinator/partition/locks/lock-client.js';
import { ESCALATION_LOCK } from '../../../../../src/coordinator/partition/locks/lock-id.js';

const TIMEOUT_MS = 5000;
const [FREE, TAKEN] = [1, 2];

function unitWithClock() {
  const state = { now: 0, releasedAt: Number.POSITIVE_INFINITY, reasons: [] as string[] };
  const channel: LockChannel = {
    isClosed: false,
    lock: async ({ locks, waitMs }) => {
      if (!locks.includes(TAKEN)) return 'granted';
      state.now += waitMs;
      return 'busy';
    },
    end: () => {
      state.releasedAt = state.now;
    },
  };
  const locks = new LockClient(
    {
      ...{ periodMs: 250, timeoutMs: TIMEOUT_MS, now: () => state.now, setTimer: () => () => {} },
      ownerOf: () => 'group',
      open: () => channel,
      onUnisolated: (reason) => state.reasons.push(reason),
    },
    false,
  );
  /** Resolves to undefined if the write must be sent as an ordinary request. */
  const write = (lock: number, ms = 0) => locks.step([lock], true, async () => (state.now += ms));
  return { state, locks, write };
}

it('gives up its locks before a request that waits for them times out', async () => {
  const { state, write } = unitWithClock();
  for (let i = 0; i < 100; i++) await write(FREE, 100);
  expect(state.reasons).toEqual(['long']);
  expect(state.releasedAt).toBeLessThan(TIMEOUT_MS);
});

it('keeps the locks of a short unit whose steps wait for an election', async () => {
  const { state, write } = unitWithClock();
  for (let i = 0; i < 5; i++) expect(await write(FREE, 3000)).toBeDefined();
  expect(state.reasons).toEqual([]);
});

it('goes on without locks in a deadlock', async () => {
  const { state, write } = unitWithClock();
  await write(FREE);
  expect(await write(TAKEN)).toBeUndefined();
  expect(state.reasons).toEqual(['deadlock']);
  expect(state.releasedAt).toBeLessThan(TIMEOUT_MS);
});

it('fails rather than lose its isolation if it has the escalation lock', async () => {
  const { state, locks, write } = unitWithClock();
  locks.wanted.add(ESCALATION_LOCK);
  await write(FREE);
  await expect(write(TAKEN)).rejects.toBe(LOCKED);
  expect(state.reasons).toEqual([]);
});
