/**
 * Keeps a run away from the end of the JavaScript stack, where V8 may abort the process and host code may stop halfway.
 * Within the SHALLOW limits, which a script cannot observe, a run fits Node's default stack with room to spare.
 */
import { meter } from './meter.js';

/** A frame with more variables is large, up to 16 kB. Others take up to 6 kB with their calls. */
export const SMALL_FRAME_VARIABLES = 100;
export const SHALLOW_DEPTH = 80;
export const SHALLOW_LARGE_DEPTH = 6;
/** The most arguments of all active calls together before `goDeep` is called. */
export const SHALLOW_ARGUMENTS = 8000;
const SHALLOW_NESTING = 200;

export function goDeep(): void {
  meter.supervisor.beforeDeepCall?.();
}

/** A native function that recurses over data calls this at each level. */
export function noteNesting(levels: number): void {
  if (levels > SHALLOW_NESTING) goDeep();
}
