import { expect, it } from 'vitest';
import { nearest } from '../../../src/config/text/nearest.js';

const NAMES = ['port', 'bind', 'save', 'maxmemory', 'maxmemory-policy', 'requirepass'];

it.each([
  ['prot', 'port'],
  ['ports', 'port'],
  ['maxmem0ry', 'maxmemory'],
  ['maxmemory-polcy', 'maxmemory-policy'],
  ['requirpas', 'requirepass'],
])('for %s suggests %s', (name, meant) => {
  expect(nearest(name, NAMES)).toBe(meant);
});

it.each(['xyzzy', '', 'a', 'daemonize'])('has no suggestion for %j', (name) => {
  expect(nearest(name, NAMES)).toBeUndefined();
});
