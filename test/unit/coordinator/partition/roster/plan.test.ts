import { expect, it } from 'vitest';
import { firstMap } from '../../../../../src/coordinator/partition/protocol/map.js';
import { firstRoster, nextRoster } from '../../../../../src/coordinator/partition/roster/plan.js';
import type { Report } from '../../../../../src/coordinator/partition/roster/roster.js';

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

it.each([
  { lists: [3, 3, 3], applicants: [5, 5], members: 4 },
  { lists: [5, 5, 3], applicants: [5, 5], members: 4 },
  { lists: [5, 5, 5], applicants: [5, 5], members: 5 },
  { lists: [5, 5, 5, 5], applicants: [2, 5], members: 5 },
  { lists: [5, 5, 5, 5], applicants: [3], members: 4 },
  { lists: [1, 2], applicants: [3], members: 2 },
])('admits no node that would make a list too short: %j', ({ lists, applicants, members }) => {
  const all = [...lists, ...applicants].map((listed, i) => ({ ...(reportOf(`${i}`, []) as Report), listed }));
  const up = all.slice(0, lists.length);
  const roster = firstRoster(up[0] as Report, up.slice(1), lists.length);
  const rest = { down: [], hasOverdue: false, map: undefined, recent: [], stopped: [] };
  const picture = { ...rest, roster, up, applicants: all.slice(lists.length) };
  expect((nextRoster(picture) ?? roster).members).toHaveLength(members);
  expect((nextRoster({ ...picture, up: up.slice(0, -1) }) ?? roster).members).toHaveLength(lists.length);
});
