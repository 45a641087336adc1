import { describe, expect, it } from 'vitest';
import { Balancer } from '../../../../src/coordinator/partition/plan/balancer.js';
import {
  drainRefusal,
  evacuationOf,
  gatheringOf,
  partingMove,
} from '../../../../src/coordinator/partition/plan/drain.js';
import { fullDatabasesOf } from '../../../../src/coordinator/partition/plan/full-databases.js';
import { memoryLimitOf } from '../../../../src/coordinator/partition/plan/memory.js';
import { groupToJoin } from '../../../../src/coordinator/partition/plan/seats.js';
import { nextStep } from '../../../../src/coordinator/partition/plan/steps.js';
import { Transits } from '../../../../src/coordinator/partition/plan/transits.js';
import { type GroupView, type Policy, type View, viewOf } from '../../../../src/coordinator/partition/plan/view.js';
import {
  binOf,
  type ClusterMap,
  findGroup,
  firstMap,
  type Group,
  newGroup,
  withGroup,
} from '../../../../src/coordinator/partition/protocol/map.js';
import type { GroupReport } from '../../../../src/coordinator/partition/protocol/report.js';
import { defaultName, reachableHost } from '../../../../src/lifecycle/place/identity.js';
import { provesLeft } from '../../../../src/lifecycle/place/watch.js';
import { NOWHERE } from '../../../../src/rings/messages/client-address.js';
import { guestAddress } from '../../../../src/rings/messages/guest-address.js';
import { ALL_REPLICAS } from '../../../../src/rings/messages/peer-address.js';

const REPLACE_MS = 60_000;
const SILENT_MS = { '?': 1000, '!': REPLACE_MS + 1 };

/**
 * Each group is a list of members, the leader first: residents in lower case, guests in upper case. Groups are named
 * 00000000, 00000001, ... A leading `*` gives a group a bin of 100 bytes, a leading `_` makes it down.
 * After a letter: `+` learner, `-` draining, `?` silent, `!` silent too long,
 * `~` stalled.
 */
function mapOf(replicas: number, groups: readonly string[], maxBytes: number) {
  let map: ClusterMap = { ...firstMap('cluster', replicas, idOf(0)), claims: [] };
  const reports = new Map<string, GroupReport>();
  for (const [i, text] of groups.entries()) {
    const id = idOf(i);
    const words = text.match(/[a-z][-+?!~]*/gi) ?? [];
    const nameOf = (word: string): string => (word[0] as string).toLowerCase();
    const nodes = words.map((word) => ({
      ...{ name: nameOf(word), address: NOWHERE, isVoter: !word.includes('+') },
      peerAddress: word.startsWith(nameOf(word)) ? `${nameOf(word)}:1` : guestAddress(`${nameOf(word)}:1`, id),
    }));
    const draining = words.filter((word) => word.includes('-')).map(nameOf);
    const leader = nameOf(words[0] as string);
    const bins = text.includes('*') ? [{ bin: map.claims.length, keys: 1, bytes: 100, requests: 0 }] : [];
    const claims = [...map.claims, ...bins.map(() => ({ owner: id, epoch: 1 }))];
    map = withGroup({ ...map, claims }, { ...newGroup(id), nodes, leader, draining });
    const report: GroupReport = {
      ...{ group: id, leader, exports: 0, isExporting: false, isImporting: false, maxBytes, bins, moves: [] },
      nodes: words.map((word) => ({
        name: nameOf(word),
        lag: 0,
        isStalled: word.includes('~'),
        silentMs: SILENT_MS[word.at(-1) as '?'] ?? 0,
      })),
    };
    if (!text.includes('_')) reports.set(id, report);
  }
  return { map, reportOf: (id: string) => reports.get(id) };
}

function idOf(position: number): string {
  return String(position).padStart(8, '0');
}

function cluster(replicas: number, groups: readonly string[], how: Partial<Policy> & { maxBytes?: number } = {}): View {
  const { map, reportOf } = mapOf(replicas, groups, how.maxBytes ?? 3000);
  return viewOf(map, reportOf, { isAutomatic: true, awaitsNode: false, replaceAfterMs: REPLACE_MS, ...how });
}

