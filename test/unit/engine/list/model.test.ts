/** The fuzzer's list commands and SORT nearly alone, so that lists grow deep and commands become jobs. */

import { it } from 'vitest';
import { playFocused } from '../../../fuzz/focused.js';
import type { Weighted } from '../../../fuzz/generate/command.js';
import { keyed } from '../../../fuzz/generate/elements.js';
import { LISTS } from '../../../fuzz/generate/lists.js';
import { SORT } from '../../../fuzz/generate/sort.js';

const OTHERS: Weighted = [
  [2, keyed('list', ['RENAME'], ({ values }) => [values.key()])],
  [3, keyed('list', ['COPY'], ({ values }) => [values.key(), 'REPLACE'])],
  [3, keyed('string', ['SET'], ({ values }) => [values.value()])],
  [3, keyed('hash', ['HSET'], ({ values }) => [0, values.value()])],
];
const SIZES = { keys: 16, valueMax: 400_000, elements: 6000, long: 20 };

it.each([
  [1, 'direct'],
  [4, 'ring'],
] as const)('matches the model with %i shards, dispatch %s', { timeout: 120_000 }, (shards, dispatch) =>
  playFocused([...LISTS, ...SORT, ...OTHERS], SIZES, { seed: shards, shards, dispatch, rounds: 800 }),
);
