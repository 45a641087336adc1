/** 32-bit serial numbers that wrap around. Comparisons are valid while two numbers are less than 2^31 apart. */
export function isAfter(number: number, other: number): boolean {
  return ((number - other) | 0) > 0;
}

/** The next number, skipping 0, which means "none". */
export function numberAfter(number: number): number {
  return (number + 1) >>> 0 || 1;
}
