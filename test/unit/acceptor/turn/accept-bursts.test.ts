import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { AcceptBursts } from '../../../../src/acceptor/turn/accept-bursts.js';
import { ArrivalOrder } from '../../../../src/acceptor/turn/arrival-order.js';

/** Accepts one connection in each iteration, in 0.1 ms. Returns how many iterations have also served the others. */
async function roundsFor(connections: number, roundMs: number): Promise<number> {
  const order = new ArrivalOrder();
  let [now, rounds] = [0, 0];
  const bursts = new AcceptBursts(order, () => now);
  for (let i = 0; i < connections; i++) {
    bursts.note();
    now += 0.1;
    if (order.isAllPlaced) [now, rounds] = [now + roundMs, rounds + 1];
    await nextIteration();
  }
  await nextIteration();
  await nextIteration();
  expect(order.isAllPlaced).toBe(true);
  return rounds;
}

it('takes 400 connections in a few rounds of a busy server, which keeps half of the time', async () => {
  const rounds = await roundsFor(400, 10);
  expect(rounds).toBeGreaterThanOrEqual(4);
  expect(rounds).toBeLessThan(10);
});

it('holds input back for no more than 100 ms at a time', async () => {
  expect(await roundsFor(3000, 500)).toBeGreaterThanOrEqual(4);
});

it('goes on holding input back as soon as the input that has waited has run', async () => {
  const order = new ArrivalOrder();
  let [now, rounds] = [0, 0];
  const bursts = new AcceptBursts(order, () => now);
  const serve = (): boolean => {
    if (order.isAllPlaced) [now, rounds] = [now + 10, rounds + 1];
    return order.isAllPlaced;
  };
  for (let i = 0; i < 400; i++) {
    bursts.note();
    now += 0.1;
    if (!order.hasWaiting && !serve()) order.wait(serve);
    await nextIteration();
  }
  // Two rounds show that the server is busy, and one follows each 10 ms of accepting.
  expect(rounds).toBe(5);
});

it('holds nothing back while iterations are short', async () => {
  expect(await roundsFor(400, 0.5)).toBe(400);
});
