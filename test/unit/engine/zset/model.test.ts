/** Only the fuzzer's sorted set commands, on few keys, so that sets grow large and share nodes. */

import { expect, it } from 'vitest';
import type { Weighted } from '../../../fuzz/generate/command.js';
import { popFromAny, SORTED_SETS } from '../../../fuzz/generate/sorted-sets.js';
import { Values } from '../../../fuzz/generate/values.js';
import { Model, RULES } from '../../../fuzz/model/index.js';
import { Random } from '../../../support/random.js';
import { bytesOf } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak } from '../../../support/values.js';

const STEPS = 1200;
const WEIGHTED: Weighted = [...SORTED_SETS, [3, (tools) => popFromAny(tools, true)]];
const GENERATORS = WEIGHTED.flatMap(([weight, generate]) => Array.from({ length: weight }, () => generate));

it.each([
  [1, 'direct', 2],
  [4, 'ring', 3],
] as const)('matches the model with %i shards, dispatch %s, RESP%i', async (shards, dispatch, protocol) => {
  const seed = Number(process.env.SEED ?? shards);
  const random = new Random(seed);
  const values = new Values(random, { keys: 8, valueMax: 0, elements: 1500 });
  const stack = new Stack({ shards, dispatch });
  const model = new Model(1);
  model.protocol = protocol;
  await stack.ask('HELLO', protocol);
  for (let step = 0; step < STEPS; step++) {
    const copy = random.chance(0.03) ? ['COPY', values.key(), values.key(), 'REPLACE'] : undefined;
    const [name = '', ...args] = copy ?? random.pick(GENERATORS)({ random, values, model }) ?? [];
    const words = args.map((arg) => Buffer.from(bytesOf(arg)));
    const expected = RULES[String(name).toLowerCase()]?.(model, words);
    const reply = await stack.ask(name, ...words);
    const where = `SEED=${seed}, step ${step}: ${name} ${args.slice(0, 8).join(' ')}`;
    if (Buffer.isBuffer(expected)) expect(reply, where).toBe(expected.toString('latin1'));
    else expect(expected?.accepts(Buffer.from(reply, 'latin1')), where).toBe(true);
  }
  await expectNoLeak(stack);
});
