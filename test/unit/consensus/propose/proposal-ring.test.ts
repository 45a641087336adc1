import { describe, expect, it } from 'vitest';
import { Proposals } from '../../../../src/acceptor/replication/proposals.js';
import { ProposalRing } from '../../../../src/consensus/propose/proposal-ring.js';
import { BATCH_FLAGS, BATCH_LOGGED, BATCH_PLACE, BATCH_SIZE } from '../../../../src/engine/layout/batch.js';
import { Doorbell } from '../../../../src/rings/doorbell.js';
import { LaneMemory, reserveLane } from '../../../../src/rings/lane-memory.js';
import { EntryWriter } from '../../../../src/rings/messages/entry-writer.js';
import { writeBatch } from '../../../../src/rings/messages/frames.js';
import { ENTRY_HEADER, ENTRY_KIND, LOG_LOCAL, readSections } from '../../../../src/rings/messages/log-entry.js';
import { Random } from '../../../support/random.js';

const SHARDS = 3;

interface Sent {
  readonly shard: number;
  /** Its exchange's number: different for each batch. */
  readonly number: number;
}

function setUp() {
  const lane = new LaneMemory(reserveLane());
  const taken: (Uint8Array | number)[] = [];
  const ring = new ProposalRing(lane, new Doorbell(lane.words, lane.bell), {
    entry: (data) => taken.push(data),
    read: (number) => taken.push(number),
    large: () => new Uint8Array(0),
  });
  return {
    proposals: new Proposals(
      lane,
      () => {},
      () => 0,
    ),
    ring,
    taken,
  };
}

/** Proposes one turn's batches, grouped by shard as the acceptor does. */
function propose(proposals: Proposals, batches: readonly Sent[], bytes = 20): void {
  const sorted = [...batches].sort((a, b) => a.shard - b.shard);
  proposals.writeEntry(EntryWriter.bound(batches.length * (bytes + 200), SHARDS), false, (writer) => {
    for (const { shard, number } of sorted) {
      const head = { connection: 1, exchange: number, flags: 0, database: 0, protocol: 2 };
      const batch = writeBatch(head, 1, [new Uint8Array(bytes).fill(number)], 0n);
      writer.add(shard, batch, 0, batch.byteLength);
    }
  });
}

/** Returns an entry's batches, and checks that each shard's places count up from 0. */
function batchesOf(data: Uint8Array): Sent[] {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  return readSections(data).flatMap(({ shard, start, end }) => {
    const batches: Sent[] = [];
    for (let at = start; at < end; at += view.getUint32(at + BATCH_SIZE, true)) {
      expect(view.getUint16(at + BATCH_PLACE, true)).toBe(batches.length);
      expect(view.getUint8(at + BATCH_FLAGS) & BATCH_LOGGED).toBe(BATCH_LOGGED);
      batches.push({ shard, number: view.getUint32(at + 8, true) });
    }
    return batches;
  });
}

const ofShard = (batches: readonly Sent[], shard: number) => batches.filter((one) => one.shard === shard);

describe('proposals from several turns', () => {
  it('merge into one entry, keeping the order within each shard', () => {
    const random = new Random(20261217);
    for (let round = 0; round < 50; round++) {
      const { proposals, ring, taken } = setUp();
      const sent: Sent[] = [];
      for (let turn = random.between(2, 6); turn > 0; turn--) {
        const batches = Array.from({ length: random.between(1, 5) }, (_, i) => ({
          shard: random.below(SHARDS),
          number: sent.length + i + 1,
        }));
        propose(proposals, batches);
        sent.push(...batches);
      }
      proposals.publish();
      expect(ring.drain(() => true)).toBe(true);
      expect(taken).toHaveLength(1);
      const joined = batchesOf(taken[0] as Uint8Array);
      expect(joined).toHaveLength(sent.length);
      for (let shard = 0; shard < SHARDS; shard++) expect(ofShard(joined, shard)).toEqual(ofShard(sent, shard));
      // One section per shard.
      expect(new Set(readSections(taken[0] as Uint8Array).map((one) => one.shard)).size).toBe(
        readSections(taken[0] as Uint8Array).length,
      );
    }
  });

  it('do not merge across read requests or local changes', () => {
    const { proposals, ring, taken } = setUp();
    const local = new Uint8Array(ENTRY_HEADER + 8);
    local[ENTRY_KIND] = LOG_LOCAL;
    propose(proposals, [{ shard: 0, number: 1 }]);
    proposals.askRead(5, false);
    propose(proposals, [{ shard: 0, number: 2 }]);
    propose(proposals, [{ shard: 1, number: 3 }]);
    proposals.sendEntry(local);
    propose(proposals, [{ shard: 0, number: 4 }]);
    proposals.publish();
    ring.drain(() => true);
    expect(taken).toHaveLength(5);
    expect(batchesOf(taken[0] as Uint8Array)).toEqual([{ shard: 0, number: 1 }]);
    expect(taken[1]).toBe(5);
    expect(batchesOf(taken[2] as Uint8Array).map(({ number }) => number)).toEqual([2, 3]);
    expect(taken[3]).toEqual(local);
    expect(batchesOf(taken[4] as Uint8Array)).toEqual([{ shard: 0, number: 4 }]);
  });

  it('form several entries above the size limit', () => {
    const { proposals, ring, taken } = setUp();
    for (let number = 1; number <= 30; number++) propose(proposals, [{ shard: 0, number }], 20_000);
    proposals.publish();
    ring.drain(() => true);
    expect(taken.length).toBeGreaterThan(1);
    expect(taken.length).toBeLessThan(30);
    const numbers = taken.flatMap((data) => batchesOf(data as Uint8Array).map(({ number }) => number));
    expect(numbers).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));
  });
});
