import { expect, it } from 'vitest';
import { copyInTurns, LargeEntryGrace } from '../../../src/consensus/large-entry.js';
import type { Entry } from '../../../src/consensus/raft/entry.js';

it('gives only a large entry time, by its size and until it is applied', () => {
  const grace = new LargeEntryGrace();
  const note = (index: number, byteLength: number) => grace.note([{ index, data: { byteLength } } as Entry], 0);
  note(1, 1e6);
  expect(grace.review(0, 1)).toBe(0);
  note(2, 100e6);
  note(3, 10e6);
  expect([grace.review(1, 9999), grace.review(1, 10_000), grace.review(2, 1)]).toEqual([100e6, 0, 0]);
});

it('lets other work run during a copy', async () => {
  const data = Buffer.alloc(2_500_000, 'abcdefg');
  const copying = copyInTurns(data);
  expect(await Promise.race([copying.then(() => 'copy'), new Promise((done) => setImmediate(done, 'other'))])).toBe(
    'other',
  );
  expect(data.equals(await copying)).toBe(true);
});
