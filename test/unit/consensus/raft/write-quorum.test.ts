/** The write quorum as part of the membership, and the decisions that surround a change of it. */
import { expect, it } from 'vitest';
import { LOWEST_LEVEL } from '../../../../src/config/commands/levels.js';
import { AdminJobs } from '../../../../src/consensus/group/admin.js';
import { ConfiguredQuorum, problemWithRemoval } from '../../../../src/consensus/group/write-quorum.js';
import { ENTRY_EMPTY, type Membership } from '../../../../src/consensus/raft/entry.js';
import {
  changeMembership,
  changeWriteQuorum,
  leaveJoint,
  NO_MEMBERS,
} from '../../../../src/consensus/raft/membership.js';
import { decodeMembership, encodeMembership } from '../../../../src/consensus/raft/membership-codec.js';
import type { Message } from '../../../../src/consensus/raft/message.js';
import { RaftNode } from '../../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../../src/consensus/raft/options.js';
import { ALONE } from '../../../../src/consensus/transport.js';
import type { AdminOutcome } from '../../../../src/rings/messages/consensus.js';
import { StoredLog } from '../../../simulation/stored-log.js';

const FOUR: Membership = { ...NO_MEMBERS, voters: ['a', 'b', 'c', 'd'] };
const TWO_OF_FOUR: Membership = { ...FOUR, writeQuorum: 2 };

/** Nodes that exchange their messages at once, but only while they are `up`. */
function groupOf(membership: Membership) {
  const members = membership.voters.map((id) => {
    const log = new StoredLog({ index: 0, term: 0, membership }, new Uint8Array(0));
    const hardState = { term: 0, votedFor: '', commit: 0 };
    const random = () => (id === 'a' ? 0 : 0.9);
    return { id, log, node: new RaftNode({ ...RAFT_DEFAULTS, id, log, hardState, applied: 0, random }) };
  });
  const run = (up: string, ticks = 0): void => {
    const running = members.filter(({ id }) => up.includes(id));
    for (let left = ticks; left >= 0; left--) {
      for (let isBusy = true; isBusy;) isBusy = running.filter((member) => serve(member, running)).length > 0;
      if (left > 0) for (const { node } of running) node.tick();
    }
  };
  run('abcd', RAFT_DEFAULTS.electionTicks + 2);
  return { run, nodes: members.map(({ node }) => node) as [RaftNode, RaftNode, RaftNode, RaftNode] };
}

interface Member {
  readonly log: StoredLog;
  readonly node: RaftNode;
}

function serve({ log, node }: Member, others: readonly { readonly node: Pick<RaftNode, 'step'> }[]): boolean {
  const ready = node.ready();
  if (ready === undefined) return false;
  const { append, apply, messages } = ready;
  if (append !== undefined) {
    log.write(append, undefined);
    node.advance({ type: 'appended', sequence: append.sequence });
  }
  if (apply !== undefined) node.advance({ type: 'applied', index: apply.entries.at(-1)?.index ?? 0 });
  for (const message of [...messages, ...(append?.messages ?? [])])
    for (const other of others) other.node.step(message);
  return true;
}

it('leaves no trace in a membership that has not chosen one', () => {
  const joint = changeMembership(FOUR, [{ type: 'remove', node: 'd' }], true) as Membership;
  const text = '{"voters":["a","b","c"],"outgoing":["a","b","c","d"],"learners":[],"learnersNext":[],"autoLeave":true}';
  expect(Buffer.from(encodeMembership(joint)).toString()).toBe(text);
  // The log and snapshots store the object itself.
  expect(JSON.stringify(joint)).toBe(text);
});

it('is encoded, and checked when it is decoded', () => {
  const joint = changeWriteQuorum(TWO_OF_FOUR, 0, true);
  expect(decodeMembership(encodeMembership(joint))).toEqual({ ...joint, writeQuorum: 0, outgoingQuorum: 2 });
  for (const writeQuorum of [-1, 1.5, '2', null]) {
    expect(() => decodeMembership(Buffer.from(JSON.stringify({ ...FOUR, writeQuorum })))).toThrow(RangeError);
  }
});

it('outlasts a change of the voters', () => {
  const joint = changeMembership(TWO_OF_FOUR, [{ type: 'remove', node: 'd' }], true) as Membership;
  expect(joint).toMatchObject({ writeQuorum: 2, outgoingQuorum: 2 });
  expect(leaveJoint(joint)).toEqual({ ...NO_MEMBERS, voters: ['a', 'b', 'c'], writeQuorum: 2 });
});

it('lets two of four commit and keep the lease, but not elect', () => {
  const { run, nodes } = groupOf(TWO_OF_FOUR);
  const [a, , c, d] = nodes;
  const index = a.propose([new Uint8Array(1)]);
  run('ab', 50);
  expect([a.role, a.commit, a.leaseTicksLeft > 0]).toEqual(['leader', index, true]);
  run('cd', 50);
  expect([c.term, d.term, c.leader]).toEqual([1, 1, '']);
  run('a', 20);
  expect(a.role).not.toBe('leader');
  run('bcd', 50);
  expect([c.leader, c.commit > index]).toEqual(['b', true]);
});

it('needs the old quorum to change to a smaller one', () => {
  const { run, nodes } = groupOf(FOUR);
  const [a] = nodes;
  const index = a.changeWriteQuorum(2);
  run('ab', 2);
  expect(a.commit).toBeLessThan(index);
  run('abc', 4);
  expect([a.status.membership, a.status.isMembershipCommitted]).toEqual([TWO_OF_FOUR, true]);
});

