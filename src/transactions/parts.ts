/** The parts that run transactions and scripts. */
import type { ScriptExecutor } from './scripts/executor.js';
import type { Units } from './scheduler/units.js';

export interface UnitParts {
  readonly units: Units;
  readonly executor: ScriptExecutor;
}
