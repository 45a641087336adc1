/** A ring of the latest points, in memory of a fixed size: 4 bytes for each figure. */
import { type Point, SERIES, TOP_COMMANDS } from './series.js';

/** The figures, then a name's number and a rate for each command. NaN stands for unknown or none. */
const WIDTH = SERIES.length + 2 * TOP_COMMANDS;

export class Points {
  readonly #times: Float64Array;
  readonly #values: Float32Array;
  /** Bounded by the command table. */
  readonly #names: string[] = [];
  /** Points are numbered from 0. This is the number that the next one gets. */
  next = 0;

  constructor(capacity: number) {
    this.#times = new Float64Array(capacity);
    this.#values = new Float32Array(capacity * WIDTH);
  }

  /** The number of the oldest point that is still kept. */
  get first(): number {
    return Math.max(0, this.next - this.#times.length);
  }

  add(time: number, { figures, top }: Point): void {
    const slot = this.next++ % this.#times.length;
    this.#times[slot] = time;
    const row = this.#row(slot).fill(Number.NaN);
    let at = 0;
    for (const name of SERIES) row[at++] = figures[name] ?? Number.NaN;
    for (const [name, calls] of top) {
      if (!this.#names.includes(name)) this.#names.push(name);
      row[at++] = this.#names.indexOf(name);
      row[at++] = calls;
    }
  }

  /** A kept point: its time, its figures in the order of SERIES, and its commands' rates by name. */
  read(number: number): [time: number, figures: (number | null)[], top: Record<string, number | null>] {
    const slot = number % this.#times.length;
    const row = Array.from(this.#row(slot), rounded);
    const top: Record<string, number | null> = {};
    for (let at = SERIES.length; typeof row[at] === 'number'; at += 2) {
      top[this.#names[row[at] as number] as string] = row[at + 1] ?? null;
    }
    return [this.#times[slot] as number, row.slice(0, SERIES.length), top];
  }

  #row(slot: number): Float32Array {
    return this.#values.subarray(slot * WIDTH, (slot + 1) * WIDTH);
  }
}

/** Drops the digits that only lengthen the JSON. */
function rounded(value: number): number | null {
  if (Number.isNaN(value)) return null;
  return value >= 100 ? Math.round(value) : Math.round(value * 1000) / 1000;
}
