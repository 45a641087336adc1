/** Runs the load generator in this process. It is imported from dist/, because its worker threads load from there. */
import { readFileSync } from 'node:fs';
import { parseLoad } from '../../../src/cli/load/options/parse.js';
import type { Plan } from '../../../src/cli/load/plan/plan.js';
import { medianOf } from '../../../src/cli/load/result/cells.js';
import type { ErrorCount, LoadResult } from '../../../src/cli/load/result/result.js';
import type { Outcome, RunObserver } from '../../../src/cli/load/run/observer.js';
import { soon } from '../wait.js';

/** The plan of a command line. */
export function planOf(...args: readonly (string | number)[]): Plan {
  const request = parseLoad(args.map(String), {
    variables: {},
    readFile: (path) => readFileSync(path, 'utf8'),
    cores: 2,
    randomSeed: () => 4711,
  });
  if (request.kind !== 'run' && request.kind !== 'sweep') throw new Error(JSON.stringify(request));
  return request.plan;
}

const RUN = new URL('../../../dist/cli/load/run/run.js', import.meta.url).href;
/** Only a run that hangs takes longer. */
const DEADLINE_MS = 110_000;
/** A long default timeout, so that a busy machine does not make requests fail. */
const LONG_TIMEOUT = ['--timeout', '100s'];

export async function runPlan(plan: Plan, observer: Partial<RunObserver> = {}): Promise<Outcome> {
  const { runPlan: run } = (await import(RUN)) as typeof import('../../../src/cli/load/run/run.js');
  return soon(run(plan, { signal: new AbortController().signal, ...observer }), DEADLINE_MS);
}

/** Runs a command line, without warm-up unless it specifies one. */
export async function load(...args: readonly (string | number)[]): Promise<LoadResult> {
  const warmup = args.includes('--warmup') || args.includes('-n') ? [] : ['--warmup', '0'];
  const timeout = args.includes('--timeout') ? [] : LONG_TIMEOUT;
  return (await runPlan(planOf(...args, ...warmup, ...timeout))).result;
}

/** Progress of a run, updated every second. */
export interface Seen {
  errors: number;
  succeeded: number;
}

/** A run that lasts until `act` is done, however long that takes on this machine. */
export async function loadWhile(
  args: readonly (string | number)[],
  act: (seen: Readonly<Seen>) => Promise<void>,
): Promise<LoadResult> {
  const seen: Seen = { errors: 0, succeeded: 0 };
  const stop = new AbortController();
  const timeout = args.includes('--timeout') ? [] : LONG_TIMEOUT;
  const run = runPlan(planOf(...args, '--duration', '1h', '--warmup', 0, ...timeout), {
    signal: stop.signal,
    onProgress({ errors, point }) {
      seen.errors = errors;
      seen.succeeded += point?.succeeded ?? 0;
    },
  });
  const endedBefore = run.then(({ result }) => {
    if (!stop.signal.aborted) throw new Error(`the run has ended by itself: ${result.failure}`);
  });
  try {
    await Promise.race([act(seen), endedBefore]);
  } finally {
    stop.abort();
    await run;
  }
  return (await run).result;
}

/** Number of errors of one kind. */
export function errorsOf({ errors }: LoadResult, kind: ErrorCount['kind']): number {
  return errors.filter((error) => error.kind === kind).reduce((sum, { count }) => sum + count, 0);
}

/** Lists inconsistencies between a result's counts. */
export function inconsistenciesOf(result: LoadResult): string[] {
  const { totals, operations, series } = result;
  const inconsistencies: string[] = [];
  const expect = (what: string, got: number, wanted: number) => {
    if (got !== wanted) inconsistencies.push(`${what}: ${got} instead of ${wanted}`);
  };
  // An interrupted run does not wait for all replies.
  const answered = totals.succeeded + totals.failed;
  expect('sent', result.end === 'interrupted' ? Math.min(totals.sent, answered) : totals.sent, answered);
  for (const field of ['sent', 'succeeded', 'failed', 'hits', 'misses', 'bytesSent', 'bytesReceived'] as const) {
    expect(
      `${field} of all operations`,
      operations.reduce((sum, one) => sum + one[field], 0),
      totals[field],
    );
  }
  const timeouts = errorsOf(result, 'timeout');
  expect('latencies', totals.latency.count, totals.succeeded + Math.min(timeouts, totals.failed));
  const inSeries = series.reduce((sum, { succeeded }) => sum + succeeded, 0);
  if (inSeries > totals.succeeded) inconsistencies.push(`${inSeries} in the series, ${totals.succeeded} in all`);
  return inconsistencies;
}

/** Number of measured requests that took longer than `ms`. */
export function countAbove({ intervals }: Outcome, ms: number): number {
  let count = 0;
  for (const { cells } of intervals) {
    for (let at = 0; at + 1 < cells.length; at += 2) {
      if (medianOf(cells[at] as number) > ms * 1000) count += cells[at + 1] as number;
    }
  }
  return count;
}
