import { describe, expect, it } from 'vitest';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { Progress } from '../../../../src/consensus/raft/progress.js';

const SNAPSHOT = { index: 50, term: 2, membership: NO_MEMBERS };

describe('the progress of a node', () => {
  it('backs up by at least one entry after a refusal, but not past the match index', () => {
    const peer = new Progress('b', 10, 0);
    expect(peer.refuse(9, 20)).toBe(true);
    expect(peer.next).toBe(9);
    expect(peer.refuse(8, 3)).toBe(true);
    expect(peer.next).toBe(4);
    peer.accept(2);
    expect(peer.refuse(3, 0)).toBe(true);
    expect(peer.next).toBe(3);
  });

  it('ignores stale refusals', () => {
    const peer = new Progress('b', 10, 0);
    expect(peer.refuse(5, 1)).toBe(false);
    expect(peer.next).toBe(10);
    peer.accept(9);
    peer.becomeReplicate();
    expect(peer.refuse(9, 1)).toBe(false);
    expect(peer.state).toBe('replicate');
    expect(peer.refuse(12, 1)).toBe(true);
    expect([peer.state, peer.next]).toEqual(['probe', 10]);
  });

  it('frees its send window on each reply, and ignores stale replies', () => {
    const peer = new Progress('b', 1, 0);
    peer.becomeReplicate();
    peer.inFlight.add(3, 30);
    peer.inFlight.add(5, 20);
    peer.next = 6;
    expect(peer.accept(4)).toBe(true);
    expect([peer.inFlight.count, peer.inFlight.bytes]).toEqual([1, 20]);
    expect(peer.accept(2)).toBe(false);
    expect([peer.match, peer.next]).toEqual([4, 6]);
  });

  it('continues after the snapshot index', () => {
    const peer = new Progress('b', 10, 0);
    peer.becomeSnapshot(SNAPSHOT);
    expect(peer.refuse(9, 1)).toBe(false);
    peer.becomeProbe();
    expect([peer.state, peer.next, peer.snapshot]).toEqual(['probe', 51, undefined]);
  });

  it('has caught up when a round is shorter than an election timeout', () => {
    const peer = new Progress('b', 101, 0);
    peer.noteRound(30, 100, 10);
    expect(peer.isCaughtUp).toBe(false);
    peer.accept(100);
    peer.noteRound(30, 150, 10);
    expect(peer.isCaughtUp).toBe(false);
    peer.accept(149);
    peer.noteRound(35, 170, 10);
    expect(peer.isCaughtUp).toBe(false);
    peer.accept(150);
    peer.noteRound(39, 170, 10);
    expect(peer.isCaughtUp).toBe(true);
    // The next round began at tick 39.
    expect([peer.keepsUp(49, 10), peer.keepsUp(50, 10)]).toEqual([true, false]);
  });
});
