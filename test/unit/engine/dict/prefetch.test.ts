/** Prefetching hashes names and predicts draws ahead of their commands. No reply may depend on it. */
import { expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, names } from '../../../support/values.js';

/** All names have one length, so those of successive requests lie at the same addresses. */
const nameOf = (n: number) => `m${n}`.padEnd(8, '.');

async function filled(size: number): Promise<Stack> {
  const stack = new Stack();
  const all = Array.from({ length: size }, (_, n) => nameOf(n));
  for (const key of names('s', 2)) await stack.ask('SADD', key, ...all);
  await stack.ask('HSET', 'h0', ...all.flatMap((name) => [name, 'v']));
  await stack.line('SADD s2 a b c');
  return stack;
}

it.each([140, 5000])('replies to a pipeline as to single requests, with %i elements', async (size) => {
  const random = new Random(size);
  const [together, alone] = [await filled(size), await filled(size)];
  const request = (): string[] => {
    const name = nameOf(random.below(size * 2));
    const set = random.pick(['s0', 's0', 's1', 's2', 's3', 'h0']);
    return random.pick([
      ['SPOP', set],
      ['SPOP', set],
      ['SADD', set, name],
      ['SREM', set, name],
      ['SISMEMBER', set, name],
      ['SRANDMEMBER', set, '2'],
      ['HSET', 'h0', name, name],
      ['HDEL', 'h0', name, nameOf(0)],
      ['HGET', 'h0', name],
    ]);
  };
  for (let round = 0; round < 400; round++) {
    const requests = Array.from({ length: random.pick([1, 1, 2, 16, 40]) }, request);
    const expected: string[] = [];
    for (const args of requests) expected.push(await alone.ask(...args));
    expect(await together.askAll(...requests)).toEqual(expected);
  }
  checkValues(together);
});

it('does not take a name for the one that was prefetched at its address', async () => {
  const stack = await filled(5000);
  const isMember = (n: number) => ['SISMEMBER', 's0', nameOf(n)];
  await stack.askAll(isMember(1), ['SCARD', 's0']);
  expect(await stack.ask(...isMember(2))).toBe(':1\r\n');
});

it('pops a large set beyond its end in one pipeline', async () => {
  const stack = await filled(5000);
  const replies = await stack.askAll(...Array.from({ length: 5020 }, () => ['SPOP', 's0']));
  expect(new Set(replies.slice(0, 5000)).size).toBe(5000);
  expect(new Set(replies.slice(5000))).toEqual(new Set(['$-1\r\n']));
});
