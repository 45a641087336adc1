/** A split unit keeps its locks for as long as it advances, and fails rather than go on without them. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { LOCKED, type LockChannel, LockClient } from '../../../../../src/coordinator/partition/locks/lock-client.js';
import { ESCALATION_LOCK } from '../../../../../src/coordinator/partition/locks/lock-id.js';
import { Failure } from '../../../../../src/rings/messages/value.js';

const PERIOD_MS = 250;
const TIMEOUT_MS = 5000;
const [FREE, TAKEN] = [1, 2];

function unitWithClock({ isEscalationDown = false } = {}) {
  const state = { now: 0, releasedAt: Number.POSITIVE_INFINITY, renewals: 0, onTimer: () => {} };
  const channel: LockChannel = {
    isClosed: false,
    lock: async ({ locks, waitMs }) => {
      if (isEscalationDown && locks.includes(ESCALATION_LOCK)) return new Failure('CLUSTERDOWN no answer');
      if (locks.length === 0) state.renewals++;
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
      ...{ periodMs: PERIOD_MS, timeoutMs: TIMEOUT_MS, now: () => state.now },
      setTimer: (_ms, run) => {
        state.onTimer = run;
        return () => {
          state.onTimer = () => {};
        };
      },
      ownerOf: (lock) => (lock === ESCALATION_LOCK ? 'first' : 'second'),
      open: () => channel,
      beforeRelease: async () => {},
    },
    false,
  );
  const write = (lock: number, ms = 0) => locks.step([lock], true, async () => (state.now += ms));
  const pass = async (periods: number) => {
    for (let i = 0; i < periods; i++) {
      state.now += PERIOD_MS;
      state.onTimer();
      await nextTurn();
    }
  };
  return { state, locks, write, pass };
}

it('renews its locks in each period between two steps', async () => {
  const { state, write, pass } = unitWithClock();
  await write(FREE);
  await pass(100);
  await write(FREE);
  expect(state).toMatchObject({ renewals: 100, releasedAt: Number.POSITIVE_INFINITY });
});

it('does not renew them while a step is stuck', async () => {
  const { state, locks, pass } = unitWithClock();
  void locks.step([FREE], true, () => new Promise(() => {}));
  await pass(10);
  expect(state.renewals).toBeLessThanOrEqual(1);
});

it('keeps them through any number of slow steps', async () => {
  const { state, write } = unitWithClock();
  for (let i = 0; i < 2000; i++) await write(FREE, 100);
  expect(state.releasedAt).toBe(Number.POSITIVE_INFINITY);
});

it.each([
  ['lacks the escalation lock', { wants: false, isEscalationDown: false, waitsLong: false }],
  ['has the escalation lock', { wants: true, isEscalationDown: false, waitsLong: true }],
  ["finds the escalation lock's group down", { wants: true, isEscalationDown: true, waitsLong: false }],
])('fails in a deadlock if it %s', async (_name, { wants, isEscalationDown, waitsLong }) => {
  const { state, locks, write } = unitWithClock({ isEscalationDown });
  if (wants) locks.wanted.add(ESCALATION_LOCK);
  await write(FREE);
  await expect(write(TAKEN)).rejects.toBe(LOCKED);
  expect(state.now > TIMEOUT_MS).toBe(waitsLong);
});
