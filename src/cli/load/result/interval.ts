/** Latencies of one operation in one second, as the load engine counts them (cells.ts). */
export interface IntervalCells {
  readonly operation: string;
  /** Milliseconds since 1970. */
  readonly startMs: number;
  readonly endMs: number;
  /** Pairs of index and count for the non-zero cells. */
  readonly cells: Uint32Array;
}
