/** What the acceptor's engine asks when it charges a request. See engine/wire/account.ts. */
export interface GrowthImports {
  storedSize(shard: number, keyHash: number): number;
  bytesInFlight(): number;
}

/** The engine's exports for admitting writes to the log. */
export interface GrowthExports {
  /** Acceptor: see engine/wire/account.ts. */
  limitGrowth(isOn: boolean, allowance: number, most: number, largest: number, element: number, shared: number): void;
  chargedGrowth(): number;
  worstGrowth(): number;
  chargedCopies(): number;
  limitGrowthIn(database: number, allowance: number): void;
  limitTolerance(ofAll: number, ofOne: number): void;
  allowanceLeft(database: number): number;
  closeCharges(): void;
  releaseCharges(): void;
  valueBound(shard: number, keyHash: number): number;
  mayChargeCopies(copies: number): number;
  chargeCopies(copies: number): number;
  sizeCode(bytes: number): number;
  /** Shard, without ownership: its data if no keys shared their values. */
  unsharedBytes(): number;
  /** Shard, without ownership: an upper bound on the bytes that one value has outside its item. */
  largestValue(): number;
  /** The same for the keys with this hash. */
  largestAt(keyHash: number): number;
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
