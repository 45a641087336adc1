import { expect, it } from 'vitest';
import { memoLast } from '../../../src/base/memo.js';

it('computes again only when an argument is another', () => {
  let calls = 0;
  const count = memoLast((_a: object, _b: number) => ++calls);
  const one = {};
  expect([count(one, 1), count(one, 1), count(one, 2), count({}, 2), count(one, 1)]).toEqual([1, 1, 2, 3, 4]);
});
