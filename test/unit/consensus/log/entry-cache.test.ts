import { expect, it } from 'vitest';
import { EntryCache } from '../../../../src/consensus/log/entry-cache.js';

it('keeps an oversized entry until the later ones fill the cache', () => {
  const cache = new EntryCache(100);
  const firsts = [10, 500, 60, 30, 30].map((bytes, i) => {
    cache.push({ index: i + 1, term: 1, kind: 1, data: new Uint8Array(bytes) });
    return cache.firstIndex;
  });
  expect(firsts).toEqual([1, 2, 2, 2, 3]);
});
