/** The knee: the highest offered rate that a server sustains. */
import type { RateStep } from '../sweep/result.js';

/** All steps of one offered rate. */
interface Rate {
  readonly offered: number;
  /** The last sustained step at this rate. One success is enough. */
  readonly sustainedStep: RateStep | undefined;
}

/**
 * The sustained step with the highest rate such that all lower rates were sustained too, or undefined. A single failed
 * rate is ignored as noise if the next two higher rates were sustained. Steps may come in any order.
 */
export function findKnee(steps: readonly RateStep[]): RateStep | undefined {
  const rates = byRate(steps);
  let knee: RateStep | undefined;
  let hasIgnored = false;
  for (let i = 0; i < rates.length; i++) {
    const sustainedStep = rates[i]?.sustainedStep;
    if (sustainedStep !== undefined) knee = sustainedStep;
    else if (!hasIgnored && rates[i + 1]?.sustainedStep && rates[i + 2]?.sustainedStep) hasIgnored = true;
    else break;
  }
  return knee;
}

/** The lowest rate above `rate` that was tried and not sustained. */
export function lowestFailedAbove(steps: readonly RateStep[], rate: number): number | undefined {
  return byRate(steps).find(({ offered, sustainedStep }) => offered > rate && sustainedStep === undefined)?.offered;
}

/** The failed rate below the knee that was ignored as noise. */
export function ignoredRate(steps: readonly RateStep[]): number | undefined {
  const knee = findKnee(steps)?.offered ?? 0;
  return byRate(steps).find(({ offered, sustainedStep }) => offered < knee && sustainedStep === undefined)?.offered;
}

function byRate(steps: readonly RateStep[]): readonly Rate[] {
  const offered = [...new Set(steps.map((step) => step.offered))].sort((a, b) => a - b);
  return offered.map((rate) => ({
    offered: rate,
    sustainedStep: steps.findLast((step) => step.offered === rate && step.sustained),
  }));
}
