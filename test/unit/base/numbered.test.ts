import { expect, it } from 'vitest';
import { Numbered } from '../../../src/base/numbered.js';

it('keeps an old value while later ones come and go, also where the numbers wrap', () => {
  const numbered = new Numbered<string>();
  const first = 2 ** 32 - 100;
  numbered.add(first, 'old');
  for (let i = 1; i < 1000; i++) {
    const number = (first + i) >>> 0;
    expect(numbered.take(number)).toBeUndefined();
    numbered.add(number, `${i}`);
    if (i % 3 !== 0) expect(numbered.take(number)).toBe(`${i}`);
  }
  expect([numbered.size, numbered.get(first), numbered.get(899), numbered.get(898)]).toEqual([
    334,
    'old',
    '999',
    undefined,
  ]);
  expect([numbered.take(first), numbered.take(first), numbered.size]).toEqual(['old', undefined, 333]);
});
