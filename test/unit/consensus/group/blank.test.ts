/** When a node without a log may join Raft, and the diagnosis when too many nodes have no data. */
import { beforeEach, expect, it } from 'vitest';
import { Blank } from '../../../../src/consensus/group/blank.js';
import type { CallBody } from '../../../../src/consensus/group/calls.js';
import { type Known, problemWithRecovery, whatIsMissing } from '../../../../src/consensus/group/missing.js';
import { type KnownLog, Survey } from '../../../../src/consensus/group/survey.js';
import type { Message } from '../../../../src/consensus/raft/message.js';
import type { RaftNode } from '../../../../src/consensus/raft/node.js';
import type { RaftStatus } from '../../../../src/consensus/raft/status.js';

const NOTHING = { index: 0, term: 0, isBlank: true };

let now: number;
let connected: string[];
/** The peers' current answers. */
let answers: Record<string, CallBody>;
let stepped: Message[];

beforeEach(() => {
  now = 0;
  connected = [];
  answers = {};
  stepped = [];
});

function start(
  voters: readonly string[],
  hadData = false,
  writeQuorum = 0,
): { blank: Blank; live: (ms: number) => boolean } {
  const status = { term: 0, lastIndex: 0, leader: '', membership: { voters, outgoing: [] } };
  const raft = { status, campaign: () => {}, step: (message: Message) => stepped.push(message) } as unknown as RaftNode;
  const monotonic = () => now;
  const ask = (to: string, body: CallBody, _: number, done: (answer: CallBody | undefined) => void) =>
    done(answers[`${to} ${body.what}`]);
  const survey = new Survey({ id: 'a', status: () => raft.status, own: () => NOTHING, ask, monotonic });
  const isConnected = (node: string) => connected.includes(node);
  const rest = { log: () => {}, hadData, writeQuorum, readmitted: () => {} };
  const blank = new Blank({ id: 'a', raft, survey, ask, monotonic, isConnected, ...rest });
  const live = (ms: number) => {
    for (const until = now + ms; now < until; now += 10) {
      survey.work('');
      blank.work();
    }
    return !blank.isOn;
  };
  return { blank, live };
}

it('bootstraps at once when all other voters are blank', () => {
  answers = { 'b log': NOTHING };
  const { live } = start(['a', 'b', 'c']);
  expect(live(1000)).toBe(false);
  answers['c log'] = NOTHING;
  expect(live(200)).toBe(true);
});

it('bootstraps after a delay if only a minority is silent', () => {
  answers = { 'b log': NOTHING };
  expect(start(['a', 'b', 'c']).live(9000)).toBe(false);
  expect(start(['a', 'b', 'c']).live(11_000)).toBe(true);
  expect(start(['a', 'b', 'c', 'd']).live(60_000)).toBe(false);
  // c is connected and may just be slow.
  connected = ['c'];
  expect(start(['a', 'b', 'c']).live(60_000)).toBe(false);
});

it('does not bootstrap while the silent voters are a write quorum', () => {
  const five = ['a', 'b', 'c', 'd', 'e'];
  answers = { 'b log': NOTHING, 'c log': NOTHING };
  expect(start(five).live(11_000)).toBe(true);
  expect(start(five, false, 2).live(60_000)).toBe(false);
  answers['d log'] = NOTHING;
  expect(start(five, false, 2).live(11_000)).toBe(true);
});

it('never bootstraps if any node has data', () => {
  answers = { 'b log': NOTHING, 'c log': { index: 7, term: 2 } };
  expect(start(['a', 'b', 'c']).live(60_000)).toBe(false);
  answers = { 'b log': NOTHING, 'c log': NOTHING };
  expect(start(['a', 'b', 'c'], true).live(60_000)).toBe(false);
  // A joining node.
  expect(start(['b', 'c']).live(60_000)).toBe(false);
});

it('bootstraps as the only voter unless a leader contacts it', () => {
  expect(start(['a']).live(1000)).toBe(false);
  expect(start(['a']).live(2000)).toBe(true);
  const { blank, live } = start(['a']);
  blank.heard({ type: 'heartbeat', from: 'b', to: 'a', term: 9, commit: 0, tick: 1, round: 0 });
  expect(live(60_000)).toBe(false);
});

it('adopts the term of the leader that readmits it', () => {
  answers = { 'b log': { index: 7, term: 2, leader: 'c' }, 'c admin': { error: 'ERR leadership has changed' } };
  const { live } = start(['a', 'b', 'c']);
  expect(live(1000)).toBe(false);
  answers['c admin'] = { term: 5 };
  expect(live(1000)).toBe(true);
  expect(stepped).toEqual([{ type: 'heartbeat', from: 'c', to: 'a', term: 5, commit: 0, tick: 0, round: 0 }]);
});

const OWN = { index: 9, term: 3, isBlank: false };

function known(logs: Readonly<Record<string, KnownLog>>, own: KnownLog = OWN, change = {}): Known {
  const membership = { voters: ['a', 'b', 'c'], outgoing: [], learners: [], ...change };
  const status = { leader: '', membership } as unknown as RaftStatus;
  return { id: 'a', status, own, logOf: (node) => logs[node] };
}

it('reports which nodes are missing', () => {
  expect(whatIsMissing(known({ b: OWN }), true)).toBe('');
  expect(whatIsMissing(known({ b: NOTHING }), false)).toBe(
    "2 of 3 nodes are needed that have their data; without: b; can't be reached: c; " +
      "if their data is gone for good, 'ringshard cluster recover c' at this node goes on with what it has",
  );
  expect(whatIsMissing(known({ b: OWN }, NOTHING), true)).toBe(
    "2 of 3 nodes are needed that have their data; without: a; can't be reached: c",
  );
  // They may only be slower to start.
  const silent = "2 of 3 nodes are needed that have their data; can't be reached: b, c";
  expect(whatIsMissing(known({}), false)).toBe(silent);
  expect(whatIsMissing(known({}), true)).toContain(`${silent}; if their data is gone for good`);
});

it.each([
  ['all others are blank', { b: NOTHING, c: NOTHING }, [], undefined],
  ['the silent node was named', { b: NOTHING }, ['c'], undefined],
  ['the silent node was not named', { b: NOTHING }, [], 'ERR node c can'],
  ['a named node has its data', { b: NOTHING, c: OWN }, ['c'], 'ERR node c is there, and has its data'],
  ['most have their data', { b: NOTHING, c: OWN }, [], 'ERR most nodes have their data'],
  ['there is no such node', { b: NOTHING }, ['c', 'x'], 'ERR there is no node x'],
  ['a snapshot is newer', { b: { ...NOTHING, index: 10, term: 3 }, c: NOTHING }, [], 'ERR node b has newer data'],
])('allows or refuses recovery without a quorum: %s', (_, logs, gone, problem) => {
  const error = problemWithRecovery(known(logs), gone);
  expect(error === undefined ? undefined : error.slice(0, problem?.length)).toBe(problem);
});

it.each([[{ writeQuorum: 1 }], [{ outgoing: ['a', 'b', 'c'], outgoingQuorum: 1 }]])(
  'counts a majority as too few where the write quorum is smaller: %j',
  (change) => {
    const two = known({ b: OWN }, OWN, change);
    expect(whatIsMissing(two, false)).toBe(
      "3 of 3 nodes are needed that have their data, as the write quorum is 1; can't be reached: c",
    );
    expect(problemWithRecovery(two, ['c'])).toBeUndefined();
    expect(whatIsMissing(known({ b: OWN, c: OWN }, OWN, change), true)).toBe('');
  },
);