/** Each step has its group's position before it. */
function stepsOf(view: View): string {
  const steps = view.groups.flatMap((group, i) => {
    const step = group.report && nextStep(view, group);
    return step === undefined ? [] : `${i} ${step.type}${'node' in step ? ` ${step.node}` : ''}`;
  });
  return steps.join(', ');
}

const FOUR = ['*aBC', '*bCD', '*cDA', '*dAB'];
const withFirst = (first: string): string[] => [first, ...FOUR.slice(1)];

describe('a new node', () => {
  it.each([
    [3, ['*a'], 0],
    [3, ['*abc'], undefined],
    [3, ['*abc?'], 0],
    [3, ['*abc+?'], undefined],
    [3, ['*abc?d+?'], undefined],
    [3, withFirst('*Ba?C'), 0],
    [3, withFirst('*aB?C'), undefined],
    [3, ['*aB?C', 'Cb?A', 'cAB?'], 1],
    [3, ['*abc-', 'd'], 0],
    [3, ['*abc+!'], 0],
    [3, ['*abc', 'd'], undefined],
    [3, ['*aB', '*bA'], undefined],
    [3, withFirst('*Ba!C'), 0],
    [3, withFirst('*Ba!X'), undefined],
    [1, ['*a-'], undefined],
  ])('with %i replicas and %j joins group %s', (replicas, groups, position) => {
    expect(groupToJoin(cluster(replicas, groups), 'x')?.id).toBe(position === undefined ? undefined : idOf(position));
  });
});

describe('a node that stops with the only copy', () => {
  const groupWith = (position: number, count: number, bytes: number): GroupView => {
    const group = cluster(1, ['*a-', '*b', '*c']).groups[position] as GroupView;
    const bins = Array.from({ length: count }, (_, i) => 40 * position + i);
    const loads = bins.map((bin) => ({ bin, keys: 1000, bytes, requests: 0 }));
    return { ...group, bins, report: { ...(group.report as GroupReport), bins: loads } };
  };

  it.each([1000, 1024 ** 3])('gives a target its whole share of bins of %i bytes at once', (bytes) => {
    const targets = [groupWith(1, 40, bytes), groupWith(2, 40, bytes)];
    expect(partingMove(groupWith(0, 40, bytes), targets, new Set()).bins).toHaveLength(20);
  });

  it('gives the rest to the last target, and more to an earlier one only if that has failed', () => {
    const [source, first, last] = [groupWith(0, 20, 1000), groupWith(1, 35, 1000), groupWith(2, 40, 1000)];
    const served = new Set([first.id]);
    expect(partingMove(source, [first, last], served)).toMatchObject({ to: last.id, bins: source.bins });
    expect(partingMove(source, [first], served)).toMatchObject({ to: first.id, bins: source.bins });
  });
});

describe('with replicas all', () => {
  it.each(['*a', '*abcdefg', '_*abc'])('a new node joins %s', (group) => {
    expect(groupToJoin(cluster(ALL_REPLICAS, [group]), 'x')?.id).toBe(idOf(0));
  });

  it.each([
    ['*abcdefg', ''],
    ['*abcdef+', '0 promote f'],
    ['*abcde?', ''],
    ['*abcde!', '0 remove e'],
    ['*abc!', ''],
    ['*a-bcd', '0 transfer b'],
    // The other six would have no quorum.
    ['*abcd-e?f?g?', ''],
  ])('the leader of %s does: %s', (group, steps) => {
    expect(stepsOf(cluster(ALL_REPLICAS, [group]))).toBe(steps);
  });

  it('a drain leaves three nodes, and a quorum', () => {
    const refusal = (group: string, name: string) => drainRefusal(cluster(ALL_REPLICAS, [group]), name);
    expect(refusal('*abcd', 'b')).toBeUndefined();
    expect(refusal('*abc', 'b')).toContain('needs 3 nodes');
    expect(refusal('*abcde?f?g?', 'b')).toContain('needs 4 nodes');
    expect(refusal('*abcde?f?g?', 'g')).toBeUndefined();
  });

  it('a drain leaves no zone with half of the nodes', () => {
    const view = cluster(ALL_REPLICAS, ['*abcde']);
    const inZones = (zones: string): View => ({
      ...view,
      groups: view.groups.map((one) => ({
        ...one,
        nodes: one.nodes.map((node, i) => ({ ...node, zone: zones.charAt(i) })),
      })),
    });
    expect(drainRefusal(inZones('xxyyz'), 'a')).toContain('too few zones');
    expect(drainRefusal(inZones('xxwyz'), 'a')).toBeUndefined();
  });
});

