import { expect, it } from 'vitest';
import { Pace, type Sender } from '../../../../../src/acceptor/sockets/threads/pace.js';

const REQUESTS = 10_000;

interface Load {
  readonly perMs: number;
  readonly clientOf: (request: number) => number;
  readonly roundMs?: number;
  /** The acceptor's work in each round. */
  readonly workMs?: number;
  readonly awaitsReplies?: boolean;
}

/** Runs an acceptor on a simulated clock, with evenly spaced requests. */
function simulate({ perMs, clientOf, roundMs = 0.2, workMs = 0, awaitsReplies = false }: Load) {
  const senders = Array.from({ length: 1000 }, (): Sender => ({ period: 0 }));
  const counts = { rounds: 0, waits: 0, longestDelayMs: 0 };
  let [now, next, missing] = [0, 0, 0];
  const start = (amount: number) => {
    missing = amount;
  };
  const wait = (ms: number) => {
    counts.waits++;
    now = Math.max(now, Math.min(now + ms, (next + missing - 1) / perMs));
  };
  const pace = new Pace(
    { start, wait },
    { now: () => now, roundMs: () => roundMs, awaitsReplies: () => awaitsReplies },
  );
  while (next < REQUESTS) {
    counts.rounds++;
    counts.longestDelayMs = Math.max(counts.longestDelayMs, now - next / perMs);
    pace.beginRound();
    while (next / perMs <= now) pace.count(senders[clientOf(next++)] as Sender);
    now += workMs;
    if (!pace.endRound()) now = Math.max(now, next / perMs);
  }
  return counts;
}

const CROWD: Load = { perMs: 100, clientOf: (i) => i % 50 };

it('wakes once for the requests of a round, and delays none for longer', () => {
  const { rounds, longestDelayMs } = simulate(CROWD);
  expect(rounds).toBeLessThan(REQUESTS / 16);
  expect(longestDelayMs).toBeLessThan(0.201);
});

it('waits for no more than half of the clients', () => {
  expect(simulate({ ...CROWD, perMs: 1000 }).longestDelayMs).toBeCloseTo(0.024, 4);
});

it.each<[string, Partial<Load>]>([
  ['a lone client', { clientOf: () => 0 }],
  ['a few fast clients', { clientOf: (i) => i % 23 }],
  ['many slow clients', { perMs: 20, clientOf: (i) => i % 1000 }],
  ['a fast client among slow ones', { clientOf: (i) => (i % 10 === 0 ? i % 1000 : 0) }],
  ['a busy acceptor', { workMs: 0.25 }],
  ['replies that are due', { awaitsReplies: true }],
  ['a limit of 0', { roundMs: 0 }],
])('never waits with %s', (_, load) => {
  expect(simulate({ ...CROWD, ...load }).waits).toBe(0);
});

it('stops waiting when the crowd has left', () => {
  const { waits } = simulate({ ...CROWD, clientOf: (i) => (i < 50 ? i : 0) });
  expect(waits).toBeGreaterThan(20);
  expect(waits).toBeLessThan(32);
});
