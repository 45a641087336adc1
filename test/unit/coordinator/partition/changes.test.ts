/** What the simulation leaves out: groups that an operator has given up. */
import { expect, it } from 'vitest';
import { applyChange, type Change } from '../../../../src/coordinator/partition/protocol/changes.js';
import { binsOf, mergeMaps } from '../../../../src/coordinator/partition/protocol/map.js';
import type { GroupState } from '../../../../src/coordinator/partition/protocol/state.js';

function after(start: GroupState | undefined, ...changes: Change[]): GroupState {
  return changes.reduce((state, change) => {
    const next = applyChange(state, change);
    if (typeof next === 'string') throw new Error(next);
    return next;
  }, start) as GroupState;
}

const MOVE = { from: 'a', number: 1 };
const first = after(undefined, { type: 'found', id: 'a', cluster: 'c', replicas: 1 });
const empty = after(undefined, { type: 'enter', id: 'b', map: first.map });
const source = after(
  first,
  { type: 'learn', map: empty.map },
  { type: 'export', number: 1, to: 'b', bins: [7] },
  { type: 'close', number: 1 },
  { type: 'seal', number: 1 },
);
const target = after(empty, { type: 'import', ...MOVE, bins: [7], epoch: source.outgoing?.epoch ?? 0 });

it('opens sealed bins again when their target is given up, which then accepts nothing', () => {
  const reopened = after(source, { type: 'adopt', lost: 'b' });
  expect([reopened.outgoing, binsOf(reopened.map, 'a')]).toEqual([undefined, expect.arrayContaining([7])]);
  const late = after(target, { type: 'learn', map: reopened.map }, { type: 'accept', ...MOVE });
  expect(binsOf(late.map, 'b')).toEqual([]);
});

it("prefers a lost group's last move to an adoption that has not heard of it", () => {
  const accepted = after(target, { type: 'accept', ...MOVE });
  const adopter = after(undefined, { type: 'enter', id: 'z', map: first.map }, { type: 'adopt', lost: 'a' });
  for (const map of [mergeMaps(accepted.map, adopter.map), mergeMaps(adopter.map, accepted.map)]) {
    expect([binsOf(map, 'a'), binsOf(map, 'b')]).toEqual([[], [7]]);
  }
});