describe('a database that fills its group', () => {
  const THREE = ['*a', '*b', '*c'];

  // `share` is the percentage of the first group's bytes that are in database 2.
  it.each([
    ['beside empty groups', THREE, [1, 0, 0], 100, [2]],
    ['just before it is full', THREE, [0.9, 0.5, 0.6], 60, [2]],
    ['with guests', FOUR, [1, 0.1, 0.1, 0.1], 90, [2]],
    ['while it has room', THREE, [0.8, 0, 0], 100, []],
    ['in an evenly full cache', THREE, [1, 1, 0.9], 60, []],
    ['if it is small', THREE, [1, 0, 0], 10, []],
    ['in the only group', ['*abc'], [1], 100, []],
    ['after the keys have gathered', ['*aBC', 'bCA', 'cAB'], [1, 0, 0], 100, []],
    ['beside groups that are down or do not tell', ['*a', '_*b', '*c'], [1], 100, []],
  ])('%s', (_, members, fills, share, named) => {
    const view = cluster(members === THREE ? 1 : 3, members);
    const loads = [
      { bin: 0, keys: 1, bytes: 100 - share, requests: 0 },
      { bin: binOf(2, 0), keys: 1, bytes: share, requests: 0 },
    ];
    const groups = view.groups.map((group, i) => {
      const [fill, bins] = [fills[i], i === 0 ? loads : []];
      if (fill === undefined) return group;
      return { ...group, bins: bins.map(({ bin }) => bin), report: { ...(group.report as GroupReport), fill, bins } };
    });
    expect(fullDatabasesOf({ ...view, groups }).map(({ database }) => database)).toEqual(named);
  });
});

describe('leaders', () => {
  it.each([
    // A fourth node comes.
    [['*abc', 'd'], '0 invite d'],
    [['*abcD+', 'd'], '0 promote d'],
    [['*abcD', 'd'], '0 remove c'],
    [['*abD', 'd', 'c'], '0 invite c'],
    [['*aCD', 'b', 'c', 'd'], '1 invite a'],
    [['*aCD', 'bA+', 'c', 'd'], '1 invite c'],
    [['*aCD', 'bAC', 'cD+', 'd'], '2 invite b'],
    [['*abc', '_d'], ''],
    [FOUR, ''],
    // A fifth one does.
    [[...FOUR, 'e'], '0 invite e'],
    [[...withFirst('*aBCE'), 'e'], '0 remove b'],
    [[...withFirst('*aCE'), 'e'], '4 invite b'],
    [[...withFirst('*aCE'), 'eB+'], '1 invite e'],
    [['*aCE', '*bDE', '*cDA', '*dAB', 'eB+C+'], '4 promote b'],
    // Residents beyond the replicas.
    [['*abcde'], '0 remove e'],
    [['*abc', 'def'], '0 invite d, 1 remove f'],
    // A node fails or is drained.
    [['*abc?'], ''],
    [['*abc?d+'], ''],
    [['*abc?d'], '0 remove c'],
    [['*abc?d~'], ''],
    [['*abc?', 'd'], '1 retire'],
    [withFirst('*Ba?Ce'), '0 remove a'],
    [withFirst('*Ba?CD'), ''],
    [['*abc!'], ''],
    [['*abc!d+'], '0 promote d'],
    [['*abc!d'], '0 remove c'],
    [['*ab?c-d'], ''],
    [['*ab~c-d'], ''],
    [withFirst('*aBC~D'), '0 remove c'],
    [['*a-bcd'], '0 transfer b'],
    [['*a-BCd', 'b', 'c'], '0 transfer d, 1 invite d'],
    [['*abc+!'], '0 remove c'],
    [['*abc', 'd-'], '1 retire'],
    [withFirst('*a-BC'), '2 invite b, 3 invite c'],
    [withFirst('a-BC'), '2 invite b, 3 invite c'],
    [['a-BC', '*bCD', '*cDAB', '*dABC'], '2 remove a, 3 remove a'],
    [['a-BC', '*bCD', '*cDB', '*dBC'], '0 retire'],
    [['*Ba!C', '*bCA!', '*cBA!'], ''],
    [['*abc', '_*def', '_g'], ''],
  ])('of %j: %s', (groups, steps) => {
    expect(stepsOf(cluster(3, groups))).toBe(steps);
  });

  it('only replace nodes without cluster-balance', () => {
    expect(stepsOf(cluster(3, ['*abcd', '*e', 'f', 'g'], { isAutomatic: false }))).toBe('');
    expect(stepsOf(cluster(3, ['*abc-', 'd'], { isAutomatic: false }))).toBe('0 invite d');
  });

  it('give no guests to empty groups while a released node is on its way', () => {
    expect(stepsOf(cluster(3, ['*aCD', 'c', 'd'], { awaitsNode: true }))).toBe('');
  });

  it('invite no node that lacks the memory', () => {
    expect(stepsOf(cluster(3, withFirst('*a-BC'), { maxBytes: 300 }))).toBe('');
    expect(stepsOf(cluster(3, withFirst('a-BC'), { maxBytes: 300 }))).toBe('2 invite b, 3 invite c');
  });

  it('drop a guest at once whose node has come back at another address', () => {
    const { map, reportOf } = mapOf(3, ['*aB?C', '*bAC', '*cAB'], 3000);
    const home = findGroup(map, idOf(1)) as Group;
    const nodes = home.nodes.map((node) => (node.name === 'b' ? { ...node, peerAddress: 'b:2' } : node));
    const policy = { isAutomatic: true, awaitsNode: false, replaceAfterMs: 0 };
    expect(stepsOf(viewOf(withGroup(map, { ...home, nodes }), reportOf, policy))).toBe('0 remove b');
  });
});

