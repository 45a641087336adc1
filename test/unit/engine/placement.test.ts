/** The engine places keys by the bins of their slots. */
import { expect, it } from 'vitest';
import { shardOfSlot, slotOf } from '../../../src/base/slots.js';
import { Random } from '../../support/random.js';
import { Stack } from '../../support/stack.js';

it('agrees with the slots that clients compute, for any length and any braces', () => {
  const { internal } = new Stack({ shards: 7 });
  const random = new Random(1);
  for (let i = 0; i < 10_000; i++) {
    const key = random.bytes(random.below(70));
    for (let braces = random.below(5); braces > 0; braces--) key[random.below(key.length)] = random.pick([0x7b, 0x7d]);
    expect(internal.shardOf(key), key.toString('hex')).toBe(shardOfSlot(slotOf(key), 7));
  }
});

it.each(['#', 'key:#', 'user:#:name', '{user:#}:cart'])('spreads the keys %s evenly', (pattern) => {
  const slots = Array.from({ length: 10_000 }, (_, i) => slotOf(Buffer.from(pattern.replace('#', String(i)))));
  for (const shards of [2, 3, 4, 7, 8, 16, 32]) {
    const sizes = Array.from(
      { length: shards },
      (_, i) => slots.filter((slot) => shardOfSlot(slot, shards) === i).length,
    );
    expect((Math.max(...sizes) * shards) / slots.length, `${shards} shards`).toBeLessThan(1.1);
  }
});
