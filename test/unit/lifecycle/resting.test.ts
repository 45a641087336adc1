/** Which of the main thread's reviews, one every 100 ms, take place. */
import { expect, it } from 'vitest';
import { conditionOf, Rest } from '../../../src/lifecycle/resting.js';
import { statusOf } from '../../support/consensus-status.js';

function reviews(rest: Rest, status: object, from: number, to: number): number[] {
  const times: number[] = [];
  for (let now = from; now < to; now += 100) {
    if (!rest.isDue([1, status], now)) continue;
    rest.noteReviewed(now);
    times.push(now);
  }
  return times;
}

it('all do for three seconds after a change, and then two a second', () => {
  const [rest, status] = [new Rest(), {}];
  expect(reviews(rest, status, 0, 3000)).toHaveLength(30);
  expect(reviews(rest, status, 3000, 4500)).toEqual([3400, 3900, 4400]);
  expect(reviews(rest, {}, 4500, 4800)).toEqual([4500, 4600, 4700]);
});

it("a group's condition changes with its leader, links and health, but not with writes", () => {
  const status = statusOf('a', 'a');
  const withPeers = (change: object) => ({ peers: status.peers.map((peer) => ({ ...peer, ...change })) });
  const differs = (change: object) => conditionOf({ ...status, ...change }) !== conditionOf(status);
  expect(differs({ commitIndex: 9999, logBytes: 9999, ...withPeers({ matchIndex: 9998, lagEntries: 1 }) })).toBe(false);
  for (const change of [{ leader: 'b' }, { trouble: 'cut off' }, withPeers({ isConnected: false })])
    expect(differs(change)).toBe(true);
});

it("a guest's change wakes its host, but no other guest", () => {
  const [host, status] = [new Rest(), {}];
  const [busy, idle] = [new Rest(host), new Rest(host)];
  for (const rest of [host, busy, idle]) reviews(rest, status, 0, 4500);
  reviews(busy, {}, 4500, 4600);
  expect(reviews(host, status, 4500, 4700)).toEqual([4500, 4600]);
  expect(reviews(idle, status, 4500, 4700)).toEqual([]);
});
