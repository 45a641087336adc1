import { describe, expect, it } from 'vitest';
import { parkedReads } from '../../../support/parked-reads.js';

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
