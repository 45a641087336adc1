import { describe, expect, it } from 'vitest';
import {
  REFUSED_BAD_CHANGE,
  REFUSED_NOT_CAUGHT_UP,
  REFUSED_NOT_LEADER,
  REFUSED_TOO_MUCH,
} from '../../../../src/consensus/raft/codes.js';
import { ENTRY_EMPTY, ENTRY_MEMBERSHIP, type Entry } from '../../../../src/consensus/raft/entry.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { encodeMembership } from '../../../../src/consensus/raft/membership-codec.js';
import type { Append, Message } from '../../../../src/consensus/raft/message.js';
import { RaftNode } from '../../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS, type RaftOptions } from '../../../../src/consensus/raft/options.js';
import type { Ready, StorageApply } from '../../../../src/consensus/raft/ready.js';
import { StoredLog } from '../../../simulation/stored-log.js';

const NEW = { term: 0, votedFor: '', commit: 0 } as const;

function nodeOf(voters: readonly string[], options: Partial<RaftOptions> = {}): { node: RaftNode; stored: StoredLog } {
  const stored = new StoredLog({ index: 0, term: 0, membership: { ...NO_MEMBERS, voters } }, new Uint8Array(0));
  const node = new RaftNode({
    ...RAFT_DEFAULTS,
    id: 'a',
    log: stored,
    hardState: NEW,
    applied: 0,
    random: () => 0,
    ...options,
  });
  return { node, stored };
}

/** Carries out all of the node's work, and returns the messages and applies. */
function drive(
  { node, stored }: ReturnType<typeof nodeOf>,
  applies = true,
): { sent: Message[]; applied: StorageApply[] } {
  const sent: Message[] = [];
  const applied: StorageApply[] = [];
  for (let ready: Ready | undefined = node.ready(); ready !== undefined; ready = node.ready()) {
    const { append, apply } = ready;
    sent.push(...ready.messages);
    if (append !== undefined) {
      stored.write(append, undefined);
      sent.push(...append.messages);
      node.advance({ type: 'appended', sequence: append.sequence });
    }
    if (apply !== undefined) {
      applied.push(apply);
      if (applies) node.advance({ type: 'applied', index: apply.entries.at(-1)?.index ?? 0 });
    }
  }
  return { sent, applied };
}

/** A leader of a, b and c in term 1, which has committed its first entry and knows that b has it. */
function leaderOfThree(options: Partial<RaftOptions> = {}) {
  const group = nodeOf(['a', 'b', 'c'], options);
  const { node } = group;
  for (let i = 0; i < RAFT_DEFAULTS.electionTicks; i++) node.tick();
  drive(group);
  node.step({ type: 'pre-vote-reply', from: 'b', to: 'a', term: 1, granted: true });
  drive(group);
  node.step({ type: 'vote-reply', from: 'b', to: 'a', term: 1, granted: true });
  drive(group);
  answer(node, 'b', 1);
  drive(group);
  return group;
}

function answer(node: RaftNode, from: string, index: number): void {
  node.step({ type: 'append-reply', from, to: 'a', term: 1, accepted: true, index, hintIndex: 0, hintTerm: 0 });
}

function appendsTo(to: string, messages: readonly Message[]): Append[] {
  return messages.filter((message): message is Append => message.type === 'append' && message.to === to);
}

const bytes = (length: number) => new Uint8Array(length);

describe('a single-node group', () => {
  it('leads once its vote is durable, and commits entries once they are', () => {
    const group = nodeOf(['a']);
    const { node, stored } = group;
    node.campaign();
    expect(node.status.role).toBe('candidate');
    expect(node.ready()?.append?.hardState).toEqual({ term: 1, votedFor: 'a', commit: 0 });
    node.advance({ type: 'appended', sequence: 1 });
    expect(node.status.role).toBe('leader');
    drive(group);
    expect(node.propose([bytes(3), bytes(4)])).toBe(2);
    expect(node.status.commit).toBe(1);
    drive(group);
    expect([node.status.commit, node.status.applied, stored.lastIndex]).toEqual([3, 3, 3]);
  });

  it('confirms reads by itself', () => {
    const group = nodeOf(['a']);
    group.node.campaign();
    drive(group);
    group.node.readIndex(7);
    expect(group.node.ready()?.reads).toEqual([{ request: 7, index: 1 }]);
  });

  it('continues its log after a restart', () => {
    const { node, stored } = nodeOf(['a']);
    node.campaign();
    drive({ node, stored });
    node.propose([bytes(1)]);
    drive({ node, stored });
    const again = nodeOf(['a'], { log: stored, hardState: stored.hardState });
    again.node.campaign();
    drive({ node: again.node, stored });
    const { term, lastIndex, commit } = again.node.status;
    expect([term, lastIndex, commit]).toEqual([2, 3, 3]);
  });
});

