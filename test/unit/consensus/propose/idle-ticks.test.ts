/** The tick entries of a leader. */
import { expect, it } from 'vitest';
import { SteadyClock } from '../../../../src/base/steady-clock.js';
import { LOWEST_LEVEL } from '../../../../src/config/commands/levels.js';
import { Proposer, type ProposerParts } from '../../../../src/consensus/propose/proposer.js';
import { Uncommitted } from '../../../../src/consensus/propose/uncommitted.js';

function leader() {
  const level = LOWEST_LEVEL;
  const time = { monotonic: 0, wallOffset: 1e12 };
  const monotonic = () => time.monotonic;
  const clock = new SteadyClock({ monotonic, system: () => time.monotonic + time.wallOffset, publish: () => {} });
  const raft = { role: 'leader', lastIndex: 1, propose: () => ++raft.lastIndex };
  const shard = { nextExpiry: Number.POSITIVE_INFINITY };
  const shards = [{ ...shard }, shard];
  const uncommitted = new Uncommitted({ uncommittedMs: 0, stallsAt: 0 }, () => 0);
  const applier = { level, timeMs: 0, genesis: {} };
  const parts = {
    raft,
    applier,
    uncommitted,
    clock,
    monotonic,
    shards,
  } as unknown as ProposerParts;
  const proposer = new Proposer({ id: 'a', idleTickMs: 1000, maxLevel: level }, parts);
  const entriesIn = (seconds: number): number => {
    const before = raft.lastIndex;
    for (let i = 0; i < 20 * seconds; i++) {
      time.monotonic += 50;
      proposer.tick(true, false);
    }
    return raft.lastIndex - before;
  };
  entriesIn(1);
  return { time, clock, raft, applier, shard, entriesIn };
}

it('appends one tick after any other entry, and then nothing', () => {
  const { raft, entriesIn } = leader();
  expect(entriesIn(600)).toBe(0);
  raft.lastIndex++;
  expect(entriesIn(600)).toBe(1);
});

it('ticks from the next expiry on, until the shard has freed the key', () => {
  const { shard, clock, entriesIn } = leader();
  shard.nextExpiry = clock.now() + 60_001;
  expect(entriesIn(60)).toBe(0);
  expect(entriesIn(0.05)).toBe(1);
  expect(entriesIn(2)).toBe(2);
  shard.nextExpiry = Number.POSITIVE_INFINITY;
  expect(entriesIn(60)).toBe(0);
});

it('ticks once for each due expiry, however recent the last entry is', () => {
  const { shard, clock, applier, entriesIn } = leader();
  const ticksAmidWrites = () =>
    Array.from({ length: 4 }, () => {
      applier.timeMs = clock.now();
      return entriesIn(0.05);
    });
  expect(ticksAmidWrites()).toEqual([0, 0, 0, 0]);
  for (let round = 0; round < 3; round++) {
    shard.nextExpiry = clock.now() + 64;
    expect(ticksAmidWrites()).toEqual([0, 1, 0, 0]);
  }
});

it('records a forward jump of the clock', () => {
  const { time, entriesIn } = leader();
  time.wallOffset += 5000;
  expect(entriesIn(60)).toBe(1);
});

it('ticks while the wall clock is behind, if a key has a TTL', () => {
  const { time, clock, shard, entriesIn } = leader();
  time.wallOffset -= 3_600_000;
  expect(entriesIn(10)).toBe(0);
  shard.nextExpiry = clock.now() + 1e9;
  expect(entriesIn(10)).toBe(10);
});
