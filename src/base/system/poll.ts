/** For the few waits of a stopping server, whose conditions have no event. */
import { setTimeout as after } from 'node:timers/promises';
import { monotonic } from './clocks.js';

const POLL_MS = 5;

/** Resolves when the condition no longer holds, or at the time `until` of the monotonic clock. */
export async function pollWhile(holds: () => boolean, until = Number.POSITIVE_INFINITY): Promise<void> {
  while (holds() && monotonic() < until) await after(POLL_MS);
}