describe('proposals', () => {
  it('are refused without leadership', () => {
    expect(nodeOf(['a', 'b', 'c']).node.propose([bytes(1)])).toBe(REFUSED_NOT_LEADER);
  });

  it('are refused while too many bytes are unapplied', () => {
    const group = leaderOfThree({ maxUncommittedBytes: 100 });
    const { node } = group;
    expect(node.propose([bytes(500)])).toBe(2);
    expect(node.propose([bytes(1)])).toBe(REFUSED_TOO_MUCH);
    expect(node.status.lastIndex).toBe(2);
    drive(group);
    answer(node, 'b', 2);
    expect(drive(group, false).applied.length).toBe(1);
    expect(node.propose([bytes(1)])).toBe(REFUSED_TOO_MUCH);
    node.advance({ type: 'applied', index: 2 });
    expect(node.propose([bytes(60)])).toBe(3);
    expect(node.propose([bytes(41)])).toBe(REFUSED_TOO_MUCH);
    expect(node.propose([bytes(40)])).toBe(4);
  });

  it('of one batch go out in one message to each node, and in one append', () => {
    const group = leaderOfThree();
    answer(group.node, 'c', 1);
    drive(group);
    for (let i = 0; i < 10; i++) group.node.propose([bytes(1), bytes(1)]);
    const ready = group.node.ready();
    expect(ready?.append?.entries).toHaveLength(20);
    expect(ready?.messages.filter(({ type }) => type === 'append')).toHaveLength(2);
  });
});

describe('data in flight to a node', () => {
  it('is bounded in messages', () => {
    const group = leaderOfThree({ maxInflightMessages: 3, maxMessageBytes: 1 });
    group.node.propose(Array.from({ length: 10 }, () => bytes(1)));
    expect(appendsTo('b', drive(group).sent)).toHaveLength(3);
    answer(group.node, 'b', 2);
    expect(appendsTo('b', drive(group).sent).flatMap(({ entries }) => entries)).toHaveLength(1);
  });

  it('is bounded in bytes', () => {
    const group = leaderOfThree({ maxInflightBytes: 250, maxMessageBytes: 100 });
    group.node.propose(Array.from({ length: 10 }, () => bytes(100)));
    expect(appendsTo('b', drive(group).sent)).toHaveLength(3);
  });

  it('is probed with an empty append even if the send window is full', () => {
    const group = leaderOfThree({ maxInflightMessages: 1, maxMessageBytes: 1 });
    group.node.propose([bytes(1), bytes(1)]);
    drive(group);
    group.node.step({ type: 'heartbeat-reply', from: 'b', to: 'a', term: 1, tick: 1, round: 0 });
    const [probe] = appendsTo('b', drive(group).sent);
    expect([probe?.prevIndex, probe?.entries]).toEqual([2, []]);
  });

  it('is sent again after the connection broke', () => {
    const group = leaderOfThree();
    group.node.propose([bytes(1)]);
    drive(group);
    group.node.reportUnreachable('b');
    const [again] = appendsTo('b', drive(group).sent);
    expect([again?.prevIndex, again?.entries.length]).toEqual([1, 1]);
  });

  it('is sent again if the node has lost acknowledged entries in a power failure', () => {
    const group = leaderOfThree();
    const { node } = group;
    node.reportUnreachable('b');
    for (let i = 0; i < RAFT_DEFAULTS.heartbeatTicks; i++) node.tick();
    const heartbeat = drive(group).sent.find(({ type, to }) => type === 'heartbeat' && to === 'b');
    expect(heartbeat).toMatchObject({ commit: 0 });
    node.step({ type: 'heartbeat-reply', from: 'b', to: 'a', term: 1, tick: 1, round: 0 });
    expect(appendsTo('b', drive(group).sent)).toMatchObject([{ prevIndex: 1, entries: [] }]);
    const refusal = { accepted: false, index: 1, hintIndex: 0, hintTerm: 0 };
    node.step({ type: 'append-reply', from: 'b', to: 'a', term: 1, ...refusal });
    const [again] = appendsTo('b', drive(group).sent);
    expect([again?.prevIndex, again?.entries.length]).toEqual([0, 1]);
  });
});

