import { expect, it } from 'vitest';
import { isAfter, numberAfter } from '../../../src/base/serial-number.js';

it('wraps around at 32 bits', () => {
  const last = 2 ** 32 - 1;
  expect(numberAfter(last - 1)).toBe(last);
  expect(numberAfter(last)).toBe(1);
  expect(isAfter(1, last)).toBe(true);
  expect(isAfter(last, 1)).toBe(false);
  expect(isAfter(last, last)).toBe(false);
  expect(isAfter(2 ** 31 + 5, 2 ** 31 - 5)).toBe(true);
});
