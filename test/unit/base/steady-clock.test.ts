import { beforeEach, expect, it } from 'vitest';
import { SteadyClock } from '../../../src/base/steady-clock.js';

const START = 1_700_000_000_000;
const HOUR = 3_600_000;

/** Real elapsed time and the wall clock's error, in milliseconds. */
let passed: number;
let wrong: number;
let clock: SteadyClock;

function clockOf(): SteadyClock {
  return new SteadyClock({ monotonic: () => passed, system: () => START + passed + wrong, publish: () => {} });
}

beforeEach(() => {
  passed = 0;
  wrong = 0;
  clock = clockOf();
  clock.followSystem();
});

/** Advances time and updates the clock. */
function pass(ms: number): number {
  passed += ms;
  clock.followSystem();
  return clock.now() - START;
}

it('follows the wall clock forwards', () => {
  expect(pass(1000)).toBe(1000);
  wrong = 500;
  expect(pass(1000)).toBe(2500);
  expect(clock.ahead).toBe(0);
});

it('keeps running when the wall clock is set back, and tracks its lead', () => {
  wrong = HOUR;
  expect(pass(0)).toBe(HOUR);
  wrong = 0;
  expect(pass(500)).toBe(HOUR + 500);
  expect(clock.ahead).toBe(HOUR);
  expect(pass(HOUR)).toBe(2 * HOUR + 500);
  expect(clock.ahead).toBe(HOUR);
  wrong = 2 * HOUR;
  expect(pass(0)).toBe(3 * HOUR + 500);
  expect(clock.ahead).toBe(0);
});

it('ignores small corrections', () => {
  wrong = -8;
  expect(pass(100)).toBe(100);
  expect(clock.ahead).toBe(0);
});

it('never falls behind a time that it was advanced to', () => {
  clock.advanceTo(START + HOUR);
  expect(pass(100)).toBe(HOUR + 100);
  expect(clock.ahead).toBe(HOUR);
});

it("follows the leader's time regardless of the wall clock", () => {
  wrong = HOUR;
  const other = clockOf();
  // The first entries may be old; the least delayed one counts.
  for (const late of [HOUR, 1000, 20, 700]) {
    passed += 100;
    other.followOther(START + passed - late, 0);
  }
  expect(other.now()).toBe(START + passed - 20);
});

it('steps back when it is ahead of the leader', () => {
  wrong = HOUR;
  expect(pass(0)).toBe(HOUR);
  // A former leader is now a follower.
  for (let i = 0; i < 25; i++) {
    passed += 1000;
    clock.followOther(START + passed - 30, 0);
  }
  expect(clock.now()).toBe(START + passed - 30);
});

it('ignores a single stale entry after a gap', () => {
  for (const ms of [100, 60_000, 100_000]) {
    passed += ms;
    clock.followOther(START + passed - 50_000, 0);
    expect(clock.now()).toBe(START + passed);
  }
});

/** A clock whose thread loses 50 ms whenever it has read the wall clock. */
function preemptedClock(): SteadyClock {
  const system = () => {
    passed += 50;
    return START + passed - 50;
  };
  return new SteadyClock({ monotonic: () => passed, system, publish: () => {} });
}

it.each([0, START - HOUR])("leaves the log's last time %i behind, although its thread is preempted", (logged) => {
  const other = preemptedClock();
  other.advanceTo(logged);
  other.followSystem();
  expect(other.now()).toBe(START);
});

it('does not take a preemption for a step of the wall clock', () => {
  const other = preemptedClock();
  other.advanceTo(START);
  other.followSystem();
  expect([other.now(), other.ahead]).toEqual([START + 50, 0]);
});
