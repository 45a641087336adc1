/** Each rule behind the dashboard's verdict, on a stand-in for the server. */
import { expect, it } from 'vitest';
import type { InfoParts } from '../../../src/coordinator/handlers/info/index.js';
import { findElection, findEvents, findStates } from '../../../src/http/history/findings.js';
import type { Finding } from '../../../src/http/history/incidents.js';
import type { Reading } from '../../../src/http/history/reading.js';

const NODES = ['a', 'b', 'c'];
const PAXOS = { problem: '', epoch: 1, acceptors: NODES, memoryBytes: 0 };
const withSilentGuest = (role: string) => ({ id: 'g', isUp: true, nodes: [{ name: 'd', role, isGuest: true }] });
const shown = (findings: Iterable<Finding>) => [...findings].map(({ level, title }) => `${level}: ${title}`);

function states({ status = {}, down = [], groups = [], figures = {}, ...more }: Record<string, unknown>) {
  const { haveCaughtUp = true, ...parts } = more;
  const nodes = NODES.map((name) => ({ name, isConnected: !(down as string[]).includes(name) }));
  const server = {
    elapsed: () => 60_000,
    since: 0,
    isLeaving: () => false,
    config: { current: { maxmemory: 100, maxmemoryPolicy: 'noeviction', maxclients: 10, leaderlessMaxmemory: 100 } },
    gate: {},
    saves: { isOk: true },
    pause: {},
    groups: {
      membership: {},
      view: () => undefined,
      guests: { haveCaughtUp },
      document: () => ({ group: 'own', groups }),
    },
    cluster: {
      trouble: '',
      isEnabled: true,
      status: { leader: 'a', ...(status as object) },
      topology: () => ({ nodes }),
    },
    ...parts,
  };
  return shown(findStates(server as unknown as InfoParts, { figures: figures as object, top: [] }));
}

it.each([
  [{ status: { paxos: PAXOS }, figures: { used: 89, clients: 8 } }, []],
  [{ status: { leader: '' } }, ['bad: No leader']],
  [{ status: { leader: '' }, since: 55_000 }, ['note: Starting']],
  [{ gate: { isLoading: true }, pause: { mode: 'all' } }, ['warning: Loading data']],
  [{ gate: { isBroken: true } }, ['bad: The log cannot be written']],
  [{ saves: { isOk: false } }, ['warning: Saving failed']],
  [{ saves: { isOk: false }, gate: { writeRefusal: 'MISCONF' } }, ['bad: Saving failed, writes are refused']],
  [{ figures: { used: 90, clients: 9 } }, ['warning: Memory is nearly full', 'warning: Nearly too many clients']],
  [{ pause: { mode: 'write' } }, ['warning: Writes are paused']],
  [{ status: { snapshots: { mismatch: 'x' } } }, ['bad: Replicas differ']],
  [{ status: { snapshots: { error: 'x' } } }, ['warning: The log cannot be compacted']],
  [{ groups: [{ id: 'g', isUp: false, bins: [1] }] }, ['bad: Group g does not answer']],
  [{ haveCaughtUp: false }, ['warning: Catching up']],
  [{ groups: [withSilentGuest('learner')] }, []],
  [{ groups: [withSilentGuest('follower'), withSilentGuest('follower')] }, ['warning: Node d is unreachable']],
  [
    { groups: [{ id: 'own', isUp: true, nodes: [{ name: 'd', isConnected: true, isStalled: true }] }] },
    ['warning: Node d stores nothing'],
  ],
  [{ status: { paxos: PAXOS }, down: ['b'] }, ['warning: Node b is unreachable']],
  [
    { status: { paxos: PAXOS }, down: ['b', 'c'] },
    ['warning: Node b is unreachable', 'warning: Node c is unreachable', 'bad: The leaderless database is not served'],
  ],
  [{ status: { paxos: { ...PAXOS, problem: 'x' } } }, ['bad: The leaderless database is not served']],
  [{ status: { paxos: { ...PAXOS, memoryBytes: 90 } } }, ['warning: The leaderless database is nearly full']],
])('the state %j', (state, expected) => {
  expect(states(state)).toEqual(expected);
});

const reading = (changes: object = {}) =>
  ({ errors: new Map(), totals: { rejected: 0 }, restarts: 0, emptied: 0, ...changes }) as unknown as Reading;

it.each([
  [{ errors: new Map([['MOVED', 50]]) }, { errors: 0, commands: 100, late: 9e5 }, []],
  [{ errors: new Map([['ERR', 50]]) }, { errors: 50, commands: 100 }, ['warning: Many commands fail']],
  [{ errors: new Map([['ERR', 50]]) }, { errors: 50, commands: 100_000 }, []],
  [{ errors: new Map([['OOM', 50]]) }, { errors: 50, commands: 100 }, ['bad: Writes are refused for lack of memory']],
  [{ totals: { rejected: 1 } }, {}, ['warning: Connections are turned away']],
  [{ restarts: 1 }, {}, ['warning: A shard crashed and was restarted']],
  [{ restarts: 1, emptied: 1 }, {}, ['bad: A shard crashed and lost its keys']],
  [{}, { late: 1e6 }, ['warning: The server stood still for a second or more']],
])('the event %j with %j', (changes, figures, expected) => {
  expect(shown(findEvents(reading(), reading(changes), { figures, top: [] }))).toEqual(expected);
});

it('an election is noted by its term', () => {
  const led = (term: number) => reading({ leader: { name: 'a', term } });
  expect([shown(findElection(led(1), led(1))), shown(findElection(led(1), led(2)))]).toEqual([
    [],
    ['note: Node a became the leader'],
  ]);
});
