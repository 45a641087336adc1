/** Turns the threads' failure counts and summaries into the result's errors, verification and datagram sections. */
import type { Plan } from '../plan/plan.js';
import { traceName } from '../plan/trace.js';
import type { Datagrams, ErrorCount, LoadResult, Verification } from '../result/result.js';
import { shareText } from '../show/numbers.js';
import { SHARE_THAT_MATTERS } from '../trace/omissions.js';
import { quoted } from '../trace/request.js';
import type { FailureCount, Summary } from '../worker/messages.js';

export class Findings {
  readonly #plan: Plan;
  readonly #failures: readonly FailureCount[];
  readonly #summaries: readonly Summary[];

  constructor(plan: Plan, failures: readonly FailureCount[], summaries: readonly Summary[]) {
    this.#plan = plan;
    this.#failures = failures;
    this.#summaries = summaries;
  }

  /** The reason in one line, or undefined if the run has not failed. */
  whyFailed({ sent, succeeded, failed }: LoadResult['totals']): string | undefined {
    const [first] = this.#failures;
    const { trace, requests } = this.#plan;
    const replay = this.#summaries[0]?.replay;
    if (trace !== undefined && replay?.failure !== undefined) return `${traceName(trace.file)}: ${replay.failure}`;
    if (this.#summaries.some(({ gaveUp }) => gaveUp)) {
      const why = first?.example ?? 'no answer';
      return `the server went away after ${sent}${requests === undefined ? '' : ` of ${requests}`} requests: ${why}`;
    }
    if (succeeded > 0) return undefined;
    if (failed > 0 || first !== undefined) return `no request succeeded: ${first?.example || first?.kind}`;
    if (trace === undefined || sent > 0) return 'no request was answered';
    const isWarmed = trace.warmupRequests > 0 || this.#plan.warmup > 0;
    return `${traceName(trace.file)} has no request to replay${isWarmed ? ' after the warm-up' : ''}`;
  }

  trace({ hits, misses }: LoadResult['totals']): Pick<LoadResult, 'trace'> {
    const replay = this.#summaries[0]?.replay;
    if (replay === undefined) return {};
    const { lines, skipped, unsizedMisses } = replay;
    const warnings = [...(replay.warnings ?? [])];
    const format = this.#plan.trace?.format;
    if (format?.kind === 'csv' && hits === 0 && misses > 0)
      warnings.push(
        `no read has hit: check that the column ${quoted(format.names[format.columns.key] ?? '')} has the keys`,
      );
    if (format?.kind === 'csv' && this.#plan.workload.files === undefined)
      warnings.push('the values are random bytes, which hides compression: give real ones with --values');
    if (format?.kind === 'monitor' && unsizedMisses > SHARE_THAT_MATTERS * (hits + misses)) {
      warnings.push(
        `${shareText(unsizedMisses / (hits + misses))} of the reads missed and were not filled: their keys never existed, are older than the recording, or are no plain strings`,
      );
    }
    return { trace: { lines, skipped, unsizedMisses, warnings } };
  }

  /** `seconds`: length of the measured period. */
  errors(seconds: number): ErrorCount[] {
    const unsent = this.#sum('unsent');
    const counts: ErrorCount[] = this.#failures
      .filter(({ kind }) => kind !== 'setup' && kind !== 'preload')
      .map(({ kind, code, count, example, firstAt }) => ({
        kind: kind as ErrorCount['kind'],
        ...(code === '' ? {} : { code }),
        count,
        example,
        firstAt: firstAt / 1e6,
      }));
    if (unsent > 0) {
      const example = 'requests that were due and found no connection until the end';
      counts.push({ kind: 'unsent', count: unsent, example, firstAt: seconds });
    }
    return counts;
  }

  verification(): Verification {
    const wrong = this.#countOf('wrong value');
    const stale = this.#countOf('stale value');
    const missing = this.#countOf('missing value');
    const lost = this.#countOf('timeout') + this.#countOf('reset') + this.#countOf('protocol');
    const checked = this.#sum('checked');
    return { checked, wrong, stale, missing, lost, passed: checked > 0 && wrong + stale + missing + lost === 0 };
  }

  datagrams(): Datagrams {
    return {
      sent: this.#sum('sent'),
      lost: this.#sum('lost'),
      duplicates: this.#sum('duplicates'),
      late: this.#sum('late'),
      strange: this.#sum('strange'),
    };
  }

  #sum(field: Exclude<keyof Summary, 'gaveUp' | 'replay'>): number {
    return this.#summaries.reduce((sum, summary) => sum + summary[field], 0);
  }

  #countOf(kind: FailureCount['kind']): number {
    return this.#failures.reduce((sum, failure) => sum + (failure.kind === kind ? failure.count : 0), 0);
  }
}