it('a released resident is awaited until its home has reported, or for 15 s', () => {
  const [before, between, after] = [
    ['*abcD', 'd'],
    ['*abD', 'd'],
    ['*abD', 'd', 'c'],
  ].map((one) => mapOf(3, one, 0).map);
  const awaited = (...steps: [ClusterMap | undefined, number, boolean?][]): boolean[] => {
    const transits = new Transits();
    return steps.map(([map, now, hasReported = true]) => transits.note(map as ClusterMap, now, () => hasReported));
  };
  expect(awaited([before, 0], [between, 1], [after, 2])).toEqual([false, true, false]);
  expect(awaited([before, 0], [after, 1, false], [after, 2])).toEqual([false, true, false]);
  expect(awaited([before, 0], [between, 1], [between, 15_001])).toEqual([false, true, false]);
  expect(awaited([mapOf(3, ['*abc-D', 'd'], 0).map, 0], [between, 1])).toEqual([false, false]);
});

describe('a drain', () => {
  it.each([
    [3, ['*abc', 'd'], undefined],
    [3, ['*abc', '*def'], undefined],
    [3, ['*abc', '*d-ef'], undefined],
    [3, ['*bcd', 'a'], undefined],
    [3, FOUR, undefined],
    [1, ['*a', 'b'], undefined],
    [3, ['*abc'], /too few nodes/],
    [3, ['*abc-', 'd'], /too few nodes/],
    [3, ['*bcd-', 'a'], /too few nodes/],
    [3, ['*aBC', '*bCA', '*cAB'], /too few nodes/],
    [1, ['*a', '*b-'], /too few nodes/],
    [1, ['*b'], /no node a/],
    [1, ['_*a', '*b'], /no leader/],
    [3, [...FOUR.slice(0, 3), '_*dAB'], /00000003 of node a has no leader/],
  ])('of node a with %i replicas and %j: %s', (replicas, groups, refusal) => {
    expect(drainRefusal(cluster(replicas, groups), 'a')).toEqual(refusal && expect.stringMatching(refusal));
  });

  it('may wait for a new node', () => {
    expect(drainRefusal(cluster(3, ['*abc']), 'a', 'REPLACE')).toBeUndefined();
  });

  it('needs memory', () => {
    expect(drainRefusal(cluster(1, ['*a', '*b'], { maxBytes: 200 }), 'a')).toMatch(/too little memory.* 100B .* 80B/);
    expect(drainRefusal(cluster(3, FOUR, { maxBytes: 400 }), 'a')).toMatch(/too little memory.* 100B .* 57B/);
    expect(drainRefusal(cluster(3, ['*abc', '*def'], { maxBytes: 150 }), 'a')).toMatch(/no other node has room/);
  });

  it.each([
    [withFirst('*a-BC'), [0], [1, 2, 3]],
    [['*Ba!C', '*bCD', '*cDA!', '*dA!B?'], [0], [1, 2]],
    [['*Ba!C', '*bCA!', '*cBA!'], [], []],
  ])('of %j empties the groups %j into %j', (groups, sources, targets) => {
    const evacuation = evacuationOf(cluster(3, groups));
    expect(evacuation.sources.map(({ id }) => id)).toEqual(sources.map(idOf));
    expect(evacuation.targets.map(({ id }) => id)).toEqual(targets.map(idOf));
  });
});

