import { describe, expect, it } from 'vitest';
import { AssertionError } from '../../../../src/base/assert.js';
import type { Entry } from '../../../../src/consensus/raft/entry.js';
import { RaftLog } from '../../../../src/consensus/raft/log.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { Random } from '../../../support/random.js';
import { entriesOf, entry, placesOf, storedLogOf, write } from './entries.js';

describe('a log with stable and unstable entries', () => {
  it('reads across the boundary', () => {
    const log = new RaftLog(storedLogOf(entriesOf(1, 1, 1)), 0, 0);
    log.append(entriesOf(3, 2, 2));
    expect(placesOf(log.entries(1, 4, 100))).toEqual(['1/1', '1/2', '2/3', '2/4']);
    expect([log.term(0), log.term(2), log.term(3), log.term(5)]).toEqual([0, 1, 2, -1]);
  });

  it('stops at the byte limit, even at the boundary, but returns at least one entry', () => {
    const log = new RaftLog(storedLogOf([entry(1, 1, 10), entry(2, 1, 10)]), 0, 0);
    log.append([entry(3, 1, 10), entry(4, 1, 10)]);
    const counts = [0, 10, 19, 20, 29, 30, 40].map((bytes) => log.entries(1, 4, bytes).length);
    expect(counts).toEqual([1, 1, 1, 2, 2, 3, 4]);
    expect(log.entries(3, 4, 5)).toHaveLength(1);
  });

  it.each([2 ** 30, 2 ** 32, 2 ** 50])('finds the match point after index %d', (index) => {
    const log = new RaftLog(storedLogOf([]), 0, 0);
    log.restore({ index, term: 1, membership: NO_MEMBERS });
    log.append(entriesOf(index + 1, 1, 2, 2, 3));
    expect([1, 2, 3].map((term) => log.findByTerm(index + 4, term) - index)).toEqual([1, 3, 4]);
  });

  it('finds the same match point as a linear search', () => {
    const random = new Random(3);
    for (let round = 0; round < 200; round++) {
      let term = 1;
      const terms = Array.from({ length: random.between(1, 30) }, () => {
        if (random.chance(0.3)) term += random.between(1, 3);
        return term;
      });
      const onDisk = random.below(terms.length + 1);
      const log = new RaftLog(storedLogOf(entriesOf(1, ...terms.slice(0, onDisk))), 0, 0);
      log.append(entriesOf(onDisk + 1, ...terms.slice(onDisk)));
      const from = random.below(terms.length + 5);
      const wanted = random.below(term + 2);
      let expected = Math.min(from, terms.length);
      while (expected > 0 && log.term(expected) > wanted) expected--;
      expect(log.findByTerm(from, wanted)).toBe(expected);
    }
  });

  it('rejects gaps and overwriting committed entries', () => {
    const log = new RaftLog(storedLogOf(entriesOf(1, 1, 1, 1)), 2, 0);
    expect(() => log.append(entriesOf(2, 2))).toThrow(AssertionError);
    expect(() => log.append(entriesOf(5, 2))).toThrow(AssertionError);
    expect(() => log.commitTo(4)).toThrow(AssertionError);
    log.append(entriesOf(3, 2));
    expect(log.lastTerm).toBe(2);
  });

  it('applies only committed, durable entries, up to the byte limit', () => {
    const stored = storedLogOf([]);
    const log = new RaftLog(stored, 0, 0);
    const entries: Entry[] = [entry(1, 1, 10), entry(2, 1, 10), entry(3, 1, 10)];
    log.append(entries);
    log.commitTo(3);
    expect(log.takeApply(100)).toBeUndefined();
    log.unstable.hand(1);
    write(stored, entries);
    log.stabilise(1);
    expect(placesOf(log.takeApply(20)?.entries ?? [])).toEqual(['1/1', '1/2']);
    expect(log.takeApply(20)).toBeUndefined();
    log.appliedTo(2);
    expect(placesOf(log.takeApply(20)?.entries ?? [])).toEqual(['1/3']);
    expect(() => log.appliedTo(4)).toThrow(AssertionError);
  });

  it('applies a snapshot once it is durable', () => {
    const stored = storedLogOf(entriesOf(1, 1));
    const log = new RaftLog(stored, 1, 0);
    const snapshot = { index: 9, term: 4, membership: NO_MEMBERS };
    log.restore(snapshot);
    expect([log.firstIndex, log.lastIndex, log.lastTerm, log.term(1), log.stable]).toEqual([10, 9, 4, -1, 0]);
    expect(log.takeApply(100)).toBeUndefined();
    log.unstable.hand(1);
    stored.install(snapshot, new Uint8Array(0));
    log.stabilise(1);
    expect(log.takeApply(100)).toEqual({ snapshot, entries: [] });
    expect(log.stable).toBe(9);
  });
});
