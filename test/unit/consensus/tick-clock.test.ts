import { describe, expect, it } from 'vitest';
import { TickClock } from '../../../src/consensus/tick-clock.js';

const TICK_MS = 50;
/** Ticks of a whole lease. */
const WHOLE = 7;

describe('ticks', () => {
  it('keep their schedule when polled late', () => {
    const clock = new TickClock(TICK_MS, 1000);
    expect(clock.take(1049)).toEqual({ due: 0, stalled: false });
    expect(clock.sleep(1049, 0)).toBe(1);
    expect(clock.take(1070)).toEqual({ due: 1, stalled: false });
    expect(clock.sleep(1070, 0)).toBe(30);
    expect(clock.take(1100)).toEqual({ due: 1, stalled: false });
  });

  it('are made up for when they are late', () => {
    const clock = new TickClock(TICK_MS, 0);
    expect(clock.take(149)).toEqual({ due: 2, stalled: false });
    expect(clock.sleep(149, 0)).toBe(1);
  });

  it('that a leader has slept through are no stall, until the sleep itself is two ticks late', () => {
    const clock = new TickClock(TICK_MS, 0);
    expect(clock.sleep(10, 4)).toBe(240);
    expect(clock.take(120, true)).toEqual({ due: 2, stalled: false });
    expect(clock.take(349, true)).toEqual({ due: 4, stalled: false });
    expect(clock.sleep(349, 1)).toBe(51);
    expect(clock.take(500, true)).toEqual({ due: 1, stalled: true });
  });

  it('that a follower has slept through do not hide a jump of three ticks', () => {
    const clock = new TickClock(TICK_MS, 0);
    clock.sleep(0, 1);
    expect(clock.take(3 * TICK_MS)).toEqual({ due: 1, stalled: true });
  });

  it('report a stall and restart their schedule', () => {
    const clock = new TickClock(TICK_MS, 0);
    expect(clock.take(500)).toEqual({ due: 1, stalled: true });
    expect(clock.sleep(500, 0)).toBe(TICK_MS);
    expect(clock.take(549)).toEqual({ due: 0, stalled: false });
  });
});

describe('the end of a lease', () => {
  it('is measured from the real time of its first tick', () => {
    const clock = new TickClock(TICK_MS, 0);
    clock.take(65);
    expect(clock.leaseEnd(WHOLE, WHOLE)).toBe(65 + WHOLE * TICK_MS);
    clock.take(100);
    // One tick of it is over.
    expect(clock.leaseEnd(WHOLE - 1, WHOLE)).toBe(65 + WHOLE * TICK_MS);
  });

  it('is -Infinity if its start is unknown', () => {
    const clock = new TickClock(TICK_MS, 0);
    expect(clock.leaseEnd(WHOLE, WHOLE)).toBe(Number.NEGATIVE_INFINITY);
    clock.take(TICK_MS);
    expect(clock.leaseEnd(WHOLE + 1, WHOLE)).toBe(Number.NEGATIVE_INFINITY);
  });
});