describe('the keys', () => {
  const THREE = ['*aBC', '*bCA', '*cAB'];

  it.each([
    [THREE, {}, [1, 2]],
    [['*aBC', 'bCA', '*cAB'], {}, [2]],
    [['*aBC', 'bCA', 'cAB'], {}, undefined],
    [['*aB?C', '*Cb?A', '*cAB?'], {}, undefined],
    [FOUR, {}, undefined],
    [THREE, { isAutomatic: false }, undefined],
    [THREE, { maxBytes: 399 }, undefined],
  ])('of %j with %j are gathered from the groups %j', (groups, how, sources) => {
    expect(gatheringOf(cluster(3, groups, how))?.sources.map(({ id }) => id)).toEqual(sources?.map(idOf));
  });

  it('are gathered beyond the share of one group', () => {
    const move = new Balancer().plan(cluster(3, THREE, { maxBytes: 400 }), 0);
    expect(move).toMatchObject({ to: idOf(0), bins: [expect.any(Number)] });
  });
});

it.each([
  ['what the others leave on each of its nodes', 1000, 0, 800],
  ['less if they use more here than they have reported', 1000, 300, 700],
  ['its even share in any case', 240, 0, 80],
])('a group may use %s', (_, maxmemory, othersHere, limit) => {
  expect(memoryLimitOf(cluster(3, FOUR), idOf(0), maxmemory, othersHere)).toBe(limit);
});

describe('a place', () => {
  const nodes = [{ name: 'b', peerAddress: '', address: NOWHERE, isVoter: true }];
  const guest = { ...nodes[0], peerAddress: guestAddress('b:1', idOf(1)) };
  const mapWith = (owner: string, group: object): ClusterMap =>
    withGroup(firstMap('cluster', 3, owner), { ...newGroup('own'), nodes, ...group });

  it.each([
    ['a later description without the node', mapWith('own', { version: 6 }), 'a', true],
    ['a description from before it joined', mapWith('own', { version: 4 }), 'a', false],
    ['a later description with it', mapWith('own', { version: 6 }), 'b', false],
    ['a later description with it as a guest', mapWith('own', { version: 6, nodes: [guest] }), 'b', true],
    ['a retired group', mapWith('other', { isRetired: true }), 'b', true],
    ['a retired group that still owns bins', mapWith('own', { isRetired: true }), 'b', false],
    ['a map without the group', firstMap('cluster', 3, 'other'), 'a', false],
  ])('and %s', (_, map, name, hasLeft) => {
    expect(provesLeft(map, name, { group: 'own', version: 5 })).toBe(hasLeft);
  });

  it('has a valid default name', () => {
    expect(defaultName(6379, 'cache-0.cache.example')).toBe('cache-0-6379');
    expect(defaultName(6379, `${'x'.repeat(60)}-17`)).toBe(`${'x'.repeat(32)}-17-6379`);
  });

  it('has an address at which the node listens', () => {
    const at = (...hosts: string[]) => hosts.map((host) => ({ host, port: 1 }));
    expect(reachableHost(at('0.0.0.0'), '192.0.2.1')).toBe('192.0.2.1');
    expect(reachableHost(at('127.0.0.1', '192.0.2.2'), undefined)).toBe('192.0.2.2');
    expect(reachableHost(at('127.0.0.2'), '127.0.0.1')).toBe('127.0.0.2');
    expect(() => reachableHost(at('127.0.0.1'), '192.0.2.1')).toThrow('add 192.0.2.1 to bind');
  });
});
