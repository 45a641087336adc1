/**
 * During recovery, short entries of plain writes come with the units around them, and run on locked shards. Sending each
 * through the commit rings would cost a round trip between threads. No client reads or waits for a reply meanwhile.
 */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import { DIRECT_IN, DIRECT_OUT, DIRECT_OUT_SIZE } from '../../../engine/layout/memory.js';
import { silence } from '../../../rings/messages/commit.js';
import { readSections } from '../../../rings/messages/log-entry.js';
import { AGAIN } from '../scheduler/unit.js';
import { NO_RESULTS, type Outcome } from './outcome.js';

/** The work of a LOG_BATCHES or LOG_TICK entry. It returns AGAIN while a shard's thread has to finish a job. */
export function replayOf(
  ports: readonly ShardPort[],
  data: Uint8Array,
  nowMs: number,
): () => Steps<Outcome | typeof AGAIN> {
  const sections = readSections(data).map((section) => ({ ...section }));
  for (const { start, end } of sections) silence(data, start, end);
  return () => replay(ports, data, sections, nowMs);
}

/** Advances the `start` of each section. */
function* replay(
  ports: readonly ShardPort[],
  data: Uint8Array,
  sections: readonly { readonly shard: number; start: number; readonly end: number }[],
  nowMs: number,
): Steps<Outcome | typeof AGAIN> {
  for (const section of sections) {
    const port = ports[ports.length === 1 ? 0 : section.shard] as ShardPort;
    section.start += run(port, data.subarray(section.start, section.end), nowMs);
    if (port.engine.exports.suspendedLogged() !== 0) return AGAIN;
  }
  yield;
  return NO_RESULTS;
}

/** Returns the bytes consumed. */
function run(port: ShardPort, batches: Uint8Array, nowMs: number): number {
  const { bytes, exports } = port.engine;
  const end = DIRECT_IN + batches.length;
  let at = DIRECT_IN;
  bytes.set(batches, at);
  while (at < end && exports.suspendedLogged() === 0) {
    port.meter.execute(at, end, DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE, nowMs);
    at = exports.consumed() >>> 0;
  }
  port.passKeyNotes();
  return at - DIRECT_IN;
}
