import { replayCommand, type SimulationOptions } from './options.js';

/** A violated property. The message ends with the command that reproduces the failure. */
export class SimulationFailure extends Error {
  constructor(options: SimulationOptions, time: number, reason: string, trace: readonly string[]) {
    const lines = [`seed ${options.seed}, at ${time.toFixed(1)} ms: ${reason}`, ...trace, replayCommand(options)];
    super(lines.join('\n'));
  }
}

/** Thrown by a check that knows nothing of the run it is part of. */
class PropertyViolation extends Error {}

export function must(holds: boolean, reason: () => string): void {
  if (!holds) throw new PropertyViolation(reason());
}
