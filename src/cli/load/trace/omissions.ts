/** Counts what a replay leaves out or makes up, and warns if that is enough to change its result. */
import { countText, shareText } from '../show/numbers.js';
import { type TraceRequest, YEAR_SECONDS } from './request.js';
import { STEP_BACK_SECONDS } from './sort.js';

/** A smaller share of the requests or reads cannot move the miss ratio by a point. */
export const SHARE_THAT_MATTERS = 0.01;
const PADDED_SHARE_MAX = 0.05;
/** A trace chooses the names of its commands, so their number and length are capped. */
const REASONS_MAX = 50;
const REASON_LENGTH = 40;
const REASONS_NAMED = 3;

export class Omissions {
  readonly skipped = new Map<string, number>();
  readonly notes = new Set<string>();
  /** The reasons of the skipped requests that would have read or changed data. */
  readonly #relevant = new Set<string>();
  #requests = 0;
  #bytes = 0;
  #latest = 0;
  /** How many requests are far older than one before them, and the line of the first. */
  #unordered = 0;
  #unorderedLine = 0;
  /** The first line that is over a year later than all before it. */
  #leapLine: number | undefined;

  count({ weight, time, line }: TraceRequest): void {
    if (this.#requests++ > 0 && time > this.#latest + YEAR_SECONDS) this.#leapLine ??= line;
    this.#bytes += weight;
    this.#latest = Math.max(this.#latest, time);
    if (time < this.#latest - STEP_BACK_SECONDS && this.#unordered++ === 0) this.#unorderedLine = line;
  }

  skip(reason: string, matters: boolean): void {
    const short = reason.slice(0, REASON_LENGTH);
    const name = this.skipped.has(short) || this.skipped.size < REASONS_MAX ? short : 'others';
    this.skipped.set(name, (this.skipped.get(name) ?? 0) + 1);
    if (matters) this.#relevant.add(name);
  }

  warnings(paddedBytes: number): string[] {
    const warnings = [...this.notes];
    const reasons = [...this.skipped].filter(([name]) => this.#relevant.has(name)).sort(([, a], [, b]) => b - a);
    const skipped = reasons.reduce((sum, [, count]) => sum + count, 0);
    if (skipped > SHARE_THAT_MATTERS * this.#requests) {
      const named = reasons.slice(0, REASONS_NAMED).map(([name, count]) => `${countText(count)} ${name}`);
      const share = shareText(skipped / (skipped + this.#requests));
      warnings.push(`${share} of the requests for data were skipped, above all ${named.join(', ')}`);
    }
    if (paddedBytes > PADDED_SHARE_MAX * this.#bytes) {
      warnings.push(
        `MONITOR has shortened long values, so ${shareText(Math.min(paddedBytes / this.#bytes, 1))} of the bytes are made up; the real ones may compress better`,
      );
    }
    if (this.#unordered > SHARE_THAT_MATTERS * this.#requests) {
      warnings.push(
        `the time goes back at line ${this.#unorderedLine}, and the requests were sent in the order of the lines: --order time sorts them, but a long or piped trace must be sorted first`,
      );
    }
    if (this.#leapLine !== undefined)
      warnings.push(
        `the time leaps by over a year at line ${this.#leapLine}, so some times are wrong or have another unit`,
      );
    return warnings;
  }
}
