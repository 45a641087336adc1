/**
 * The latency monitor: records events that reach `latency-monitor-threshold`, in one series per event type.
 *
 *   command, fast-command   a request (fast-command if the command has the `fast` flag)
 *
 * Redis has more event types. Expiry and eviction are not events here: shards do that work in slices of 0.25 ms,
 * and no request waits for it to finish.
 */
import type { Command } from '../../config/commands/table.js';

/** As many as Redis keeps. */
const SAMPLES_MAX = 160;

interface LatencySample {
  /** Unix seconds. */
  readonly at: number;
  readonly ms: number;
}

export interface LatencySeries {
  /** The highest latency of each second, oldest first. */
  readonly samples: readonly LatencySample[];
  /** The highest latency since the last reset. */
  readonly worst: number;
}

interface Series extends LatencySeries {
  readonly samples: LatencySample[];
  worst: number;
}

export class LatencyMonitor {
  readonly #threshold: () => number;
  readonly #events = new Map<string, Series>();

  /** `threshold` is in milliseconds; 0 disables the monitor. */
  constructor(threshold: () => number) {
    this.#threshold = threshold;
  }

  /** Records a command if its duration reaches the threshold. `at` is in Unix milliseconds. */
  noteCommand(command: Command, at: number, micros: number): void {
    this.note(command.flags.has('fast') ? 'fast-command' : 'command', at, micros / 1000);
  }

  note(event: string, at: number, ms: number): void {
    const threshold = this.#threshold();
    if (threshold > 0 && ms >= threshold) this.#add(event, Math.floor(at / 1000), Math.floor(ms));
  }

  #add(event: string, at: number, ms: number): void {
    const series = this.#events.getOrInsertComputed(event, () => ({ samples: [], worst: 0 }));
    series.worst = Math.max(series.worst, ms);
    const last = series.samples.at(-1);
    if (last?.at === at) {
      series.samples[series.samples.length - 1] = { at, ms: Math.max(last.ms, ms) };
      return;
    }
    series.samples.push({ at, ms });
    if (series.samples.length > SAMPLES_MAX) series.samples.shift();
  }

  get events(): ReadonlyMap<string, LatencySeries> {
    return this.#events;
  }

  /** Deletes one event's series, or all series. Returns the number deleted. */
  reset(event?: string): number {
    if (event !== undefined) return this.#events.delete(event.toLowerCase()) ? 1 : 0;
    const count = this.#events.size;
    this.#events.clear();
    return count;
  }
}
