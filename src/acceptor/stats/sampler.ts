/** Samples the counters periodically, to compute rates over the last 1.5 seconds and peak memory use. */
import type { Counters } from './counters.js';

/** Rates are averaged over this many samples, as in Redis. */
const SAMPLES = 16;

export interface Rates {
  readonly commandsPerSecond: number;
  readonly bytesInPerSecond: number;
  readonly bytesOutPerSecond: number;
}

interface Sample extends ReturnType<Counters['flow']> {
  /** Milliseconds. */
  readonly at: number;
}

export class Sampler {
  readonly #counters: Counters;
  readonly #samples: Sample[] = [];
  #peakBytes = 0;

  constructor(counters: Counters) {
    this.#counters = counters;
  }

  /** To be called about ten times a second; `at` is in milliseconds. */
  tick(at: number): void {
    const { commands, bytesIn, bytesOut } = this.#counters.flow();
    this.#samples.push({ at, commands, bytesIn, bytesOut });
    if (this.#samples.length > SAMPLES) this.#samples.shift();
    this.#peakBytes = Math.max(this.#peakBytes, this.#counters.nodeBytes);
  }

  /** Resets the rates but keeps the peak. */
  reset(): void {
    this.#samples.length = 0;
  }

  get rates(): Rates {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)];
    const ms = first === undefined || last === undefined ? 0 : last.at - first.at;
    const rate = (of: (sample: Sample) => number) =>
      ms <= 0 ? 0 : Math.max(0, ((of(last as Sample) - of(first as Sample)) * 1000) / ms);
    return {
      commandsPerSecond: rate(({ commands }) => commands),
      bytesInPerSecond: rate(({ bytesIn }) => bytesIn),
      bytesOutPerSecond: rate(({ bytesOut }) => bytesOut),
    };
  }

  /** The largest data size seen in any sample. */
  get peakBytes(): number {
    this.#peakBytes = Math.max(this.#peakBytes, this.#counters.nodeBytes);
    return this.#peakBytes;
  }
}
