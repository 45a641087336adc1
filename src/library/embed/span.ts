/** Durations in the embedding API. */
import { DURATION_EXPECTED, parseDuration } from '../../base/duration.js';

/** A duration: milliseconds, or a string such as `10s` or `1h`. */
export type Span = number | string;

/** Converts to milliseconds. Throws a RangeError if the duration is invalid. */
export function msOf(span: Span): number {
  const ms = typeof span === 'number' ? Math.round(span) : parseDuration(String(span));
  if (ms === undefined || !Number.isSafeInteger(ms) || ms < 0) {
    throw new RangeError(`'${span}' is no span of time: expected milliseconds or ${DURATION_EXPECTED}`);
  }
  return ms;
}

/** The same for an option that cannot be 0. */
export function positiveMs(span: Span, name: string): number {
  const ms = msOf(span);
  if (ms === 0) throw new RangeError(`${name} is at least 1 ms`);
  return ms;
}
