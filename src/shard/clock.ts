/** The clock of a shard's thread. */
import { performance } from 'node:perf_hooks';
import { SharedClock } from '../ring/shared-clock.js';
import type { Clock } from './duty-cycle.js';

/** Reads the server's time from a memory's control words. */
export function serverClock(memory: WebAssembly.Memory): Clock {
  return { now: new SharedClock([memory]).now, elapsed: () => performance.now() };
}
