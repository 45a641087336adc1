/** Number formatting for INFO. */

/** Formats as `12.34%`, or `0.00%` if `whole` is 0. */
export function percentage(part: number, whole: number): string {
  return `${whole === 0 ? '0.00' : ((part / whole) * 100).toFixed(2)}%`;
}

/** Formats `a / b` with two decimals, or `0.00` if `b` is 0. */
export function ratio(a: number, b: number): string {
  return (b === 0 ? 0 : a / b).toFixed(2);
}

/** Formats microseconds as seconds, truncated to six decimals: `12.000034`. */
export function secondsOf(micros: number): string {
  return `${Math.floor(micros / 1e6)}.${String(Math.floor(micros % 1e6)).padStart(6, '0')}`;
}
