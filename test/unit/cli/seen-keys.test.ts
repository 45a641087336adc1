import { expect, it } from 'vitest';
import { SeenKeys } from '../../../src/cli/transfer/seen-keys.js';
import { Random } from '../../support/random.js';
import { codecEngine } from '../../support/snapshot.js';

it('detects duplicates exactly as a Set does', () => {
  const random = new Random(5);
  const seen = new SeenKeys(codecEngine());
  const known = new Set<string>();
  let wrong = 0;
  for (let i = 0; i < 100_000; i++) {
    const key = Buffer.from(`${'k'.repeat(random.below(20))}${random.below(60_000)}`);
    if (seen.add(key) === known.has(`${key}`)) wrong++;
    known.add(`${key}`);
  }
  expect(wrong).toBe(0);
  seen.clear();
  expect(seen.add(Buffer.from('k1'))).toBe(true);
  expect(seen.add(Buffer.from('k1'))).toBe(false);
});
