/**
 * Second part of a sweep: raises the open-loop rate until the server cannot sustain it, then bisects between the last
 * sustained rate and the first failed one.
 */
import { findKnee, lowestFailedAbove } from '../model/knee.js';
import type { Plan } from '../plan/plan.js';
import { rateText } from '../show/numbers.js';
import { type Judged, judgeStep } from './judge.js';
import type { SweepObserver } from './observer.js';
import { openStep } from './plans.js';
import type { RateStep } from './result.js';
import { endingOf, isUsable, type PhaseEnd, type StepRunner } from './runner.js';

/** The initial rates, as shares of the best closed-loop throughput. */
const SHARES = [0.1, 0.3, 0.5, 0.7, 0.8, 0.9];
/** After those the rate grows by this factor per step, up to 3.2 times the best throughput. */
const CLIMB = 1.15;
const CLIMBS_MAX = 9;
/** Narrows a gap of 15 % to 1 %, the smallest shortfall that counts. */
const BISECTIONS = 4;
/** A step that achieves less than this share of its rate has clearly failed, and is not retried. */
const CLEAR_SHARE = 0.9;
/** Rates are rounded to this many significant digits. */
const DIGITS = 3;

export class RateSearch {
  readonly #plan: Plan;
  readonly #seconds: number;
  readonly #runner: StepRunner;
  readonly #observer: SweepObserver;
  readonly #judged: Judged[] = [];

  constructor(plan: Plan, seconds: number, runner: StepRunner, observer: SweepObserver) {
    this.#plan = plan;
    this.#seconds = seconds;
    this.#runner = runner;
    this.#observer = observer;
  }

  /** Sorted by ascending rate. */
  get judged(): readonly Judged[] {
    return this.#judged.toSorted((a, b) => a.step.offered - b.step.offered);
  }

  /** Uses the `given` rates, or derives rates from `best`, the highest closed-loop throughput. */
  async search(given: readonly number[] | undefined, best: number): Promise<PhaseEnd> {
    for (const rate of given ?? chosenRates(best)) {
      const ending = await this.#measure(rate);
      if (ending !== undefined) return ending;
      if (this.#isPastLimit()) break;
    }
    for (let i = 0; i < BISECTIONS; i++) {
      const rate = this.#middle();
      if (rate === undefined) break;
      const ending = await this.#measure(rate);
      if (ending !== undefined) return ending;
    }
    return { end: 'complete' };
  }

  /** Runs a step, and retries it once after a narrow failure. */
  async #measure(rate: number): Promise<PhaseEnd | undefined> {
    const ending = await this.#step(rate, false);
    if (ending !== undefined || !isNarrowFailure(this.#judged.at(-1)?.step)) return ending;
    return this.#step(rate, true);
  }

  async #step(offered: number, again: boolean): Promise<PhaseEnd | undefined> {
    if (this.#runner.interrupted) return { end: 'interrupted' };
    this.#observer.onStart?.({ kind: 'rate', offered, again });
    const result = await this.#runner.run(openStep(this.#plan, offered, this.#seconds));
    if (isUsable(result, this.#seconds)) {
      const judged = judgeStep(result, offered, this.#plan);
      this.#judged.push(judged);
      this.#observer.onStep?.({ kind: 'rate', step: judged.step });
    }
    return endingOf(result, `at ${rateText(offered)}`);
  }

  /** Whether to stop climbing: the last rate clearly failed, or the last two both failed. */
  #isPastLimit(): boolean {
    const steps = this.#steps();
    const last = steps.at(-1);
    if (last === undefined || last.sustained) return false;
    const before = steps.findLast(({ offered }) => offered !== last.offered);
    return !isNarrowFailure(last) || before?.sustained === false;
  }

  /** Midpoint of the knee and the next failed rate, or undefined if no rounded rate lies between them. */
  #middle(): number | undefined {
    const steps = this.#steps();
    const low = findKnee(steps)?.offered ?? 0;
    const high = lowestFailedAbove(steps, low);
    if (high === undefined) return undefined;
    const middle = round((low + high) / 2);
    return middle > low && middle < high ? middle : undefined;
  }

  /** In the order of execution. */
  #steps(): readonly RateStep[] {
    return this.#judged.map(({ step }) => step);
  }
}

function isNarrowFailure(step: RateStep | undefined): boolean {
  return step !== undefined && !step.sustained && step.achieved >= CLEAR_SHARE * step.offered;
}

function* chosenRates(best: number): Generator<number> {
  for (const share of SHARES) yield round(share * best);
  let rate = (SHARES.at(-1) ?? 1) * best;
  for (let i = 0; i < CLIMBS_MAX; i++) {
    rate *= CLIMB;
    yield round(rate);
  }
}

function round(rate: number): number {
  return Number(rate.toPrecision(DIGITS));
}
