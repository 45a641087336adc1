/** The parts that run transactions and scripts. */
import type { Ladder } from './ladder.js';
import type { Units } from './units.js';

export interface UnitParts {
  readonly units: Units;
  readonly ladder: Ladder;
}
