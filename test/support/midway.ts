/** Stops a long command between two of its steps. */
import { expect } from 'vitest';
import { FakeClock } from './fake-clock.js';
import { type Arg, request } from './resp.js';
import { Stack } from './stack.js';

/** Three readings of its clock use up a slice, so a job takes few steps per round. */
export function steppingStack(): Stack {
  return new Stack({ clock: new FakeClock(undefined, 0.1) });
}

/** Runs `meanwhile` after a command has become a job and before it ends. Returns the command's reply. */
export async function interrupt(stack: Stack, words: readonly Arg[], meanwhile: () => unknown): Promise<string> {
  const client = stack.connect();
  client.send(request(...words));
  for (let i = 0; i < 2; i++) stack.step();
  expect(stack.shards.some(({ exports }) => exports.suspendedBatches() !== 0)).toBe(true);
  await meanwhile();
  await stack.settle();
  return client.takeBytes().toString('latin1');
}
