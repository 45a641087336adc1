import { describe, expect, it } from 'vitest';
import { findKnee, ignoredRate, lowestFailedAbove } from '../../../../../src/cli/load/model/knee.js';
import { shortfallAllowed } from '../../../../../src/cli/load/model/sustained.js';
import type { RateStep } from '../../../../../src/cli/load/sweep/result.js';

/** `10+ 20-`: rates, and whether each was sustained. */
function steps(text: string): RateStep[] {
  return text.split(' ').map((word) => ({
    offered: Number.parseInt(word, 10),
    achieved: Number.parseInt(word, 10),
    latency: { mean: 1, p50: 1, p99: 1, p999: 1, max: 1 },
    errors: 0,
    loss: 0,
    sustained: word.endsWith('+'),
    generatorValid: true,
  }));
}

describe('findKnee', () => {
  it.each([
    ['10+ 20+ 30+ 40-', 30],
    ['10+ 20+ 30+', 30],
    ['10-', undefined],
    ['10- 20- 30-', undefined],
    // Order does not matter.
    ['40- 10+ 35+ 30+ 37-', 35],
    // A failed rate ends the search, unless the next two higher rates were sustained.
    ['10+ 20- 30+ 40-', 10],
    ['10+ 20- 30+ 40+ 50-', 40],
    ['10- 20+ 30+ 40-', 30],
    ['10+ 20- 30- 40+ 50+', 10],
    // Only one failure is ignored.
    ['10+ 20- 30+ 40+ 50- 60+ 70+', 40],
    // One success in two tries is enough.
    ['10+ 20- 20+ 30-', 20],
    ['10+ 20+ 20- 30-', 20],
  ])('for %s is %s', (text, expected) => {
    expect(findKnee(steps(text))?.offered).toBe(expected);
  });

  it('is a step that was sustained', () => {
    expect(findKnee(steps('10+ 20+ 20-'))?.sustained).toBe(true);
  });

  it('is undefined without steps', () => {
    expect(findKnee([])).toBeUndefined();
  });

  it('finds the next failed rate, and the rate ignored as noise', () => {
    expect(lowestFailedAbove(steps('10- 20+ 30+ 40- 50-'), 30)).toBe(40);
    expect(lowestFailedAbove(steps('10- 20+'), 0)).toBe(10);
    expect(lowestFailedAbove(steps('10+ 20- 20+'), 10)).toBeUndefined();
    expect(ignoredRate(steps('10+ 20- 30+ 40+ 50-'))).toBe(20);
    expect(ignoredRate(steps('10+ 20+ 30-'))).toBeUndefined();
  });
});

describe('shortfallAllowed', () => {
  it('is 1 %, or the sampling error for few requests', () => {
    expect(shortfallAllowed(1_000_000, 'poisson')).toBe(0.01);
    expect(shortfallAllowed(10_000, 'poisson')).toBeCloseTo(0.03, 10);
    expect(shortfallAllowed(10_000, 'constant')).toBe(0.01);
    expect(shortfallAllowed(10, 'constant')).toBe(0.1);
    expect(shortfallAllowed(4, 'poisson')).toBe(0.5);
  });
});
