/** Retired groups leave the map, and do not come back with a node that has been away. */
import { expect, it } from 'vitest';
import { seatOf } from '../../../../src/coordinator/partition/membership/join-protocol.js';
import {
  applyChange,
  type Change,
  mapAfter,
  ownGroup,
} from '../../../../src/coordinator/partition/protocol/changes.js';
import {
  type ClusterMap,
  findGroup,
  mergeMaps,
  newsOf,
  nextGeneration,
} from '../../../../src/coordinator/partition/protocol/map.js';
import type { GroupState } from '../../../../src/coordinator/partition/protocol/state.js';
import { provesLeft } from '../../../../src/lifecycle/place/watch.js';

const after = (start: GroupState | undefined, ...changes: Change[]) =>
  changes.reduce((state, change) => applyChange(state, change) as GroupState, start) as GroupState;

const first = after(undefined, { type: 'found', id: 'first', cluster: 'c', replicas: 1 });
const enter = (id: string, map: ClusterMap) => after(undefined, { type: 'enter', id, map });

/** The maps while groups begin and retire, one after the other. */
function churn(start: ClusterMap, count: number, kept?: string): ClusterMap[] {
  let map = start;
  return Array.from({ length: count }, (_, i) => {
    map = mergeMaps(map, after(enter(`brief${i}`, map), { type: 'retire' }).map);
    map = mergeMaps(map, nextGeneration(map, kept) ?? map);
    return map;
  });
}

it('keeps the map short, with its live groups and one that is still needed', () => {
  const maps = churn(enter('empty', first.map).map, 500, 'brief3');
  expect(Math.max(...maps.map(({ groups }) => groups.length))).toBeLessThan(40);
  for (const id of ['first', 'empty', 'brief3']) expect(findGroup(maps.at(-1) as ClusterMap, id)).toBeDefined();
});

it('tells a node that has been away that its group has ended', () => {
  const away = enter('away', first.map);
  const map = churn(after(away, { type: 'retire' }).map, 50).at(-1) as ClusterMap;
  expect(findGroup(map, 'away')).toBeUndefined();
  expect(mergeMaps(map, away.map)).toBe(map);
  expect(provesLeft(map, 'node', seatOf(ownGroup(away)))).toBe(true);
  expect(ownGroup(after(away, { type: 'learn', map })).isRetired).toBe(true);
});

it('takes a new group that is heard of late for a live one', () => {
  const maps = churn(first.map, 100);
  for (const [i, map] of maps.slice(0, -15).entries()) {
    const [late, now] = [enter('late', map), maps[i + 15] as ClusterMap];
    expect(findGroup(mergeMaps(now, late.map), 'late')?.isRetired).toBe(false);
    expect(provesLeft(now, 'node', seatOf(ownGroup(late)))).toBe(false);
  }
});

it('brings a log up to any later map with one change', () => {
  const maps = churn(first.map, 60);
  for (const [i, old] of maps.entries()) {
    for (const map of maps.slice(i, i + 20)) {
      const learned = after({ ...first, map: old }, { type: 'learn', map: newsOf(map, old) });
      expect([learned.map, mapAfter(learned, map) === learned.map]).toEqual([map, true]);
    }
  }
  expect(newsOf(maps[5] as ClusterMap, maps[4] as ClusterMap).groups.map(({ id }) => id)).toEqual(['brief5']);
});
