/** The parts that run transactions and scripts. */

import type { Units } from './scheduler/units.js';
import type { ScriptExecutor } from './scripts/executor.js';

export interface UnitParts {
  readonly units: Units;
  readonly executor: ScriptExecutor;
}
