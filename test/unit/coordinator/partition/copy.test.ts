/** A move's transfer, in virtual time. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Copy } from '../../../../src/coordinator/partition/protocol/copy.js';

const CHUNKS = 1000;
const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The link takes 2 ms for a chunk. */
async function copyOver(roundTripMs: number, failsAt = -1) {
  const seen = { ms: 0, queueMs: 0, loads: 0, error: '' };
  const began = Date.now();
  let busyUntil = 0;
  const source = { keys: 0, changed: 0, hasScanned: false, close: () => {}, next };
  async function next() {
    if (source.hasScanned) return undefined;
    source.hasScanned = ++source.keys === CHUNKS;
    return new Uint8Array(1);
  }
  const copy = new Copy(source, { elapsed: Date.now, wall: Date.now, sleep }, async () => {
    const number = ++seen.loads;
    busyUntil = Math.max(busyUntil, Date.now()) + 2;
    seen.queueMs = Math.max(seen.queueMs, busyUntil - Date.now());
    await sleep(busyUntil - Date.now() + roundTripMs);
    if (number === failsAt) throw new Error('full');
  });
  const copying = copy
    .scan(
      () => 1e12,
      () => false,
    )
    .then(() => copy.finish());
  copying.catch(({ message }) => Object.assign(seen, { error: message }));
  await vi.runAllTimersAsync();
  return { ...seen, ms: Date.now() - began };
}

it('fills a long link', async () => {
  expect((await copyOver(60)).ms).toBeLessThan(1.2 * 2 * CHUNKS);
});

it('builds no queue at a near target', async () => {
  expect((await copyOver(0)).queueMs).toBeLessThanOrEqual(10);
});

it.each([200, CHUNKS])('fails and stops if chunk %i fails', async (number) => {
  const { error, loads } = await copyOver(60, number);
  expect(error).toBe('full');
  expect(loads).toBeLessThanOrEqual(number + 64);
});
