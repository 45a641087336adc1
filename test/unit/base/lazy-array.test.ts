import { expect, it, vi } from 'vitest';
import { lazyArray } from '../../../src/base/lazy-array.js';

it('reads like the array of its elements', () => {
  const bounds = [undefined, -9, -2, 0, 1, 4, 9];
  const read = (all: readonly string[]) => [
    [...all],
    all.length,
    all[0],
    all[-1],
    all[4],
    [-5, -1, 0, 3, 4].map((i) => all.at(i)),
    all.map(Number),
  ];
  for (const from of bounds) {
    for (const to of bounds) {
      expect(read(lazyArray(String, 2, 6).slice(from, to))).toEqual(read(['2', '3', '4', '5'].slice(from, to)));
    }
  }
});

it('computes only the elements that are read', () => {
  const elementAt = vi.fn(String);
  const [first] = lazyArray(elementAt, 0, 1000).slice(5);
  expect([first, elementAt.mock.calls.length]).toEqual(['5', 1]);
});
