/** The fuzzer's sorted set commands, with COPY so that sets share nodes. */
import { it } from 'vitest';
import { playFocused } from '../../../fuzz/focused.js';
import type { Weighted } from '../../../fuzz/generate/command.js';
import { popFromAny, SORTED_SETS } from '../../../fuzz/generate/sorted-sets.js';

const GENERATORS: Weighted = [
  ...SORTED_SETS,
  [3, (tools) => popFromAny(tools, true)],
  [3, ({ values }) => ['COPY', values.key(), values.key(), 'REPLACE']],
];

it.each([
  [1, 'direct'],
  [4, 'ring'],
] as const)('matches the model with %i shards, dispatch %s', { timeout: 60_000 }, (shards, dispatch) =>
  playFocused(GENERATORS, { keys: 8, valueMax: 0, elements: 1500 }, { shards, dispatch, seed: shards, rounds: 1200 }),
);
