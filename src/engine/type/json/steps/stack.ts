/**
 * Pauses and resumes calls in the stepped copy (mode.ts). The build rewrites each of its functions that may reach
 * `pause`, so that it can save its locals and return, and later find back to its place (scripts/engine/coroutines.mjs).
 * No function of another folder may be among the paused calls, unless it is inlined.
 */

@external("asyncify", "start_unwind")
declare function startUnwind(stack: SavedCalls): void;
@external("asyncify", "stop_unwind")
declare function stopUnwind(): void;
@external("asyncify", "start_rewind")
declare function startRewind(stack: SavedCalls): void;
@external("asyncify", "stop_rewind")
declare function stopRewind(): void;

/** These copy all globals of the stepped copy. */
export declare function saveGlobals(to: usize): void;
export declare function loadGlobals(from: usize): void;
export const GLOBALS_BYTES: u32 = 768;

/** The first two fields are Asyncify's: the unused part of the space for locals. */
@unmanaged
export class SavedCalls {
  top: usize;
  end: usize;
  isPaused: bool;
}

export type Body = (a: usize, b: usize, c: usize) => void;

let running: SavedCalls = changetype<SavedCalls>(0);

/** Resuming calls this a second time. */
export function pause(): void {
  running.isPaused = !running.isPaused;
  if (running.isPaused) startUnwind(running);
  else stopRewind();
}

/** Calls or resumes `body`, until it returns or pauses. */
export function runUntilPause(stack: SavedCalls, body: Body, a: usize, b: usize, c: usize): void {
  running = stack;
  if (stack.isPaused) startRewind(stack);
  body(a, b, c);
  if (stack.isPaused) stopUnwind();
}
