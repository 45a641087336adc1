/** Collects a benchmark's metrics, each with one sample per server and round. */
import type { Unit } from './format.js';
import { attempt } from './run.js';
import type { Sample } from './statistics.js';

export interface FigureText {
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

export interface Figure extends FigureText {
  /** By server, then by round. */
  readonly samples: Record<string, Sample[]>;
  /** Servers for which the load generator, not the server, was the limit. */
  readonly bounded: string[];
}

export class Figures {
  readonly #figures = new Map<string, Figure>();
  /** Messages of failed runs and consistency checks. */
  readonly failures: string[] = [];

  add(text: FigureText, server: string, round: number, value: number | undefined): void {
    if (value !== undefined && !Number.isFinite(value)) {
      this.failures.push(`${text.id}, ${server}: ${value} is not a finite number`);
      return;
    }
    const figure = this.#figures.get(text.id) ?? { ...text, samples: {}, bounded: [] };
    this.#figures.set(text.id, figure);
    figure.samples[server] ??= [];
    figure.samples[server][round] = value;
  }

  markBounded(id: string, server: string): void {
    const bounded = this.#figures.get(id)?.bounded;
    if (bounded !== undefined && !bounded.includes(server)) bounded.push(server);
  }

  /** Runs one measurement. An error is recorded in `failures` and does not stop the benchmark. */
  attempt(what: string, measure: () => Promise<void>): Promise<void> {
    return attempt(this.failures, what, measure);
  }

  /** Nothing was measured, and nothing has failed. */
  get isEmpty(): boolean {
    return this.#figures.size === 0 && this.failures.length === 0;
  }

  all(): Figure[] {
    return [...this.#figures.values()];
  }

  get(id: string): Figure | undefined {
    return this.#figures.get(id);
  }
}
