import { beforeEach, describe, expect, it } from 'vitest';
import { Freshness } from '../../../../src/consensus/read/freshness.js';

const EVERY_MS = 250;
const RETRY_MS = 400;
const NEVER = Number.NEGATIVE_INFINITY;

let freshness: Freshness;

beforeEach(() => {
  let request = 0;
  freshness = new Freshness({ everyMs: EVERY_MS, retryMs: RETRY_MS, nextRequest: () => ++request });
});

describe('freshness', () => {
  it('is the time of the latest request whose read index is applied', () => {
    expect(freshness.question(1000)).toBe(1);
    freshness.applied(100);
    expect(freshness.since).toBe(NEVER);
    freshness.answer({ request: 1, index: 107 });
    freshness.applied(106);
    expect(freshness.since).toBe(NEVER);
    freshness.applied(107);
    expect(freshness.since).toBe(1000);
  });

  it('is requested at intervals, once the previous read index is applied', () => {
    freshness.question(1000);
    freshness.answer({ request: 1, index: 7 });
    expect(freshness.question(9000)).toBeUndefined();
    freshness.applied(7);
    expect(freshness.question(1000 + EVERY_MS - 1)).toBeUndefined();
    expect(freshness.question(1000 + EVERY_MS)).toBe(2);
  });

  it('is requested again after a timeout, and dates a late answer by its own request', () => {
    freshness.question(1000);
    freshness.answer({ request: 1, index: -1 });
    expect(freshness.question(1000 + RETRY_MS - 1)).toBeUndefined();
    expect(freshness.question(1000 + RETRY_MS)).toBe(2);
    freshness.answer({ request: 1, index: 7 });
    freshness.applied(7);
    expect(freshness.since).toBe(1000);
  });

  it('is reset and requested at once when the data is replaced', () => {
    freshness.question(1000);
    freshness.answer({ request: 1, index: 7 });
    freshness.applied(7);
    freshness.question(2000);
    freshness.restart();
    expect(freshness.since).toBe(NEVER);
    freshness.answer({ request: 2, index: 7 });
    freshness.applied(7);
    expect(freshness.since).toBe(NEVER);
    expect(freshness.question(2001)).toBe(3);
  });
});
