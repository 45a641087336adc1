import { describe, expect, it } from 'vitest';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { Unstable } from '../../../../src/consensus/raft/unstable.js';
import { entriesOf, placesOf } from './entries.js';

const SNAPSHOT = { index: 20, term: 3, membership: NO_MEMBERS };

describe('the unstable tail', () => {
  it('is handed to the disk once, and dropped when durable', () => {
    const unstable = new Unstable(5);
    unstable.append(entriesOf(5, 1, 1));
    expect(placesOf(unstable.hand(1).entries)).toEqual(['1/5', '1/6']);
    unstable.append(entriesOf(7, 1));
    expect(placesOf(unstable.hand(2).entries)).toEqual(['1/7']);
    expect(unstable.hasUnhanded).toBe(false);
    unstable.stabilise(1);
    expect([unstable.offset, unstable.last]).toEqual([7, 7]);
    unstable.stabilise(2);
    expect([unstable.offset, unstable.last, unstable.isSyncing]).toEqual([8, 7, false]);
  });

  it('does not stabilise entries that have been overwritten since', () => {
    const unstable = new Unstable(5);
    unstable.append(entriesOf(5, 1, 1, 1));
    unstable.hand(1);
    unstable.append(entriesOf(6, 2));
    unstable.stabilise(1);
    expect([unstable.offset, unstable.last]).toEqual([6, 6]);
    expect(placesOf(unstable.hand(2).entries)).toEqual(['2/6']);
    unstable.stabilise(2);
    expect(unstable.offset).toBe(7);
  });

  it('can overwrite stable entries', () => {
    const unstable = new Unstable(5);
    unstable.append(entriesOf(3, 2, 2));
    expect([unstable.offset, unstable.last]).toEqual([3, 4]);
    expect(placesOf(unstable.hand(1).entries)).toEqual(['2/3', '2/4']);
  });

  it('stabilises several batches at once', () => {
    const unstable = new Unstable(1);
    for (let i = 1; i <= 3; i++) {
      unstable.append(entriesOf(i, 1));
      unstable.hand(i);
    }
    unstable.stabilise(2);
    expect([unstable.offset, unstable.isSyncing]).toEqual([3, true]);
  });

  it('is replaced by a snapshot, and reports when that is durable', () => {
    const unstable = new Unstable(5);
    unstable.append(entriesOf(5, 1));
    unstable.hand(1);
    unstable.restore(SNAPSHOT);
    expect(unstable.stabilise(1)).toBeUndefined();
    expect(unstable.hand(2).snapshot).toBe(SNAPSHOT);
    unstable.append(entriesOf(21, 3));
    expect(unstable.hand(3).snapshot).toBeUndefined();
    expect(unstable.stabilise(2)).toBe(SNAPSHOT);
    expect([unstable.offset, unstable.last, unstable.snapshot]).toEqual([21, 21, undefined]);
  });
});
