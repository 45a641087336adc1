/** Runs cases with benchmark.js, which samples each repeatedly to estimate its mean. */
import Benchmark from 'benchmark';
import { formatNumber } from '../support/format.js';
import type { Row } from '../support/table.js';

export interface Settings {
  readonly smoke: boolean;
  /** Time per case. */
  readonly seconds: number;
}

/** One implementation of a suite's task. */
export interface Case {
  readonly name: string;
  /** How many items one run handles. */
  readonly items: number;
  /** Set for a synchronous case. */
  readonly run?: () => void;
  /** Set for an asynchronous case. */
  readonly runAsync?: () => Promise<void>;
  /** Releases the case's resources. */
  readonly close?: () => Promise<void>;
}

export interface Suite {
  readonly name: string;
  /** The unit of work, such as "request". */
  readonly item: string;
  /** Created lazily, so that other cases' threads and memory do not interfere. Ours comes first. */
  readonly cases: readonly (() => Case | Promise<Case>)[];
}

export interface Result {
  readonly name: string;
  /** Nanoseconds per item. */
  readonly ns: number;
  /** Half the width of the 95 % confidence interval of the mean, in percent of it. */
  readonly plusMinus: number;
  readonly samples: number;
}

/** Minimum duration of a sample in a smoke run. */
const SMOKE_SAMPLE_SECONDS = 0.002;

export async function runSuite({ cases }: Suite, settings: Settings): Promise<Result[]> {
  const results: Result[] = [];
  for (const make of cases) {
    const one = await make();
    try {
      results.push(await runCase(one, settings));
    } finally {
      await one.close?.();
    }
  }
  return results;
}

function runCase({ name, items, run, runAsync }: Case, { smoke, seconds }: Settings): Promise<Result> {
  const limits = smoke ? { minSamples: 3, maxTime: seconds, minTime: SMOKE_SAMPLE_SECONDS } : { maxTime: seconds };
  return new Promise((resolve, reject) => {
    const suite = new Benchmark.Suite();
    if (run !== undefined) suite.add(name, run, limits);
    else suite.add(name, (deferred) => runAsync?.().then(() => deferred.resolve(), reject), { ...limits, defer: true });
    suite.on('cycle', ({ target }) => {
      if (target.error !== undefined) {
        reject(target.error);
        return;
      }
      const { mean, rme, sample } = target.stats;
      resolve({ name, ns: (mean / items) * 1e9, plusMinus: rme, samples: sample.length });
    });
    suite.run({ async: true });
  });
}

/** Lines of a table; the last column compares with the first case, which is ours. */
export function rowsOf(item: string, results: readonly Result[]): Row[] {
  const base = results[0]?.ns ?? Number.NaN;
  const heading = ['', `ns per ${item}`, '+/-', 'per second', 'time / ours'];
  const rows = results.map(({ name, ns, plusMinus }) => [
    name,
    formatNumber(ns),
    `${plusMinus.toFixed(1)}%`,
    formatNumber(1e9 / ns),
    `${formatNumber(ns / base)}x`,
  ]);
  return [heading, ...rows];
}
