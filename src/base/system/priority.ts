import { constants, getPriority, setPriority } from 'node:os';

const { PRIORITY_LOW } = constants.priority;

/** Adds to this thread's nice value. It does nothing except on Linux, since elsewhere that is the whole process's. */
export function lowerPriority(niceness: number): void {
  if (process.platform !== 'linux') return;
  try {
    const wanted = getPriority() + niceness;
    setPriority(Math.min(wanted, PRIORITY_LOW));
  } catch {
    // A sandbox may forbid it.
  }
}
