import { constants, getPriority, setPriority } from 'node:os';

/** Adds to this thread's nice value. It does nothing except on Linux, since elsewhere that is the whole process's. */
export function lowerPriority(niceness: number): void {
  try {
    if (process.platform === 'linux') setPriority(Math.min(getPriority() + niceness, constants.priority.PRIORITY_LOW));
  } catch {
    // A sandbox may forbid it.
  }
}
