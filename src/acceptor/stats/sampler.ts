/** Samples the counters periodically, to compute rates over the last 1.5 seconds and peak memory use. */
import { totalmem } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { Counters } from './counters.js';

/** Rates are averaged over this many samples, as in Redis. */
const SAMPLES = 16;
/** Reading the process's memory costs as much as the rest of INFO. Redis samples it at this interval too. */
const MEMORY_MS = 100;

export interface Rates {
  readonly commandsPerSecond: number;
  readonly bytesInPerSecond: number;
  readonly bytesOutPerSecond: number;
}

interface Sample extends Omit<ReturnType<Counters['flow']>, 'reads'> {
  /** Milliseconds. */
  readonly at: number;
}

export class Sampler {
  readonly #counters: Counters;
  readonly #samples: Sample[] = [];
  #peakBytes = 0;
  #memory = { resident: 0, system: 0, at: Number.NEGATIVE_INFINITY };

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

  /** The bytes of the process's resident memory, and of the machine's memory. */
  get memory(): { readonly resident: number; readonly system: number } {
    const at = performance.now();
    if (at - this.#memory.at >= MEMORY_MS)
      this.#memory = { resident: process.memoryUsage.rss(), system: totalmem(), at };
    return this.#memory;
  }

  /** The largest data size seen in any sample. */
  get peakBytes(): number {
    this.#peakBytes = Math.max(this.#peakBytes, this.#counters.nodeBytes);
    return this.#peakBytes;
  }
}