it('is kept by a recovery', () => {
  const { run, nodes } = groupOf({ ...TWO_OF_FOUR, outgoing: FOUR.voters, outgoingQuorum: 1 });
  const [, , c] = nodes;
  run('c', 30);
  expect(c.takeOver()).toBe(true);
  run('c', 2);
  expect(c.role).toBe('leader');
  expect(c.status.membership).toMatchObject({ voters: ['c'], writeQuorum: 2 });
  expect(c.status.membership).not.toHaveProperty('outgoingQuorum');
});

it.each([FOUR, TWO_OF_FOUR])('tells a readmitted node how much log it needs, with any quorum', (membership) => {
  const { run, nodes } = groupOf(membership);
  const [a] = nodes;
  const { lastIndex, term } = a.status;
  const jobs = new AdminJobs(a, ALONE, () => LOWEST_LEVEL);
  const outcomes: AdminOutcome[] = [];
  jobs.begin({ action: 'readmit', id: 'd' }, 0, (outcome) => outcomes.push(outcome));
  for (let now = 0; now < 3; now++) {
    jobs.work(now);
    run('abc', 2);
  }
  expect(outcomes).toEqual([{ term, lastIndex }]);
});

it.each([
  [FOUR, 'abc', 'b', undefined],
  [FOUR, 'abc', 'a', undefined],
  [TWO_OF_FOUR, 'ab', 'd', undefined],
  [TWO_OF_FOUR, 'ab', 'b', "ERR without node b, 2 of 3 voters would be needed; can't be reached: c, d"],
  [{ ...FOUR, writeQuorum: 1 }, 'abc', 'b', undefined],
  [{ ...FOUR, writeQuorum: 1 }, 'abc', 'a', "ERR without node a, 3 of 3 voters would be needed; can't be reached: d"],
])('removes a voter only if the others can go on (%#)', (membership, up, node, problem) => {
  const { run, nodes } = groupOf(membership);
  const [a] = nodes;
  run('abcd', 2);
  expect(
    problemWithRemoval(node, a.status, (id) => up.includes(id)),
    'their connections have ended',
  ).toBe(problem);
  run(up, RAFT_DEFAULTS.electionTicks + 1);
  expect(
    problemWithRemoval(node, a.status, () => true),
    'they are silent',
  ).toBe(problem);
});

it('stays out of the log until the feature level has been raised', () => {
  const [a] = groupOf(FOUR).nodes;
  const { lastIndex } = a.status;
  const level = () => LOWEST_LEVEL - 1;
  new ConfiguredQuorum({ size: 2, raft: a, level, log: () => {} }).work(a.status);
  expect(a.status.lastIndex).toBe(lastIndex);
});

it("takes the option only as a cluster's first choice", () => {
  const { run, nodes } = groupOf(FOUR);
  const [a] = nodes;
  const reasons: unknown[] = [];
  const log = ({ fields }: { readonly fields: Readonly<Record<string, unknown>> }) => reasons.push(fields.reason);
  const option = new ConfiguredQuorum({ size: 2, raft: a, level: () => LOWEST_LEVEL, log });
  const chosenAfterWork = () => {
    run('abcd');
    option.work(a.status);
    run('abcd');
    return a.status.membership.writeQuorum;
  };
  expect(chosenAfterWork()).toBe(2);
  a.changeWriteQuorum(0);
  expect([chosenAfterWork(), chosenAfterWork()]).toEqual([0, 0]);
  expect(reasons).toEqual([expect.stringContaining('the cluster has chosen a majority')]);
});

it('gets no vote from a readmitted node that lacks its old entries, even after a restart', () => {
  const log = new StoredLog({ index: 0, term: 0, membership: TWO_OF_FOUR }, new Uint8Array(0));
  const start = () =>
    new RaftNode({ ...RAFT_DEFAULTS, id: 'd', log, hardState: log.hardState, applied: 0, random: () => 0 });
  let node = start();
  const sent: Message[] = [];
  const step = (message: Message) => {
    node.step(message);
    while (serve({ log, node }, [{ node: { step: (reply) => sent.push(reply) } }]));
  };
  const to = 'd';
  const grants = (term: number) => {
    step({ type: 'vote', from: 'b', to, term, lastIndex: 9, lastTerm: 5, isTransfer: true });
    return sent.some((reply) => reply.type === 'vote-reply' && reply.granted);
  };
  const append = (term: number, index: number) => {
    const entries = [{ index, term: 1, kind: ENTRY_EMPTY, data: new Uint8Array(0) } as const];
    step({ type: 'append', from: 'a', to, term, prevIndex: index - 1, prevTerm: index - 1, entries, commit: 0 });
  };
  node.step({ type: 'heartbeat', from: 'a', to, term: 5, commit: 0, tick: 0, round: 0 });
  node.awaitLostEntries(2);
  append(5, 1);
  expect([log.lastIndex, grants(6)]).toEqual([0, false]);
  append(7, 1);
  node = start();
  for (let i = 0; i < 30; i++) node.tick();
  expect([log.lastIndex, node.role, grants(8)]).toEqual([1, 'follower', false]);
  append(9, 2);
  expect(grants(10)).toBe(true);
});
