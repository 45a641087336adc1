/** Durations, counted in buckets with upper bounds of 1, 1, 2, 4, 8... microseconds, as the engine counts them. */
import { STAT_SAMPLE_BUCKETS } from '../../engine/layout/stats.js';

export function bucketOf(micros: number): number {
  if (micros < 1) return 0;
  return Math.min(33 - Math.clz32(Math.min(Math.ceil(micros), 2 ** 31) - 1), STAT_SAMPLE_BUCKETS - 1);
}

export class Durations {
  readonly buckets: number[] = new Array<number>(STAT_SAMPLE_BUCKETS).fill(0);
  micros = 0;

  /** Counts `times` events, each of which took `micros`. */
  note(micros: number, times: number): void {
    const bucket = bucketOf(micros);
    this.buckets[bucket] = (this.buckets[bucket] as number) + times;
    this.micros += micros * times;
  }
}
