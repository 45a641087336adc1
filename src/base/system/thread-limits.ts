import type { ResourceLimits } from 'node:worker_threads';
import { leavesSpare, MEMORIES_GROW, NO_MORE_MEMORY } from './growing-memory.js';

/**
 * The `resourceLimits` that every thread needs. On Linux, V8 commits a thread's whole range for machine code at its
 * start: by default 512 MB, for the few that our threads use. It ends the process if the system refuses.
 */
export const THREAD_LIMITS = { codeRangeSizeMb: 32 } as const;

/** A new thread's heap, and what must remain for the other threads' heaps. */
const HEAPS_MB = 96;

/** Throws if the system would refuse such a thread's memory. */
export function checkRoomFor({ stackSizeMb = 0, codeRangeSizeMb = 0 }: ResourceLimits): void {
  if (MEMORIES_GROW && !leavesSpare((stackSizeMb + codeRangeSizeMb + HEAPS_MB) * 1024 ** 2))
    throw new RangeError(NO_MORE_MEMORY);
}
