/** The parts that run transactions and scripts. */
import type { Ladder } from './scripts/executor.js';
import type { Units } from './scheduler/units.js';

export interface UnitParts {
  readonly units: Units;
  readonly ladder: Ladder;
}
