import { describe, expect, it } from 'vitest';
import { NOWHERE } from '../../../src/message/client-address.js';
import { type ClusterMap, firstMap, newGroup, withGroup } from '../../../src/partition/map.js';
import { drainRefusal } from '../../../src/partition/plan/drain.js';
import { evacuationOf, groupToJoin } from '../../../src/partition/plan/seats.js';
import { nextStep } from '../../../src/partition/plan/steps.js';
import { type View, viewOf } from '../../../src/partition/plan/view.js';
import type { GroupReport } from '../../../src/partition/report.js';
import { defaultName, reachableHost } from '../../../src/server/place/identity.js';
import { provesLeft } from '../../../src/server/place/watch.js';

const REPLACE_MS = 60_000;
const SILENT_MS = { '?': 1000, '!': REPLACE_MS + 1 };

/**
 * Each group is a list of nodes, the leader first. Groups are named 0, 1, ... A leading `*` gives a group a bin of 100
 * bytes, a leading `_` makes it down. After a node's letter: `+` learner, `-` draining, `?` silent, `!` silent too long.
 */
function cluster(replicas: number, groups: readonly string[], { maxBytes = 1000, isAutomatic = true } = {}): View {
  let map: ClusterMap = { ...firstMap('cluster', replicas, '0'), claims: [] };
  const reports = new Map<string, GroupReport>();
  for (const [i, text] of groups.entries()) {
    const id = String(i);
    const words = text.match(/[a-z][-+?!]*/g) ?? [];
    const nameOf = (word: string): string => word[0] as string;
    const nodes = words.map((w) => ({ name: nameOf(w), peerAddress: '', address: NOWHERE, isVoter: !w.includes('+') }));
    const draining = words.filter((word) => word.includes('-')).map(nameOf);
    const leader = nameOf(words[0] as string);
    const bins = text.includes('*') ? [{ bin: map.claims.length, keys: 1, bytes: 100, requests: 0 }] : [];
    const claims = [...map.claims, ...bins.map(() => ({ owner: id, epoch: 1 }))];
    map = withGroup({ ...map, claims }, { ...newGroup(id), nodes, leader, draining });
    const report: GroupReport = {
      ...{ group: id, leader, exports: 0, isExporting: false, isImporting: false, maxBytes, bins, moves: [] },
      nodes: words.map((word) => ({ name: nameOf(word), lag: 0, silentMs: SILENT_MS[word.at(-1) as '?'] ?? 0 })),
    };
    if (!text.includes('_')) reports.set(id, report);
  }
  return viewOf(map, (id) => reports.get(id), { isAutomatic, replaceAfterMs: REPLACE_MS });
}

function stepsOf(view: View): string {
  const steps = view.groups.flatMap((group) => (group.report && nextStep(view, group)) ?? []);
  return steps.map((step) => Object.values(step).join(' ')).join(', ');
}

describe('a new node', () => {
  it.each([
    [3, ['*a'], '0'],
    [3, ['*abc'], undefined],
    [3, ['*abc?'], undefined],
    [3, ['*abc', 'd', 'ef+'], '2'],
    [3, ['*abc-', 'de+'], '0'],
    [3, ['*abc+!'], '0'],
    [3, ['*abc', '_d'], undefined],
    [1, ['*a-'], undefined],
  ])('with %i replicas and %j joins group %s', (replicas, groups, id) => {
    expect(groupToJoin(cluster(replicas, groups))?.id).toBe(id);
  });
});

describe('leaders', () => {
  it.each([
    [['*abc', 'de+'], ''],
    [['*abc', 'de+f+'], 'promote e'],
    [['*abc', 'de+f+?'], ''],
    [['*abc', 'de+', 'f'], 'retire'],
    [['*abcde'], 'remove e'],
    [['*abcd?'], ''],
    [['*abc?', 'd'], ''],
    [['*abc!'], ''],
    [['*abc!', 'de+'], 'release e'],
    [['*abc!d+'], 'promote d'],
    [['*abc!d'], 'remove c'],
    [['*ab?c-d'], ''],
    [['*a-bcd'], 'transfer b'],
    [['*abc+!'], 'remove c'],
    [['*abc', 'de-f'], 'remove e'],
    [['*abc', 'de-f?'], 'remove f'],
    [['*abc', 'd-e+'], 'promote e'],
    [['*abc', 'd-'], 'retire'],
    [['*abc', '_de+'], ''],
    [['*abc', '_*def'], ''],
    [['*abc', '_*def', '_g'], ''],
  ])('of %j: %s', (groups, steps) => {
    expect(stepsOf(cluster(3, groups))).toBe(steps);
  });

  it('only replace nodes without cluster-balance', () => {
    expect(stepsOf(cluster(3, ['*abcd', '*e', 'f', 'g'], { isAutomatic: false }))).toBe('');
    expect(stepsOf(cluster(3, ['*abc-', 'd'], { isAutomatic: false }))).toBe('retire');
  });
});

describe('a drain', () => {
  it.each([
    [3, ['*abc', 'd'], undefined],
    [3, ['*abc', '*def'], undefined],
    [3, ['*abc', '*d-ef'], undefined],
    [3, ['*bcd', 'a'], undefined],
    [1, ['*a', 'b'], undefined],
    [3, ['*abc'], /too few nodes/],
    [3, ['*abc-', 'd'], /too few nodes/],
    [1, ['*a', '*b-'], /too few nodes/],
    [1, ['*b'], /no node a/],
    [1, ['_*a', '*b'], /no leader/],
  ])('of node a with %i replicas and %j: %s', (replicas, groups, refusal) => {
    expect(drainRefusal(cluster(replicas, groups), 'a')).toEqual(refusal && expect.stringMatching(refusal));
  });

  it('needs memory', () => {
    expect(drainRefusal(cluster(1, ['*a', '*b'], { maxBytes: 200 }), 'a')).toMatch(/too little memory.* 100B .* 80B/);
  });

  it('in every group leaves one to take the bins', () => {
    const { sources, targets } = evacuationOf(cluster(3, ['*a-bc', '*d-ef']));
    expect([sources, targets].map((groups) => groups.map(({ id }) => id))).toEqual([['0'], ['1']]);
  });
});

describe('a place', () => {
  const nodes = [{ name: 'b', peerAddress: '', address: NOWHERE, isVoter: true }];
  const mapWith = (owner: string, group: object): ClusterMap =>
    withGroup(firstMap('cluster', 3, owner), { ...newGroup('own'), nodes, ...group });

  it.each([
    ['a later description without the node', mapWith('own', { version: 6 }), 'a', true],
    ['a description from before it joined', mapWith('own', { version: 4 }), 'a', false],
    ['a later description with it', mapWith('own', { version: 6 }), 'b', false],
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
