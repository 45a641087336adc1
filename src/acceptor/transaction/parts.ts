/** The part of the server that keeps track of WATCH. */
import type { Watches } from './watches.js';

export interface WatchParts {
  readonly watches: Watches;
}
