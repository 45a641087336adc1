/** The types by which a test controls an embedded server's time and data. */
import type { Span } from './span.js';

/**
 * The server's clock, by which keys expire, waits for keys time out and `TIME` replies. Each method but `now` ends
 * `follow`.
 */
export interface Clock {
  /** Milliseconds since 1970. */
  now(): number;
  /** Lets milliseconds pass at once, or a duration such as `1h`. */
  advance(span: Span): void;
  /** A later time is like `advance`. With an earlier one, keys and waits keep the time that they have left. */
  set(time: Date | number): void;
  /** Stops the clock. It can still be advanced and set. */
  freeze(): void;
  /** Lets it run on from its time. */
  resume(): void;
  /** Takes the time from the global `Date` from now on, and so from a test runner's fake timers. */
  follow(): void;
}

/** A copy of a server's keys and functions in memory. Any embedded server can restore it, any number of times. */
export interface Snapshot {
  /** The number of keys. */
  readonly keys: number;
}
