/** The clocks and timers of the directory lock, replaceable in tests. All times are in milliseconds. */
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';

export interface LockClock {
  /** Never goes back; may stand still while the machine is suspended. */
  monotonic(): number;
  /** Unix time. */
  wall(): number;
  pause(ms: number): Promise<void>;
  /** Starts an interval timer that does not keep the process alive. Returns a function that cancels it. */
  every(ms: number, call: () => void): () => void;
}

export const SYSTEM_CLOCK: LockClock = {
  monotonic: () => performance.now(),
  wall: Date.now,
  pause: (ms) => after(ms),
  every: (ms, call) => {
    const timer = setInterval(call, ms).unref();
    return () => clearInterval(timer);
  },
};
