/** The torture's check of fencing tokens must notice what it is there for. */
import { expect, it } from 'vitest';
import { brokenFence } from '../../../torture/fencing.js';

const grant = (owner: string, token: number, calledAt: number) => ({
  owner,
  token,
  calledAt,
  returnedAt: calledAt + 2,
});

it('accepts gaps, and any order of concurrent grants', () => {
  expect(brokenFence([grant('a', 3, 0), grant('b', 1, 1), grant('c', 9, 4)])).toBeUndefined();
});

it('finds a token that repeats or falls', () => {
  expect(brokenFence([grant('a', 1, 0), grant('b', 1, 1)])).toBe('a and b both got token 1');
  expect(brokenFence([grant('a', 2, 0), grant('b', 1, 3)])).toBe('b got token 1 after a had 2');
});
