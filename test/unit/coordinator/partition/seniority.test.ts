import { expect, it } from 'vitest';
import { isOlderTwin, type Origin } from '../../../../src/coordinator/partition/membership/seniority.js';

const OWN = { cluster: 'new', foundedAt: 2, listed: ['x:1', 'y:1', 'z:1'], nodes: ['a=x:2'] } as unknown as Origin;
const OTHER = { ...OWN, cluster: 'old', foundedAt: 1 };

it.each<[string, Partial<Origin>, boolean]>([
  ['the same list', { nodes: [] }, true],
  ['a node in common', { listed: [] }, true],
  ["an earlier release's", { foundedAt: 0 }, true],
  ['a younger one', { foundedAt: 3 }, false],
  ['the same cluster', { cluster: 'new' }, false],
  ['a node without a place', { cluster: '' }, false],
  ['a stranger that has got an address of the list', { listed: ['y:1'], nodes: ['b=x:2', 'a=y:2'] }, false],
  ['one that has got the address of its namesake', { listed: ['x:1'], name: 'a' }, false],
  ['another name', { clusterName: 'staging' }, false],
])('%s', (_, differences, stops) => {
  expect(isOlderTwin({ ...OTHER, ...differences }, OWN)).toBe(stops);
});
