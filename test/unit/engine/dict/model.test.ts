/** Dicts against Maps. COPY makes versions that share nodes, and housekeeping frees and moves nodes in between. */
import { expect, it } from 'vitest';
import { checkQueues } from '../../../support/queues.js';
import { Random } from '../../../support/random.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, housekeep, names } from '../../../support/values.js';

const KEYS = names('key', 4);

/** The lengths lie on both sides of each limit: of an entry, a text node and an argument in its frame. */
const SHAPES = [
  { seed: 1, fields: 40, batch: 8, nameLengths: [0], valueLengths: [0, 1, 3, 20, 60] },
  { seed: 2, fields: 20_000, batch: 900, nameLengths: [0], valueLengths: [8] },
  { seed: 3, fields: 3000, batch: 300, nameLengths: [0, 126, 127], valueLengths: [0, 64, 254, 255, 900] },
  { seed: 4, fields: 60, batch: 6, nameLengths: [0, 0, 17_000], valueLengths: [5, 16_368, 16_369, 16_384, 16_385] },
  { seed: 5, fields: 700, batch: 100, nameLengths: [0, 60], valueLengths: [1, 64] },
];

/** The hashes grow and shrink in turns. */
const deleteChance = (round: number) => (round % 200 >= 120 ? 0.9 : 0.2);

/** An item moves when it gets its first expiry, and nodes when they are compacted. */
async function moveBlocks(stack: Stack, random: Random, key: string) {
  if (random.chance(0.05)) await stack.line(`EXPIRE ${key} 100000`);
  if (random.chance(0.2)) housekeep(stack);
}

async function expectFields(stack: Stack, key: string, expected: Map<string, string>) {
  const flat = await askStrings(stack, 'HGETALL', key);
  const matching = flat.filter((name, i) => i % 2 === 0 && expected.get(name) === flat[i + 1]);
  expect([flat.length / 2, new Set(matching).size]).toEqual([expected.size, expected.size]);
}

it.each(SHAPES)('equals the model, seed $seed', async ({ seed, fields, batch, nameLengths, valueLengths }) => {
  const random = new Random(seed);
  const stack = new Stack({ maxmemoryPolicy: 'allkeys-lru' });
  const model = new Map(KEYS.map((key) => [key, new Map<string, string>()]));
  const nameOf = (n: number) => `${n}`.padEnd(nameLengths[n % nameLengths.length] as number, 'n');

  for (let round = 0; round < 400; round++) {
    const [key, other] = [random.pick(KEYS), random.pick(KEYS)];
    const hash = model.get(key) as Map<string, string>;
    const before = hash.size;
    const count = random.between(1, batch);
    if (random.chance(0.15) && key !== other && before !== 0) {
      const moves = random.chance(0.2);
      await stack.line(moves ? `RENAME ${key} ${other}` : `COPY ${key} ${other} REPLACE`);
      model.set(other, new Map(hash));
      if (moves) hash.clear();
    } else if (random.chance(deleteChance(round))) {
      const gone = ['none', ...[...hash.keys()].slice(0, count * 2)];
      for (const name of gone) hash.delete(name);
      expect(await stack.ask('HDEL', key, ...gone)).toBe(`:${before - hash.size}\r\n`);
    } else {
      const pairs = Array.from({ length: count }, () => {
        const length = random.pick(valueLengths);
        return [nameOf(random.below(fields)), ''.padEnd(length, `${random.word()}`)] as const;
      });
      for (const [name, value] of pairs) hash.set(name, value);
      expect(await stack.ask('HSET', key, ...pairs.flat())).toBe(`:${hash.size - before}\r\n`);
    }
    await moveBlocks(stack, random, key);
    checkValues(stack);
    checkQueues(stack);
    if (round % 10 === 9) await expectFields(stack, other, model.get(other) as Map<string, string>);
  }
  await expectNoLeak(stack);
});
