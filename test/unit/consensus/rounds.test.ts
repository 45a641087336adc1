import { afterEach, expect, it } from 'vitest';
import { Rounds } from '../../../src/consensus/rounds.js';
import { Doorbell } from '../../../src/rings/doorbell.js';
import { sleep, waitFor } from '../../support/wait.js';

const NEVER_MS = 1_000_000;
let rounds: Rounds | undefined;
afterEach(() => rounds?.stop());

/** Starts a scheduler and counts its rounds. `left` simulates work queued by another thread. */
function started(untilNext: () => number = () => NEVER_MS) {
  const seen = { rounds: 0, left: 0 };
  const bell = new Doorbell(new Int32Array(new SharedArrayBuffer(8)), 4);
  rounds = new Rounds({
    bell,
    work: () => void seen.rounds++,
    hasMore: () => seen.left-- > 0,
    untilNext,
    monotonic: () => performance.now(),
  });
  rounds.soon();
  return { seen, bell, rounds };
}

it('runs one round for all calls in an event loop iteration', async () => {
  const { seen, rounds } = started();
  for (let i = 0; i < 5; i++) rounds.soon();
  await sleep(1);
  await waitFor(() => seen.rounds > 0);
  expect(seen.rounds).toBe(1);
});

it('runs a round at once, unless one is scheduled', async () => {
  const { seen, rounds } = started();
  rounds.now();
  expect(seen.rounds).toBe(0);
  await waitFor(() => seen.rounds === 1);
  rounds.now();
  expect(seen.rounds).toBe(2);
});

it('wakes on every ring of the doorbell, also after rounds with another cause', async () => {
  const { seen, bell, rounds } = started();
  await waitFor(() => seen.rounds === 1);
  for (let i = 0; i < 3; i++) {
    const before = seen.rounds;
    expect(bell.ring()).toBe(true);
    await waitFor(() => seen.rounds > before);
    rounds.soon();
    await waitFor(() => seen.rounds > before + 1);
  }
});

it('continues while there is more work, and yields to the event loop', async () => {
  const { seen } = started();
  seen.left = 3;
  let turns = 0;
  const count = (): void => {
    turns++;
    if (seen.rounds < 4) setImmediate(count);
  };
  setImmediate(count);
  await waitFor(() => seen.rounds === 4);
  expect(turns).toBeGreaterThan(1);
});

it('runs a round when the timer is due', async () => {
  const { seen } = started(() => 2);
  await waitFor(() => seen.rounds > 5);
});

it('runs no round after stop', async () => {
  const { seen, rounds, bell } = started(() => 1);
  await waitFor(() => seen.rounds > 0);
  rounds.stop();
  const before = seen.rounds;
  rounds.soon();
  bell.ring();
  await sleep(20);
  expect(seen.rounds).toBe(before);
});
