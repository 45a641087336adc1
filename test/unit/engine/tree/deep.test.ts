/** Trees of four levels that share nodes, lose ranges and are compacted. */
import { expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import { SEED } from '../../../support/seed.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, housekeep } from '../../../support/values.js';

/** A leaf has at most five of these members and a branch 31 children, so three levels hold 4,805. */
const SIZE = 6000;
const KEYS = ['{a}1', '{a}2', 'b'];
const ROUNDS = 60;

/** Every seventh is too long for a leaf, and becomes a text. */
function memberOf(n: number): string {
  return `${n}`.padEnd(n % 7 === 0 ? 700 : 480);
}

function pairsOf(numbers: readonly number[]): (string | number)[] {
  return numbers.flatMap((n) => [n, memberOf(n)]);
}

it.each([1, 4])(`versions stay apart, with %i shards (SEED=${SEED})`, { timeout: 120_000 }, async (shards) => {
  const random = new Random(SEED + shards);
  const stack = new Stack({ shards });
  const all = Array.from({ length: SIZE }, (_, i) => i);
  const model = new Map([...KEYS, '{a}whole'].map((key) => [key, all]));
  await stack.askAll(['ZADD', '{a}whole', ...pairsOf(all)], ...KEYS.map((key) => ['COPY', '{a}whole', key]));
  const compare = async (key: string) => {
    housekeep(stack);
    checkValues(stack);
    const found = await askStrings(stack, 'ZRANGE', key, 0, -1);
    expect(found.join() === model.get(key)?.map(memberOf).join(), key).toBe(true);
  };

  for (let round = 0; round < ROUNDS; round++) {
    const key = random.pick(KEYS);
    const numbers = model.get(key) as number[];
    if (numbers.length < 100 || random.chance(0.15)) {
      const source = random.pick([...model.keys()].filter((other) => other !== key));
      await compare(key);
      await stack.askAll(['DEL', key], ['COPY', source, key]);
      model.set(key, model.get(source) as number[]);
    } else if (random.chance(0.3)) {
      const added = Array.from({ length: random.pick([3, 300]) }, () => random.below(2 * SIZE) / 2);
      await stack.ask('ZADD', key, ...pairsOf(added));
      model.set(
        key,
        [...new Set([...numbers, ...added])].sort((a, b) => a - b),
      );
    } else {
      const from = random.below(random.pick([3, numbers.length]));
      const count = random.between(1, random.pick([10, 300, numbers.length]));
      await stack.ask('ZREMRANGEBYRANK', key, from, from + count - 1);
      model.set(key, numbers.toSpliced(from, count));
    }
    checkValues(stack);
  }
  for (const key of model.keys()) {
    await compare(key);
    await stack.ask('DEL', key);
  }
  await expectNoLeak(stack);
});

it.each([
  ['has never been shared', []],
  ['had a copy', ['COPY a copy', 'DEL copy', 'RPUSH a x', 'RPOP a']],
])('compaction moves the nodes of a list that %s', async (_, lines) => {
  const stack = new Stack();
  const moved = async () => Number(/active_defrag_hits:(\d+)/.exec(await stack.line('INFO stats'))?.[1]);
  const members = Array.from({ length: SIZE }, (_, i) => memberOf(i));
  // Every slab gets nodes of all three lists.
  await stack.askAll(...members.flatMap((member) => ['a', 'b', 'c'].map((key) => ['RPUSH', key, member])));
  const before = await moved();
  for (const line of [...lines, 'DEL b c']) await stack.line(line);
  housekeep(stack);
  expect((await moved()) - before).toBeGreaterThan(SIZE / 10);
  expect((await askStrings(stack, 'LRANGE', 'a', 0, -1)).join() === members.join()).toBe(true);
  await expectNoLeak(stack);
});
