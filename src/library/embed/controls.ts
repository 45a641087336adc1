/** The types by which a test controls an embedded server's time, data and faults. */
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

/** What goes wrong in production. The clients of `server.client()` see none of it. */
export interface Faults {
  /** Ends all connections, and refuses new ones with ECONNREFUSED. The data stays. */
  down(): Promise<void>;
  /** Accepts connections again, at the same addresses. */
  up(): Promise<void>;
  /** Ends all connections. Clients can connect again at once. */
  dropConnections(): void;
  /** Commands run at once, and their replies are this late, in real time. 0 ends that, and sends the waiting replies. */
  delay(span: Span): void;
  /** Refuses the next command without running it. `error` begins with its code, as in `READONLY no writes`. */
  failNext(error?: string, options?: FailOptions): void;
  /** Refuses keys of several slots in one command, transaction or script, as Redis Cluster does. `false` ends that. */
  crossSlot(isOn?: boolean): void;
  /** Ends all faults, and keeps the data. */
  clear(): Promise<void>;
}

export interface FailOptions {
  /** Such as `set` or `script load`. The default is any but MULTI, DISCARD and those that manage a connection. */
  readonly command?: string;
  /** How many commands fail: 1 by default, and up to `Infinity`. */
  readonly times?: number;
}