describe('a node that lacks much of the log', () => {
  const PIECE = 256 * 1024;

  it('gets a send window that starts small and doubles', () => {
    const group = leaderOfThree();
    const { node } = group;
    for (let i = 0; i < 40; i++) {
      node.propose([bytes(PIECE)]);
      drive(group);
      answer(node, 'b', node.status.lastIndex);
      drive(group);
    }
    answer(node, 'c', 1);
    const first = appendsTo('c', drive(group).sent).flatMap(({ entries }) => entries);
    expect(first.length).toBe(4);
    answer(node, 'c', first.at(-1)?.index as number);
    expect(appendsTo('c', drive(group).sent).flatMap(({ entries }) => entries).length).toBe(8);
  });

  it('is rate-limited as a learner, unlike the voters', () => {
    const group = leaderOfThree();
    const { node } = group;
    node.changeMembership([{ type: 'add', node: 'd' }]);
    drive(group);
    answer(node, 'd', 2);
    node.learnerBytes = 1;
    node.propose([bytes(PIECE), bytes(PIECE), bytes(PIECE)]);
    const { sent } = drive(group);
    const countOf = (to: string, messages = sent) => appendsTo(to, messages).flatMap(({ entries }) => entries).length;
    expect([countOf('b'), countOf('d')]).toEqual([3, 1]);
    expect([node.isLearnerHeld, node.learnerBytes]).toEqual([true, 1 - PIECE]);
    node.learnerBytes = 2 * PIECE;
    expect(countOf('d', drive(group).sent)).toBe(2);
    expect(node.isLearnerHeld).toBe(false);
    node.learnerBytes = 0;
    node.propose([bytes(1)]);
    expect(countOf('d', drive(group).sent)).toBe(0);
    node.hurryCommit('d');
    expect(countOf('d', drive(group).sent)).toBe(1);
  });
});

describe('the membership', () => {
  it('does not promote a lagging learner', () => {
    const group = leaderOfThree();
    const { node } = group;
    expect(node.changeMembership([{ type: 'add', node: 'no id' }])).toBe(REFUSED_BAD_CHANGE);
    expect(node.changeMembership([{ type: 'add', node: 'd' }])).toBe(2);
    drive(group);
    answer(node, 'b', 2);
    drive(group);
    expect(node.changeMembership([{ type: 'promote', node: 'd' }])).toBe(REFUSED_NOT_CAUGHT_UP);
    answer(node, 'd', 2);
    expect(node.changeMembership([{ type: 'promote', node: 'd' }])).toBe(3);
  });
});

it.each([
  [0, ['pre-vote']],
  [1, []],
])('campaigns only while its removal is uncommitted (commit %i)', (commit, sent) => {
  const group = nodeOf(['a', 'b', 'c']);
  const data = encodeMembership({ ...NO_MEMBERS, voters: ['b'] });
  const entries: Entry[] = [{ index: 1, term: 1, kind: ENTRY_MEMBERSHIP, data }];
  group.node.step({ type: 'append', from: 'c', to: 'a', term: 1, prevIndex: 0, prevTerm: 0, entries, commit });
  drive(group);
  // b's log is shorter, so with c down only a can win.
  for (let i = 0; i < 2 * RAFT_DEFAULTS.electionTicks; i++) group.node.tick();
  const asked = drive(group).sent;
  expect([...new Set(asked.map(({ type, to }) => `${type} ${to}`))]).toEqual(sent.map((type) => `${type} b`));
});

it('steps down on resign', () => {
  const { node } = leaderOfThree();
  node.resign();
  expect([node.status.role, node.status.term]).toEqual(['follower', 1]);
  expect(node.propose([bytes(1)])).toBe(REFUSED_NOT_LEADER);
});

it('takes the term of its last entry if the hard state was lost', () => {
  const { node } = nodeOf(['a', 'b', 'c']);
  node.step({
    type: 'append',
    from: 'b',
    to: 'a',
    term: 4,
    prevIndex: 0,
    prevTerm: 0,
    entries: [{ index: 1, term: 4, kind: 0, data: bytes(0) }],
    commit: 0,
  });
  const append = node.ready()?.append;
  const stored = new StoredLog({ index: 0, term: 0, membership: NO_MEMBERS }, new Uint8Array(0));
  if (append !== undefined) stored.write(append, undefined, 1);
  expect(stored.hardState.term).toBe(0);
  expect(nodeOf([], { log: stored, hardState: stored.hardState }).node.status.term).toBe(4);
});

