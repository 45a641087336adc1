import type { RingMemory } from '../../../src/rings/ring.js';

const DATA = 128;

/** A small ring whose positions start at `from`, so that tests can reach the wraparound at 2^32. */
export function ringMemory(capacity: number, from = 0, buffer = new SharedArrayBuffer(DATA + capacity)): RingMemory {
  const words = new Int32Array(buffer);
  words[0] = from | 0;
  words[16] = from | 0;
  return { words, head: 0, tail: 64, data: DATA, capacity };
}
