/** The fuzzer's list commands and SORT nearly alone, so that lists grow deep and commands become jobs. */
import { expect, it } from 'vitest';
import type { Weighted } from '../../../fuzz/generate/command.js';
import { keyed } from '../../../fuzz/generate/elements.js';
import { LISTS } from '../../../fuzz/generate/lists.js';
import { SORT } from '../../../fuzz/generate/sort.js';
import { Values } from '../../../fuzz/generate/values.js';
import { Model, RULES, WRONG_TYPE, WrongType } from '../../../fuzz/model/index.js';
import { Random } from '../../../support/random.js';
import { bytesOf } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak } from '../../../support/values.js';

const OTHERS: Weighted = [
  [2, keyed('list', ['RENAME'], ({ values }) => [values.key()])],
  [3, keyed('list', ['COPY'], ({ values }) => [values.key(), 'REPLACE'])],
  [3, keyed('string', ['SET'], ({ values }) => [values.value()])],
  [3, keyed('hash', ['HSET'], ({ values }) => [0, values.value()])],
];
const GENERATORS = [...LISTS, ...SORT, ...OTHERS].flatMap(([length, generator]) =>
  Array.from({ length }, () => generator),
);

function predict(model: Model, [name, ...args]: Buffer[]): Buffer {
  try {
    return RULES[String(name).toLowerCase()]?.(model, args) as Buffer;
  } catch (error) {
    if (error instanceof WrongType) return WRONG_TYPE;
    throw error;
  }
}

it.each([
  [1, 'direct', 1],
  [4, 'ring', 2],
  [4, 'auto', 3],
] as const)(
  'matches the model with %i shards, dispatch %s, seed %i',
  { timeout: 120_000 },
  async (shards, dispatch, seed) => {
    const random = new Random(seed);
    const values = new Values(random, { keys: 16, valueMax: 400_000, elements: 6000, long: 20 });
    const model = new Model(1);
    const stack = new Stack({ shards, dispatch, maxmemory: 1024 ** 3 });
    for (let i = 0; i < 800; i++) {
      const words = random
        .pick(GENERATORS)({ random, values, model })
        ?.map((word) => Buffer.from(bytesOf(word)));
      if (words === undefined) continue;
      const isRight = (await stack.ask(...words)) === predict(model, words).toString('latin1');
      expect(isRight, `request ${i}: ${words.slice(0, 16).join(' ').slice(0, 200)}`).toBe(true);
      if (i % 20 === 0) checkValues(stack);
    }
    await expectNoLeak(stack);
  },
);
