/** The parts that decide when work may run on the main thread. */

import type { Gate } from './gate.js';
import type { LongChanges } from './long-changes.js';
import type { Slices } from './slices.js';

export interface SchedulingParts {
  readonly gate: Gate;
  readonly longChanges: LongChanges;
  readonly slices: Slices;
}
