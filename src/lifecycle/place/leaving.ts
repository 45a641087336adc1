/** What a node without a disk does before its shutdown (shutdown.ts). It serves its clients meanwhile. */
import { setTimeout as after } from 'node:timers/promises';
import { monotonic } from '../../base/system/clocks.js';
import type { ServerParts } from '../wiring/index.js';

/** The parts of `shutdown-timeout` by which the bins must have gone, and the requests of other nodes. */
const HAND_OVER_PART = 0.8;
const FORWARDED_PART = 0.85;
const POLL_MS = 20;

export async function leaveRoster({ groups, routing, pause }: ServerParts, limitMs: number): Promise<void> {
  const until = monotonic() + FORWARDED_PART * limitMs;
  const round = (): Promise<void> => after(groups.links.times.roundMs, undefined, { ref: false });
  pause.end();
  const announced = Promise.race([groups.standing.keeper?.announceStop(), round()]);
  const keys = await groups.membership.handOver(HAND_OVER_PART * limitMs);
  if (keys === 'the hottest') void groups.standing.keeper?.announceStop(true);
  if (keys !== undefined) {
    // Other nodes have sent requests until they heard of the last move, and may still be connecting for some.
    const quietAt = monotonic() + groups.links.times.roundMs;
    while ((monotonic() < quietAt || routing.incoming.areBusy) && monotonic() < until) await after(POLL_MS);
  }
  await announced;
}
