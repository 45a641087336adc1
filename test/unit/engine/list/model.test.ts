/** The fuzzer's list commands alone, so that lists grow deep and commands become jobs. */
import { it } from 'vitest';
import type { Weighted } from '../../../fuzz/generate/command.js';
import { keyed } from '../../../fuzz/generate/elements.js';
import { Requests } from '../../../fuzz/generate/index.js';
import { LISTS } from '../../../fuzz/generate/lists.js';
import { Values } from '../../../fuzz/generate/values.js';
import { Model } from '../../../fuzz/model/index.js';
import { Speaker } from '../../../fuzz/speaker.js';
import { Random } from '../../../support/random.js';
import { bytesOf } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak } from '../../../support/values.js';

const COPIES: Weighted = [
  [2, keyed('list', ['RENAME'], ({ values }) => [values.key()])],
  [3, keyed('list', ['COPY'], ({ values }) => [values.key(), 'REPLACE'])],
];
const GENERATORS = [...LISTS, ...COPIES].flatMap(([weight, generator]) =>
  Array.from({ length: weight }, () => generator),
);

it.each([
  [1, 'direct', 1],
  [4, 'ring', 2],
  [4, 'auto', 3],
] as const)(
  'matches the model with %i shards, dispatch %s, seed %i',
  async (shards, dispatch, seed) => {
    const random = new Random(seed);
    const sizes = { keys: 8, valueMax: 400_000, elements: 6000, long: 20 };
    const tools = { random, values: new Values(random, sizes), model: new Model(1) };
    const stack = new Stack({ shards, dispatch, maxmemory: 1024 ** 3 });
    const speaker = new Speaker({ client: stack.connect(), model: tools.model, requests: new Requests(random, sizes) });
    for (let round = 0; round < 40; round++) {
      for (let i = 0; i < 20; i++) {
        const words = random
          .pick(GENERATORS)(tools)
          ?.map((word) => Buffer.from(bytesOf(word)));
        if (words !== undefined) speaker.client.send(speaker.askFor(words));
      }
      await stack.settle();
      speaker.compare({ seed, shards, dispatch, rounds: round + 1 }, round);
      checkValues(stack);
    }
    await expectNoLeak(stack);
  },
  120_000,
);
