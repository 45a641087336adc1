/** Helpers for tests of hashes and sets. */
import assert from 'node:assert/strict';
import { type Arg, bulkBytes, elementsOf } from './resp.js';
import type { Stack } from './stack.js';

/** Asserts the invariants of all values. Returns the number of nodes in use. */
export function checkValues({ shards }: Stack): number {
  return shards.reduce((nodes, { exports }) => nodes + exports.checkValues(), 0);
}

/** Lets idle shards free their garbage and compact their memory. */
export function housekeep({ shards }: Stack): void {
  for (const { exports } of shards) while (exports.housekeep() !== 0);
}

/** Removes all keys, and checks that no node is left. */
export async function expectNoLeak(stack: Stack): Promise<void> {
  checkValues(stack);
  await stack.line('FLUSHALL');
  housekeep(stack);
  assert.equal(checkValues(stack), 0, 'nodes have leaked');
}

/** The strings of an array reply. */
export function stringsOf(reply: string | Buffer): string[] {
  const bytes = typeof reply === 'string' ? Buffer.from(reply, 'latin1') : reply;
  return elementsOf(bytes).map((element) => bulkBytes(element).toString('latin1'));
}

export async function askStrings(stack: Stack, ...args: readonly Arg[]): Promise<string[]> {
  return stringsOf(await stack.ask(...args));
}

/** `count` names: the prefix with 0, 1, 2, ... */
export function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i}`);
}
