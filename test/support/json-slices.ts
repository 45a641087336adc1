/** Sets how much a JSON command does before it becomes a job, and in each step. */
import type { Stack } from './stack.js';

export const UNSLICED = 2 ** 32 - 1;

export function withSlices(stack: Stack, atOnce: number, perStep: number): Stack {
  for (const { exports } of stack.shards) exports.setJsonSlices(atOnce, perStep);
  return stack;
}

/** Every command that does any work is a job, and pauses wherever it can. */
export const inTinySteps = (stack: Stack): Stack => withSlices(stack, 0, 0);
