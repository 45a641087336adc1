import { beforeEach, expect, it } from 'vitest';
import { Health } from '../../../src/consensus/health.js';
import { overdueTicks } from '../../../src/rings/messages/trouble.js';

let raft: { leader: string; commit: number; lastIndex: number; stalledTicks: number };
let node: { isRecovered: boolean; hasLogFailed: boolean; readIndex: number };
let health: Health;

beforeEach(() => {
  raft = { leader: 'a', commit: 5, lastIndex: 5, stalledTicks: 0 };
  node = { isRecovered: true, hasLogFailed: false, readIndex: 5 };
  health = new Health(overdueTicks(50, 5000), {
    raft,
    probe: () => health.answer(raft.leader === '' ? -1 : node.readIndex),
    isRecovered: () => node.isRecovered,
    isRemoved: () => false,
    hasLogFailed: () => node.hasLogFailed,
  });
});

function after(ticks: number): string {
  for (let i = 0; i < ticks; i++) health.tick(1);
  return `${health.isDown ? 'down' : 'up'} ${health.trouble}`.trim();
}

it('stays up without any reads, by its own probes', () => {
  expect(after(1000)).toBe('up');
});

it('waits for three election timeouts, and again for a new leader', () => {
  raft.leader = '';
  expect([after(59), after(1)]).toEqual(['up no leader', 'down no leader']);
  raft.leader = 'b';
  health.noteLeader();
  expect([after(0), after(1)]).toEqual(['up cut off', 'up']);
});

it('is never ready for a leader that does not answer', () => {
  node.readIndex = -1;
  expect([after(30), after(30)]).toEqual(['up cut off', 'down cut off']);
  health.noteLeader();
  expect([after(19), after(1)]).toEqual(['up cut off', 'down cut off']);
});

it('notices an entry that is not committed, until it is replaced', () => {
  raft.lastIndex = 9;
  expect([after(120), after(1)]).toEqual(['up log stalled', 'down log stalled']);
  raft.lastIndex = 5;
  expect(after(10)).toBe('up');
});

it('notices entries that do not arrive, but allows a steady lag', () => {
  for (; raft.commit < 100; raft.commit++) {
    node.readIndex = raft.commit + 2;
    expect(after(10)).toBe('up');
  }
  expect(after(200)).toBe('down log stalled');
});

it('names the disk before the leader, and nothing while it loads', () => {
  Object.assign(raft, { leader: '', stalledTicks: 60 });
  expect(after(60)).toBe('down disk hangs');
  node.hasLogFailed = true;
  expect(after(60)).toBe('down log failed');
  node.isRecovered = false;
  expect(after(0)).toBe('up');
});

it('is up as soon as a failed log has resumed, without the entry that it has lost', () => {
  node.hasLogFailed = true;
  raft.lastIndex = 6;
  expect(after(200)).toBe('down log failed');
  node.hasLogFailed = false;
  raft.lastIndex = 5;
  health.noteResumed();
  expect([after(0), after(200)]).toEqual(['up', 'up']);
});

it('waits longer with a long write timeout', () => {
  expect([overdueTicks(50, 10), overdueTicks(50, 60_000)]).toEqual([60, 600]);
});

it('stays up while a large entry travels, unless the others have committed it', () => {
  const whileCarrying = () => {
    for (let i = 0; i < 30; i++) {
      health.noteCarrying();
      after(10);
    }
    return after(0);
  };
  raft.lastIndex = 6;
  expect(whileCarrying()).toBe('up');
  node.readIndex = 6;
  expect(whileCarrying()).toBe('down log stalled');
});

it("does not count a large entry's time against the disk, but that of the next append", () => {
  raft.stalledTicks = 100;
  health.noteStoring();
  const states = [110, 160, 0, 60].map((ticks) => {
    raft.stalledTicks = ticks;
    return after(1);
  });
  expect(states).toEqual(['up', 'down disk hangs', 'up', 'down disk hangs']);
});
