import { expect, it } from 'vitest';
import type { Judged } from '../../../../../src/cli/load/sweep/judge.js';
import { steadyPoints } from '../../../../../src/cli/load/sweep/sweep.js';

function judged(offered: number, achieved: number, generatorValid = true): Judged {
  const latency = { mean: offered / 10, p50: 1, p99: 1, p999: 1, max: 1 };
  const step = { offered, achieved, latency, errors: 0, loss: 0, sustained: true, generatorValid };
  return { step, keptUp: achieved >= 0.99 * offered, shortfallAllowed: 0.01 };
}

function rates(...steps: Judged[]): number[] {
  return steadyPoints(steps).map(({ rate }) => rate);
}

it('keeps every rate if the server never saturated', () => {
  expect(rates(judged(100, 100), judged(200, 199))).toEqual([100, 200]);
});

it('drops rates in or near overload', () => {
  expect(rates(judged(100, 100), judged(940, 940), judged(955, 950), judged(1000, 950))).toEqual([100, 940]);
});

it('keeps lower rates when throughput collapses in overload', () => {
  expect(rates(judged(100, 100), judged(800, 800), judged(900, 900), judged(1000, 500))).toEqual([100, 800]);
});

it('does not mistake a slow generator for a saturated server', () => {
  expect(rates(judged(100, 100), judged(200, 200, false), judged(300, 150, false))).toEqual([100, 200]);
});

it('prefers the response time measured from sending', () => {
  const late = judged(100, 100, false);
  const points = steadyPoints([{ ...late, step: { ...late.step, response: 7 } }]);
  expect(points).toEqual([{ rate: 100, response: 7 }]);
});
