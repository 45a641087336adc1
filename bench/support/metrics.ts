/** Collects a benchmark's metrics, each with one sample per server and round. */
import type { Unit } from './format.js';
import { attempt } from './run.js';
import type { Sample } from './statistics.js';

export interface MetricInfo {
  /**
   * `section/case/quantity/generator`. A quantity that starts with `generator` describes the load generator, not the
   * server.
   */
  readonly id: string;
  /** The table heading. `label` is the row. */
  readonly group: string;
  readonly label: string;
  readonly unit: Unit;
  /** Overrides the direction implied by the unit. */
  readonly better?: 'more' | 'less';
}

export interface Metric extends MetricInfo {
  /** By server, then by round. */
  readonly samples: Record<string, Sample[]>;
  /** Servers for which the load generator, not the server, was the limit. */
  readonly bounded: string[];
}

export class Metrics {
  readonly #metrics = new Map<string, Metric>();
  /** Messages of failed runs and consistency checks. */
  readonly failures: string[] = [];

  add(text: MetricInfo, server: string, round: number, value: number | undefined): void {
    if (value !== undefined && !Number.isFinite(value)) {
      this.failures.push(`${text.id}, ${server}: ${value} is not a finite number`);
      return;
    }
    const metric = this.#metrics.get(text.id) ?? { ...text, samples: {}, bounded: [] };
    this.#metrics.set(text.id, metric);
    metric.samples[server] ??= [];
    metric.samples[server][round] = value;
  }

  markBounded(id: string, server: string): void {
    const bounded = this.#metrics.get(id)?.bounded;
    if (bounded !== undefined && !bounded.includes(server)) bounded.push(server);
  }

  /** Runs one measurement. An error is recorded in `failures` and does not stop the benchmark. */
  attempt(what: string, measure: () => Promise<void>): Promise<void> {
    return attempt(this.failures, what, measure);
  }

  /** Nothing was measured, and nothing has failed. */
  get isEmpty(): boolean {
    return this.#metrics.size === 0 && this.failures.length === 0;
  }

  all(): Metric[] {
    return [...this.#metrics.values()];
  }

  get(id: string): Metric | undefined {
    return this.#metrics.get(id);
  }
}
