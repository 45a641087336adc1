/** The engine's exports for admitting writes to the log. */
export interface GrowthExports {
  /** Acceptor: see engine/wire/charge.ts. */
  limitGrowth(isOn: boolean, allowance: number, most: number, largest: number, element: number, shared: number): void;
  chargedGrowth(): number;
  worstGrowth(): number;
  unseenGrowth(): number;
  clearGrowth(): void;
  /** Shard, without ownership: an upper bound on the bytes that one value has outside its item. */
  largestValue(): number;
  /** The same for one string or element. */
  largestRun(): number;
  /** The same for a string that several keys share. */
  largestShared(): number;
  /** The same for the most contiguous free pages, but a lower bound. */
  longestFreeRun(): number;
  /** Shard, without ownership: see engine/memory/reads.ts. */
  keepAdmitted(pages: number): void;
  /** Acceptor: see engine/serial/gauge.ts. */
  beginGauge(payload: number, length: number): number;
  stepGauge(gauge: number): number;
  endGauge(gauge: number): number;
}
