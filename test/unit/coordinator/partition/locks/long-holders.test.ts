/** When a split unit goes on without its locks, so that neither it nor the requests that wait for it fail. */
import { expect, it } from 'vitest';
import { type LockChannel, LockClient } from '../../../../../src/coordinator/partition/locks/lock-client.js';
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

it.each([false, true])('goes on if a lock stays taken after a write (escalated: %s)', async (isEscalated) => {
  const { state, locks, write } = unitWithClock();
  if (isEscalated) locks.wanted.add(ESCALATION_LOCK);
  await write(FREE);
  expect(await write(TAKEN)).toBeUndefined();
  expect(state.reasons).toEqual(['deadlock']);
  expect(state.releasedAt).toBeLessThan(TIMEOUT_MS);
});
