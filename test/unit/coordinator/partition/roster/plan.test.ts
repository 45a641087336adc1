import { expect, it } from 'vitest';
import { firstMap } from '../../../../../src/coordinator/partition/protocol/map.js';
import { firstRoster, nextRoster } from '../../../../../src/coordinator/partition/roster/plan.js';

const reportOf = (name: string, logs: string[]) =>
  ({ self: { id: name, name }, logs, leads: logs, awaited: [], replicas: 1, listed: 3 }) as never;

it('gives up a new group only if its node is down, or has not begun it for long', () => {
  const [a, b, c] = [reportOf('a', ['old']), reportOf('b', []), reportOf('c', [])];
  const roster = firstRoster(a, [b, c], 3);
  const first = firstMap('a', 1, 'old');
  const map = { ...first, groups: [...first.groups, { ...first.groups[0], id: 'new', nodes: [{ name: 'c' }] }] };
  const picture = {
    roster,
    up: [a, b, c],
    down: [],
    hasOverdue: false,
    applicants: [],
    map,
    recent: ['new'],
    stopped: [],
  };
  const lostIn = (changes: object) => nextRoster({ ...picture, ...changes } as never)?.lost;
  expect(lostIn({})).toBeUndefined();
  expect(lostIn({ recent: [] })).toEqual(['new']);
  expect(lostIn({ up: [a, b], down: roster.members.slice(2) })).toEqual(['new']);
});
