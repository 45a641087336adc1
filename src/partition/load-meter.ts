/** Turns a node's counters into the load of each bin. */
import type { BinLoad } from './protocol/report.js';
import type { BinSizes } from './bin-data.js';

/** The time constant of the smoothed request rates. */
const SMOOTHING_MS = 5000;

export class LoadMeter {
  #sizes: BinSizes = { keys: [], bytes: [], requests: [] };
  #rates: readonly number[] = [];
  #at: number | undefined;

  note(sizes: BinSizes, at: number): void {
    const ms = at - (this.#at ?? at);
    const weight = 1 - Math.exp(-ms / SMOOTHING_MS);
    this.#rates = sizes.requests.map((requests, bin) => {
      const rate = ms > 0 ? (1000 * Math.max(0, requests - (this.#sizes.requests[bin] ?? 0))) / ms : 0;
      const before = this.#rates[bin] ?? 0;
      return before + weight * (rate - before);
    });
    this.#sizes = sizes;
    this.#at = at;
  }

  get hasMeasured(): boolean {
    return this.#at !== undefined;
  }

  loadOf(bin: number): BinLoad {
    const { keys, bytes } = this.#sizes;
    return { bin, keys: keys[bin] ?? 0, bytes: bytes[bin] ?? 0, requests: Math.round(this.#rates[bin] ?? 0) };
  }
}
