/** Runs the steps of a sweep and detects when it must stop. */
import type { Plan } from '../plan/plan.js';
import type { LoadResult } from '../result/result.js';
import type { RunPlan } from '../run/observer.js';
import type { SweepObserver } from './observer.js';

/** How a phase of the sweep ended. */
export interface PhaseEnd {
  readonly end: 'complete' | 'interrupted' | 'failed';
  readonly failure?: string;
}

/** An interrupted step is reported only if it ran for at least this share of its time. */
const PARTIAL_MIN = 0.5;

export class StepRunner {
  readonly #plan: Plan;
  readonly #run: RunPlan;
  readonly #observer: SweepObserver;
  #first: LoadResult | undefined;

  constructor(plan: Plan, run: RunPlan, observer: SweepObserver) {
    this.#plan = plan;
    this.#run = run;
    this.#observer = observer;
  }

  /** The first step's result, even if it failed. It supplies the sweep's settings and machine. */
  get first(): LoadResult | undefined {
    return this.#first;
  }

  /** Always false before the first step, which is needed for its settings and handles the abort signal itself. */
  get interrupted(): boolean {
    return this.#first !== undefined && this.#observer.signal.aborted;
  }

  /** Only the first step gets the plan's preload and full warm-up. */
  async run(step: Plan): Promise<LoadResult> {
    const { preload, warmup } = this.#plan;
    const plan = this.#first === undefined ? { ...step, preload, warmup: Math.max(warmup, step.warmup) } : step;
    const { result } = await this.#run(plan, this.#observer);
    this.#first ??= result;
    return result;
  }
}

/** Whether a step's measurements can be reported. */
export function isUsable({ end, seconds }: LoadResult, planned: number): boolean {
  return end === 'complete' || (end === 'interrupted' && seconds >= PARTIAL_MIN * planned);
}

/** The end of the phase that this result causes, or undefined if the phase continues. */
export function endingOf({ end, failure }: LoadResult, where: string): PhaseEnd | undefined {
  if (end === 'failed') return { end, failure: `${where}: ${failure ?? 'the run could not go on'}` };
  return end === 'interrupted' ? { end } : undefined;
}
