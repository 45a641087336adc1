/** Splits a round's bytes into chunks and decides what the server does between them. */
import type { Random } from '../support/random.js';
import type { Stack } from '../support/stack.js';
import type { TestClient } from '../support/test-client.js';

/** Split offsets: none, a few random ones, or many adjacent ones. */
function cuts(random: Random, length: number): number[] {
  const kind = random.below(4);
  if (kind === 0) return [];
  if (kind < 3) return Array.from({ length: 1 + random.below(6) }, () => random.below(length)).sort((a, b) => a - b);
  const from = random.below(length);
  return Array.from({ length: Math.min(40, length - from) }, (_, i) => from + i);
}

/** Splits bytes into one or more non-empty chunks. */
export function cutUp(random: Random, bytes: Buffer): Buffer[] {
  if (bytes.length === 0) return [];
  const ends = [...cuts(random, bytes.length), bytes.length];
  return ends.map((end, i) => bytes.subarray(ends[i - 1] ?? 0, end)).filter((chunk) => chunk.length !== 0);
}

/** Sends the chunks with random server steps in between. Does not wait for replies. */
export function deliver(random: Random, stack: Stack, client: TestClient, bytes: Buffer): void {
  for (const chunk of cutUp(random, bytes)) {
    client.send(chunk);
    const kind = random.below(6);
    if (kind === 0) stack.dispatcher.turn();
    else if (kind === 1) stack.stepShard(random.below(stack.shards.length));
    else if (kind === 2) stack.step();
  }
}
