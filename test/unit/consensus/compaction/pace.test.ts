import { describe, expect, it } from 'vitest';
import { Pace } from '../../../../src/consensus/compaction/pace.js';

const CHUNK = 1000;

/** A slowly growing log. */
function few(): () => number {
  let bytes = 0;
  return () => {
    bytes += 2000;
    return bytes;
  };
}

function paceOf(grown = few()): Pace {
  return new Pace({ bytesPerSecond: 10_000, chunkBytes: CHUNK, grown });
}

/** Sends chunks as fast as allowed, polling every `step` milliseconds. Returns the bytes sent. */
function send(pace: Pace, from: number, to: number, step: number): number {
  let sent = 0;
  let left = 0;
  for (let now = from; now < to; now += step) {
    left = pace.earn(now, left);
    for (; left > 0; left -= CHUNK) sent += CHUNK;
  }
  return sent;
}

describe('the catch-up rate', () => {
  it.each([1, 7, 50])('is the configured one when polled every %i ms', (step) => {
    expect(Math.abs(send(paceOf(), 0, 10_000, step) - 100_000)).toBeLessThanOrEqual(2 * CHUNK);
  });

  it('allows no burst after a pause', () => {
    const pace = paceOf();
    send(pace, 0, 1000, 10);
    expect(pace.earn(1900, 0)).toBe(CHUNK);
  });

  it('gives the time until the next send', () => {
    const pace = paceOf();
    pace.earn(1000, 0);
    const until = pace.until(-500);
    expect(until).toBe(50);
    expect(pace.earn(1000 + until, -500)).toBe(0);
  });

  it('is at least twice the growth of the log', () => {
    let bytes = 0;
    const pace = paceOf(() => bytes);
    for (let now = 0; now <= 5000; now += 10) {
      bytes += 500;
      pace.earn(now, 0);
    }
    expect(Math.round(pace.rate / 1000)).toBe(100);
  });

  it('is higher while there are no writes', () => {
    const pace = paceOf(() => 0);
    pace.earn(1000, 0);
    expect(pace.rate).toBe(80_000);
  });
});
