import { describe, expect, it } from 'vitest';
import { parkedReads } from '../../../support/parked-reads.js';

it("fails a client's read that gets its index from another leader, which has the slot locks", () => {
  const reads = parkedReads();
  const errors: unknown[] = [];
  for (const senders of [[{}], [{}], [{ readsStale: true }], []])
    reads.park(senders as never, (error) => errors.push(error));
  reads.allow({ type: 'reads', number: 1, positions: [] });
  reads.noteSuccessor(({ readsStale }) => !readsStale);
  reads.allow({ type: 'reads', number: 4, positions: [] });
  expect(errors).toEqual([undefined, 'TRYAGAIN this node was replaced as the leader', undefined, undefined]);
});

describe('a released read', () => {
  it.each(['before', 'after'])(
    'covers earlier requests only until one of them writes, %s its release',
    async (when) => {
      let writes = 0;
      const reads = parkedReads({ arrivalOf: () => 9, earlierWrites: () => writes });
      const released = reads.wait();
      if (when === 'before') writes++;
      reads.allow({ type: 'reads', number: 1, positions: [] });
      await released;
      expect(reads.covers(8)).toBe(when === 'after');
      if (when === 'after') writes++;
      expect(reads.covers(8)).toBe(false);
    },
  );
});
