import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import type { Stack } from './stack.js';

/** Runs rounds in which a slice has only one step of a job, on a shard or on locked shards. */
export async function runShortSlices(stack: Stack, rounds: number): Promise<void> {
  let [shardMs, mainMs] = [stack.clock.elapsed(), performance.now()];
  const spies = [
    vi.spyOn(stack.clock, 'elapsed').mockImplementation(() => ++shardMs),
    vi.spyOn(performance, 'now').mockImplementation(() => ++mainMs),
  ];
  try {
    for (let round = 0; round < rounds; round++) await setImmediate(stack.step());
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
