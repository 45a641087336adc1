/** Configuration, server log and clocks: injected into every part of the main thread. */

import type { Logger } from '../base/logger/index.js';
import type { LiveConfig } from '../config/index.js';

export interface Environment {
  readonly config: LiveConfig;
  readonly log: Logger;
  /** Server time in Unix milliseconds. Keys expire by it. It never goes back, but may jump forward. */
  readonly now: () => number;
  /** Converts server time to wall-clock time, for display and for comparison with times from outside. */
  readonly toWallClock: (at: number) => number;
  /** Monotonic milliseconds, for durations and timeouts. */
  readonly elapsed: () => number;
  /** Monotonic fractional milliseconds, for waits for keys and delayed flushes. A test can freeze them with `now`. */
  readonly waitTime: () => number;
  readonly isFrozen: () => boolean;
}
