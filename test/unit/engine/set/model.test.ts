/** Random set commands against JavaScript Sets. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import { SEED } from '../../../support/seed.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, housekeep } from '../../../support/values.js';

type Members = Set<string>;

const OPERATIONS = Object.entries<(a: Members, b: Members) => Members>({
  SINTER: (a, b) => new Set([...a].filter((member) => b.has(member))),
  SDIFF: (a, b) => new Set([...a].filter((member) => !b.has(member))),
  SUNION: (a, b) => new Set([...a, ...b]),
});

const SHAPES = [
  { name: 'small sets', keys: 5, universe: 20, batch: 8, lengths: [0, 0, 0, 3] },
  { name: 'integers', keys: 4, universe: 600, batch: 400, lengths: [0] },
  { name: 'tries', keys: 4, universe: 3000, batch: 1500, lengths: [0, 10, 130] },
  { name: 'many keys', keys: 60, universe: 600, batch: 30, lengths: [8] },
  { name: 'long members', keys: 4, universe: 24, batch: 12, lengths: [0, 127, 16_380, 17_000] },
];

function expectMembers(actual: string[], expected: Members): void {
  expect(actual.length).toBe(expected.size);
  expect(new Set(actual.filter((member) => expected.has(member))).size).toBe(expected.size);
}

describe.each([
  { shards: 1, dispatch: 'direct' },
  { shards: 4, dispatch: 'ring' },
] as const)(`$shards shards, $dispatch (SEED=${SEED})`, (options) => {
  it.each(SHAPES)('equals the model with $name', async ({ keys, universe, batch, lengths }) => {
    const random = new Random(SEED * 100 + options.shards);
    const stack = new Stack(options);
    const model = new Map(Array.from({ length: keys }, (_, i) => [`${i * 37}:set`, new Set<string>()]));
    const anyKey = () => random.pick([...model.keys()]);
    const setOf = (key: string) => model.get(key) as Members;
    const memberOf = (n: number) => `${n - 5}`.padEnd(lengths[n % lengths.length] as number, 'm');
    const anyMember = () => memberOf(random.below(universe));
    const some = (most: number, one: () => string) => Array.from({ length: random.between(1, most) }, one);

    async function add(key: string, set: Members) {
      const [members, before] = [some(batch, anyMember), set.size];
      for (const member of members) set.add(member);
      expect(await stack.ask('SADD', key, ...members)).toBe(`:${set.size - before}\r\n`);
    }
    async function remove(key: string, set: Members) {
      const members = some(batch, anyMember);
      const flags = members.map((member) => `:${Number(set.has(member))}\r\n`);
      expect(await stack.ask('SMISMEMBER', key, ...members)).toBe(`*${flags.length}\r\n${flags.join('')}`);
      expect(await stack.ask('SREM', key, ...members)).toBe(`:${members.filter((one) => set.delete(one)).length}\r\n`);
    }
    async function move(key: string, set: Members) {
      const [to, member] = [anyKey(), anyMember()];
      expect(await stack.ask('SMOVE', key, to, member)).toBe(`:${Number(set.has(member))}\r\n`);
      if (set.delete(member)) setOf(to).add(member);
    }
    async function pop(key: string, set: Members) {
      const count = random.below(random.pick([4, 70, batch]));
      const popped = await askStrings(stack, 'SPOP', key, count);
      expect(popped.length).toBe(Math.min(count, set.size));
      expect(popped.every((member) => set.delete(member))).toBe(true);
    }
    async function sample(key: string, set: Members) {
      const count = random.below(batch * 2);
      const picked = await askStrings(stack, 'SRANDMEMBER', key, count);
      expect(new Set(picked.filter((member) => set.has(member))).size).toBe(Math.min(count, set.size));
    }
    async function combine(key: string) {
      const [name, operation] = random.pick(OPERATIONS);
      const sources = some(keys, anyKey);
      const result = new Set(sources.map(setOf).reduce(operation));
      const limit = random.below(result.size * 2 + 1);
      const counted = await stack.ask(`${name}CARD`, sources.length, ...sources, 'LIMIT', limit);
      expect(counted).toBe(`:${Math.min(limit || result.size, result.size)}\r\n`);
      expectMembers(await askStrings(stack, name, ...sources), result);
      expect(await stack.ask(`${name}STORE`, key, ...sources)).toBe(`:${result.size}\r\n`);
      model.set(key, result);
    }

    for (const [key, set] of model) await add(key, set);
    for (let round = 0; round < 120; round++) {
      const key = anyKey();
      await random.pick([add, add, add, remove, move, pop, sample, combine, combine, combine])(key, setOf(key));
      if (random.chance(0.2)) housekeep(stack);
      checkValues(stack);
    }
    for (const [key, set] of model) expectMembers(await askStrings(stack, 'SMEMBERS', key), set);
    await expectNoLeak(stack);
  });
});
