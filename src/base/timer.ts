/** The longest delay of a Node timer, 24.8 days. A longer one fires after 1 ms. */
export const TIMER_MAX_MS = 2 ** 31 - 1;

/** Converts seconds to a timer delay, capped at the maximum. */
export function timerMs(seconds: number): number {
  return Math.min(seconds * 1000, TIMER_MAX_MS);
}
