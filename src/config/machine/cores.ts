/**
 * Divides the cores among the threads by where a request's CPU time goes. Reading and writing its socket takes about
 * four fifths, the main thread's work most of the rest, and the engine least. So half of the cores go to I/O threads and
 * a quarter to shards, which leaves a quarter for the main thread, the log and the kernel.
 */
import type { Machine } from './machine.js';

/** With fewer cores, I/O threads would take their time from the main thread, and add wake-ups. */
const IO_CORES_MIN = 4;
/** The main thread is fully busy with the requests of this many I/O threads over TLS, and of half as many without. */
const IO_THREADS_MAX = 6;

/** How many I/O threads the cores call for, beside the main thread. */
export function ioThreadsForCores({ cores }: Machine): number {
  return cores < IO_CORES_MIN ? 0 : Math.min(Math.floor(cores / 2), IO_THREADS_MAX);
}

/** How many shards the cores call for. The amount of data may call for more. */
export function shardsForCores({ cores }: Machine): number {
  return Math.floor(cores / 4);
}
