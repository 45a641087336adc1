/**
 * Measures a generator thread's busy time and its event loop stalls (from its own work, garbage collection or other
 * processes on the core).
 */
import { type EventLoopUtilization, performance } from 'node:perf_hooks';

const TICK_MS = 5;
/** The timer resolution. It is subtracted from a tick's delay; a remainder above it counts as a stall. */
const TOLERANCE_US = 1000;

export interface StallStatistics {
  /** Microseconds. */
  readonly longest: number;
  readonly count: number;
  readonly busy: number;
}

export class StallMeter {
  #timer: NodeJS.Timeout | undefined;
  #expected = 0;
  #longest = 0;
  #count = 0;
  #busy = 0;
  #loop: EventLoopUtilization = performance.eventLoopUtilization();
  /** A spinning event loop is never idle, so busy time then comes from `addBusy`. */
  readonly #spins: boolean;

  constructor(spins: boolean) {
    this.#spins = spins;
  }

  start(): void {
    this.#expected = performance.now() + TICK_MS;
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
    this.#loop = performance.eventLoopUtilization();
  }

  #tick(): void {
    const now = performance.now();
    const late = (now - this.#expected) * 1000 - TOLERANCE_US;
    if (late > TOLERANCE_US) {
      this.#count++;
      this.#longest = Math.max(this.#longest, late);
    }
    this.#expected = now + TICK_MS;
  }

  addBusy(micros: number): void {
    this.#busy += micros;
  }

  take(): StallStatistics {
    const loop = performance.eventLoopUtilization();
    const active = (loop.active - this.#loop.active) * 1000;
    this.#loop = loop;
    const statistics = { longest: this.#longest, count: this.#count, busy: this.#spins ? this.#busy : active };
    this.#longest = 0;
    this.#count = 0;
    this.#busy = 0;
    return statistics;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
