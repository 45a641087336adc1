/**
 * Returns the garbage of the start to the operating system. Loading code grows V8's young generation and leaves the
 * old one fragmented. V8's own memory reducer may take half a minute to notice.
 */
import { performance } from 'node:perf_hooks';
import { RUNTIME } from '../base/system/runtime.js';

const CHECK_MS = 500;
/** The thread is idle if it has worked for less than this fraction of the time since the last check. */
const IDLE_UTILIZATION = 0.05;
/** A thread that is busy for this many checks has other garbage, and a heap whose collection may take long. */
const CHECKS_MAX = 60;

/** Shrinks the main thread's heap once, as soon as it is idle. That blocks it for two full collections. */
export function shrinkHeapWhenIdle(checksLeft = CHECKS_MAX): void {
  // Bun and Deno report every event loop as idle.
  if (RUNTIME !== 'Node.js') return;
  const before = performance.eventLoopUtilization();
  const check = (): void => {
    if (performance.eventLoopUtilization(before).utilization < IDLE_UTILIZATION) shrinkHeap();
    else if (checksLeft > 1) shrinkHeapWhenIdle(checksLeft - 1);
  };
  setTimeout(check, CHECK_MS).unref();
}

/** Unlike `gc()`, the inspector's collection compacts the heap and unmaps free pages. The session opens no port. */
function shrinkHeap(): void {
  try {
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connect();
    // V8 holds a lock during the callback that disconnecting needs too.
    session.post('HeapProfiler.collectGarbage', () => setImmediate(() => session.disconnect()));
  } catch {
    // Node.js was built without the inspector, or its permission model forbids it. The heap stays as it is.
  }
}
