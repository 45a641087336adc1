/** Preloaded into every server thread. Shifts `Date.now` by the offset in a file that system-clock.ts updates. */
import { readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

const POLL_MS = 5;

const { now } = Date;
let polledAt = Number.NEGATIVE_INFINITY;
let ahead = 0;

Date.now = () => {
  const at = performance.now();
  if (at - polledAt > POLL_MS) {
    polledAt = at;
    ahead = Number(readFileSync(process.env.CLOCK_FILE, 'utf8'));
  }
  return now() + ahead;
};
