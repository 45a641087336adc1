import { expect, it } from 'vitest';
import { TimeShare } from '../../../src/base/time-share.js';

it.each([
  ['frequent work, and then counts anew', 10, 1, [3, 7]],
  ['no work that is spread out', 400, 1, []],
  ['no few pieces that were interrupted', 400, 300, []],
])('reports %s', (_, everyMs, ms, expected) => {
  const share = new TimeShare(4, 1);
  expect([...Array(10).keys()].filter((i) => share.isUsedUpBy(i * everyMs, i * everyMs + ms))).toEqual(expected);
});
