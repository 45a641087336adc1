/** Detects the resources available to this process. */
import { availableParallelism, totalmem } from 'node:os';
import { groupLimits } from './control-groups.js';

/** The host properties that defaults depend on. Tests supply their own. */
export interface Machine {
  /** Threads that can run at the same time. */
  readonly cores: number;
  /** The machine's memory, or the container's if that is less. */
  readonly memoryBytes: number;
  /** The working directory. */
  readonly directory: string;
}

/** This machine, reduced to the process's cgroup limits. */
export function thisMachine(): Machine {
  const limits = groupLimits();
  return {
    // Node.js misses the CPU quotas of cgroups v1.
    cores: Math.max(1, Math.min(availableParallelism(), Math.floor(limits.cores))),
    memoryBytes: Math.min(memoryWithin(totalmem(), process.constrainedMemory()), limits.memoryBytes),
    directory: process.cwd(),
  };
}

/** Without a limit, Node returns 0, undefined or a huge number, depending on version and platform. */
export function memoryWithin(total: number, limit: number | undefined): number {
  return limit !== undefined && limit > 0 ? Math.min(total, limit) : total;
}
