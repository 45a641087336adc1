/** When a split unit goes on without its locks, so that neither it nor the requests that wait for it fail. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { LOCKED, type LockChannel, LockClient } from '../../../../../src/coordinator/partition/locks/lock-client.js';
import { ESCALATION_LOCK } from '../../../../../src/coordinator/partition/locks/lock-id.js';
import { Failure } from '../../../../../src/rings/messages/value.js';

const PERIOD_MS = 250;
const TIMEOUT_MS = 5000;
const [FREE, TAKEN] = [1, 2];

function unitWithClock({ isEscalationDown = false } = {}) {
  const state = { now: 0, releasedAt: Number.POSITIVE_INFINITY, reasons: [] as string[], onTimer: () => {} };
  const channel: LockChannel = {
    isClosed: false,
    lock: async ({ locks, waitMs }) => {
      if (isEscalationDown && locks.includes(ESCALATION_LOCK)) return new Failure('CLUSTERDOWN no answer');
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
      onUnisolated: (reason) => state.reasons.push(reason),
    },
    false,
  );
  /** Resolves to undefined if the write must be sent as an ordinary request. */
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

const [WAITING, COMPUTING] = [{ isComputing: false }, { isComputing: true }];

it.each([
  ['a script whose thread gets no core', { thread: WAITING }, 20, []],
  ['a script whose calls wait for a busy acceptor', { thread: WAITING, hasCalled: true }, 4, []],
  ['a transaction that waits for a busy acceptor', {}, 4, []],
  ['a script that computes for a second in all', { thread: COMPUTING }, 1, ['long']],
  ['a script that makes calls without keys for a second', { thread: WAITING, hasCalled: true }, 5, ['long']],
  ['a transaction with a long command without keys', {}, 5, ['long']],
])('decides on the locks of %s', async (_name, progress, periodsBetweenSteps, reasons) => {
  const { state, locks, write, pass } = unitWithClock();
  for (let i = 0; i < 8; i++) {
    locks.script.hasCalled = true;
    await write(FREE);
    Object.assign(locks.script, progress);
    await pass(periodsBetweenSteps);
  }
  expect(state.reasons).toEqual(reasons);
  expect(Number.isFinite(state.releasedAt)).toBe(reasons.length !== 0);
});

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

it.each([
  ['it has the escalation lock', false],
  ["the escalation lock's group is down", true],
])('fails rather than lose its isolation if %s', async (_name, isEscalationDown) => {
  const { state, locks, write } = unitWithClock({ isEscalationDown });
  locks.wanted.add(ESCALATION_LOCK);
  expect(await write(FREE)).toBeDefined();
  await expect(write(TAKEN)).rejects.toBe(LOCKED);
  expect(state.reasons).toEqual([]);
});
