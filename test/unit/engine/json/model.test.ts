/** The fuzzer's JSON commands nearly alone, so that documents are split and changed many times. */

import { it } from 'vitest';
import { playFocused } from '../../../fuzz/focused.js';
import type { Weighted } from '../../../fuzz/generate/command.js';
import { keyed } from '../../../fuzz/generate/elements.js';
import { JSON_COMMANDS } from '../../../fuzz/generate/json.js';
import { JSON_TYPE } from '../../../fuzz/model/json-value.js';
import { withSlices } from '../../../support/json-slices.js';
import { ifThorough } from '../../../support/seed.js';

const OTHERS: Weighted = [
  [1, keyed(JSON_TYPE, ['COPY'], ({ values }) => [values.key(), 'REPLACE'])],
  [8, keyed(JSON_TYPE, ['JSON.GET'])],
];
const SIZES = { keys: 6, valueMax: 100, elements: 10 };

it.each([
  [1, 'direct'],
  [4, 'ring'],
] as const)('matches the model with %i shards, dispatch %s', (shards, dispatch) =>
  playFocused([...JSON_COMMANDS, ...OTHERS], SIZES, { seed: shards, shards, dispatch, rounds: 2000 }),
);

it.each([...ifThorough(1), 4])('matches it with %i shards, wherever a command gives up or pauses', (shards) =>
  playFocused(
    [...JSON_COMMANDS, ...OTHERS],
    SIZES,
    { seed: shards + 1, shards, dispatch: 'direct', rounds: 2000 },
    (stack, random) => withSlices(stack, random.below(2 ** random.below(15)), random.pick([0, 50, 1000])),
  ),
);
