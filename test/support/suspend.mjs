/** Preloaded into every server thread. Holds the monotonic clocks back by the milliseconds in a file, as a suspend does. */
import { readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

const missedMs = () => Number(readFileSync(process.env.SUSPEND_FILE, 'utf8'));
const now = performance.now.bind(performance);

Object.getPrototypeOf(performance).now = () => {
  // The process may be stopped between the two readings.
  for (;;) {
    const [missed, time] = [missedMs(), now()];
    if (missed === missedMs()) return time - missed;
  }
};
