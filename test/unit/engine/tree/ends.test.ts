/** Single pushes and pops at both ends of a large tree, which mostly bypass the general change. */
import { expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import { SEED } from '../../../support/seed.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, housekeep } from '../../../support/values.js';

const ROUNDS = 80;

// Empty elements fill a leaf by their number, and those over 500 bytes become texts.
it.each([[[0]], [[0, 1, 7, 8, 9]], [[64]], [[3, 64, 500, 501]]])(
  `a list of elements of %j bytes equals its model, and its copy stays as it was (SEED=${SEED})`,
  { timeout: 60_000 },
  async (lengths) => {
    const random = new Random(SEED);
    const stack = new Stack();
    let serial = 0;
    const fresh = (): string => {
      const length = random.pick(lengths);
      return `${serial++}`.padEnd(length, '.').slice(0, length);
    };
    const list = Array.from({ length: Math.ceil(400_000 / (20 + Math.max(...lengths))) }, fresh);
    let copy: string[] = [];
    await stack.ask('RPUSH', 'list', ...list);
    for (let round = 0; round < ROUNDS; round++) {
      const end = random.pick(['L', 'R']);
      const pushShare = random.pick([0, 0.5, 1]);
      const requests: string[][] = [];
      const expected: string[] = [];
      for (let i = random.pick([1, 30, 300]); i > 0; i--) {
        if (list.length === 0 || random.chance(pushShare)) {
          const element = fresh();
          requests.push([`${end}PUSH`, 'list', element]);
          expected.push(`:${end === 'L' ? list.unshift(element) : list.push(element)}\r\n`);
        } else {
          requests.push([`${end}POP`, 'list']);
          const element = (end === 'L' ? list.shift() : list.pop()) as string;
          expected.push(`$${element.length}\r\n${element}\r\n`);
        }
      }
      expect(await stack.askAll(...requests)).toEqual(expected);
      checkValues(stack);
      if (round % 10 !== 0) continue;
      expect((await askStrings(stack, 'LRANGE', 'copy', 0, -1)).join() === copy.join()).toBe(true);
      await stack.askAll(['DEL', 'copy'], ['COPY', 'list', 'copy']);
      copy = [...list];
      housekeep(stack);
    }
    expect((await askStrings(stack, 'LRANGE', 'list', 0, -1)).join() === list.join()).toBe(true);
    await stack.ask('DEL', 'list', 'copy');
    await expectNoLeak(stack);
  },
);
