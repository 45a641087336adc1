/**
 * Counts the steps and the allocated bytes of a run. The counts depend only on the program and its input, so replicas
 * end a script at the same point. A step is about one simple statement, 10 ns. Freed memory is not subtracted.
 */

/** How the host supervises a run. */
export interface Supervisor {
  /** Steps until the next check, below 2^30. Read at the start and after each check. */
  readonly interval: number;
  /** Every allocation that takes the total beyond this many bytes is preceded by a check. Read with `interval`. */
  readonly maxBytes: number;
  /** May throw to end the run. Lua can catch nothing but a LuaError. */
  check(steps: number, bytes: number): void;
  /** Called before the run may outgrow Node's default stack. A host that has no larger one must throw. */
  beforeDeepCall?(): void;
}

export const UNSUPERVISED: Supervisor = { interval: 2 ** 29, maxBytes: Number.POSITIVE_INFINITY, check(): void {} };

const BYTES_PER_STEP = 64;
/** Lists of arguments or results up to this length are not charged. */
export const SHORT_LIST = 64;
/** Half the real size: nearly all lists are garbage at once, but a frame can keep them. */
const LIST_VALUE_BYTES = 4;

/** Compiled code subtracts from `fuel` and calls `refuel` once it is negative. */
export const meter = { fuel: 0, granted: 0, bytes: 0, maxBytes: Number.POSITIVE_INFINITY, supervisor: UNSUPERVISED };

export function startMeter(supervisor: Supervisor): void {
  meter.supervisor = supervisor;
  meter.fuel = supervisor.interval | 0;
  meter.granted = meter.fuel;
  meter.bytes = 0;
  meter.maxBytes = supervisor.maxBytes;
}

/** Steps of the current or the last run. */
export function stepsUsed(): number {
  return meter.granted - meter.fuel;
}

/** Bytes allocated by the current or the last run. */
export function bytesUsed(): number {
  return meter.bytes;
}

export function refuel(): void {
  const { supervisor } = meter;
  const steps = stepsUsed();
  supervisor.check(steps, meter.bytes);
  meter.fuel = supervisor.interval | 0;
  meter.granted = steps + meter.fuel;
  meter.maxBytes = supervisor.maxBytes;
}

/** Charges work, before it is done. Fractions are dropped. */
export function step(count: number): void {
  meter.fuel -= count < 2 ** 29 ? count | 0 : 2 ** 29;
  if (meter.fuel < 0) refuel();
}

/** Charges memory, and the steps to fill it, before it is allocated. Tables charge for themselves. */
export function allocate(bytes: number): void {
  meter.bytes += bytes;
  meter.fuel -= bytes < 2 ** 30 ? (bytes / BYTES_PER_STEP) | 0 : 2 ** 24;
  if (meter.fuel < 0 || meter.bytes > meter.maxBytes) refuel();
}

/** Charges the memory of a list of arguments or results. */
export function allocateList(length: number): void {
  if (length > SHORT_LIST) allocate(LIST_VALUE_BYTES * length);
}