it.each([
  [{ id: 'a b' }, "'a b' is no node id: 1 to 40 characters of A-Z a-z 0-9 . _ : -"],
  [{ heartbeatTicks: 0 }, 'heartbeatTicks must be at least 1'],
  [{ electionTicks: 2 }, 'electionTicks must be more than heartbeatTicks'],
  [{ leaseMarginTicks: 0 }, 'leaseMarginTicks must be at least 1'],
  [{ maxInflightMessages: 0 }, 'maxInflightMessages must be at least 1'],
  [{ applied: 1 }, 'applied is 1, the log has entries 1 to 0'],
])('says in one line what is wrong with %j', (options, line) => {
  expect(() => nodeOf(['a'], options)).toThrow(line);
});

describe('a follower that the last commit did not need', () => {
  /** Entry 2 was committed with b. `write` proposes another, and says how many entries go to b and c. */
  function withSpare() {
    const group = leaderOfThree();
    const { node } = group;
    const sent = () => {
      const messages = drive(group).sent;
      return ['b', 'c'].map((to) => appendsTo(to, messages).map(({ entries }) => entries.length));
    };
    const write = () => {
      node.propose([bytes(1)]);
      return sent();
    };
    answer(node, 'c', 1);
    write();
    for (const from of ['b', 'c']) answer(node, from, 2);
    node.mayDefer = true;
    return { node, sent, write };
  }

  it('gets its entries in one message, and takes the place of one that it outruns', () => {
    const { node, sent, write } = withSpare();
    for (let i = 0; i < 3; i++) expect(write()).toEqual([[1], []]);
    expect(node.hasDeferred).toBe(true);
    node.mayDefer = false;
    expect([sent(), node.hasDeferred]).toEqual([[[], [3]], false]);
    answer(node, 'c', 5);
    node.mayDefer = true;
    expect([node.commit, write()]).toEqual([5, [[], [1]]]);
  });

  it('gets them at once if its clients wait', () => {
    const { node, sent, write } = withSpare();
    write();
    node.hurryCommit('c');
    expect(sent()).toEqual([[], [1]]);
  });

  it('gets them at once while it has a read lease', () => {
    const { node, write } = withSpare();
    node.step({ type: 'heartbeat-reply', from: 'b', to: 'a', term: 1, tick: node.ticks, round: 0 });
    node.step({ type: 'lease-request', from: 'c', to: 'a', term: 1, request: 1 });
    expect(write()).toEqual([[1], [1]]);
  });

  it('gets them at once if the leader alone is a quorum', () => {
    const { node, sent, write } = withSpare();
    node.mayDefer = false;
    node.changeWriteQuorum(1);
    for (let i = 0; i < 3; i++) {
      sent();
      for (const from of ['b', 'c']) answer(node, from, node.lastIndex);
    }
    write();
    node.mayDefer = true;
    expect([write(), node.commit]).toEqual([[[1], [1]], node.lastIndex]);
  });
});

it.each([
  ['campaigns early if one with a shorter log misses the leader too', RAFT_DEFAULTS.electionTicks, 0, true],
  ['leaves the campaign to one with the same log', RAFT_DEFAULTS.electionTicks, 1, false],
  ['ignores a shorter log while it is bound to the leader', RAFT_DEFAULTS.electionTicks - 1, 0, false],
])('a follower %s', (_, silentTicks, last, campaigns) => {
  const group = nodeOf(['a', 'b', 'c'], { random: () => 0.99 });
  const { node } = group;
  const entries: Entry[] = [{ index: 1, term: 1, kind: ENTRY_EMPTY, data: bytes(0) }];
  node.step({ type: 'append', from: 'b', to: 'a', term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 0 });
  drive(group);
  for (let i = 0; i < silentTicks; i++) node.tick();
  node.step({ type: 'pre-vote', from: 'c', to: 'a', term: 2, lastIndex: last, lastTerm: last });
  node.tick();
  expect(node.role).toBe(campaigns ? 'pre-candidate' : 'follower');
});
