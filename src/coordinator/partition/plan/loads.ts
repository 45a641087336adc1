/** The load of each bin over time, whichever group reports it. */
import type { BinLoad } from '../protocol/report.js';
import { upGroups, type View } from './view.js';

/** A leader that has just got a bin, or has just been elected, has yet to measure its size, and its rate of requests. */
const SIZE_SETTLE_MS = 2500;
const RATE_SETTLE_MS = 15_000;
/** The time constant of the request rates. A burst is not worth a move. */
const SMOOTHING_MS = 20_000;

interface Entry {
  /** The leader that reports the bin, and since when. */
  readonly source: string;
  readonly since: number;
  load: BinLoad | undefined;
}

export class Loads {
  readonly #entries = new Map<number, Entry>();
  #at: number | undefined;

  note(view: View, now: number): void {
    const weight = 1 - Math.exp(((this.#at ?? now) - now) / SMOOTHING_MS);
    this.#at = now;
    for (const { bins, report } of upGroups(view)) {
      const { leader = '', bins: loads = [] } = report ?? {};
      const owned = new Set(bins);
      for (const reported of loads.filter(({ bin }) => owned.has(bin))) {
        const entry = this.#entryOf(reported.bin, leader, now);
        const { load, since } = entry;
        if (now - since < SIZE_SETTLE_MS && load !== undefined) continue;
        const before = (load ?? reported).requests;
        const step =
          now - since < RATE_SETTLE_MS ? Math.max(0, reported.requests - before) : reported.requests - before;
        entry.load = { ...reported, requests: before + weight * step };
      }
    }
  }

  #entryOf(bin: number, source: string, now: number): Entry {
    let entry = this.#entries.get(bin);
    if (entry?.source !== source) {
      entry = { source, since: now, load: entry?.load };
      this.#entries.set(bin, entry);
    }
    return entry;
  }

  /** Undefined until the bin has been measured. */
  of(bin: number): BinLoad | undefined {
    return this.#entries.get(bin)?.load;
  }
}
