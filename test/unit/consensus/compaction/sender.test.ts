import { expect, it } from 'vitest';
import { Pace } from '../../../../src/consensus/compaction/pace.js';
import { Sender } from '../../../../src/consensus/compaction/sender.js';
import type { SnapshotStore } from '../../../../src/consensus/compaction/snapshot-store.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';

const CHUNK = 100;
const META = { index: 5, term: 1, membership: NO_MEMBERS };

/** Requests the chunks at these offsets. Returns the buffer in which each was sent. */
function send(offsets: readonly number[]): Buffer[] {
  const sent: Buffer[] = [];
  const file = {
    size: () => 10 * CHUNK,
    read: (at: number, length: number, buffer: Buffer) => buffer.subarray(0, length).fill(at / CHUNK),
    close: () => {},
  };
  const store = { at: () => ({ name: 'x' }), open: () => file };
  const sender = new Sender({
    id: 'a',
    store: store as unknown as SnapshotStore,
    chunkBytes: CHUNK,
    pace: new Pace({ bytesPerSecond: 1e6, chunkBytes: CHUNK, grown: () => 0 }),
    send: ({ data }) => sent.push(data as Buffer),
    missing: () => expect.unreachable(),
  });
  for (const [i, offset] of offsets.entries()) {
    sender.ask([{ to: 'b', term: 1, meta: META, offset }], i);
    expect(sender.isAsked).toBe(true);
    sender.work(i, 1);
    expect(sender.isAsked).toBe(false);
  }
  return sent;
}

it('reuses the buffer of an acknowledged chunk', () => {
  const [first, second, third] = send([0, CHUNK, 2 * CHUNK]);
  expect([second?.buffer, third?.buffer]).toEqual([first?.buffer, first?.buffer]);
  expect(third?.[0]).toBe(2);
});

it('does not reuse a buffer that may still be in flight', () => {
  const [first, again, second, ...later] = send([0, 0, CHUNK, 2 * CHUNK]);
  expect([first?.[0], again?.[0]]).toEqual([0, 0]);
  expect(later.some(({ buffer }) => buffer === second?.buffer)).toBe(true);
});

it('respects the rate limit', () => {
  const sent: number[] = [];
  const pace = new Pace({ bytesPerSecond: 1000, chunkBytes: CHUNK, grown: () => 0 });
  const file = { size: () => CHUNK, read: () => Buffer.alloc(CHUNK), close: () => {} };
  const sender = new Sender({
    id: 'a',
    store: { at: () => ({ name: 'x' }), open: () => file } as unknown as SnapshotStore,
    chunkBytes: CHUNK,
    pace,
    send: ({ offset }) => sent.push(offset),
    missing: () => expect.unreachable(),
  });
  sender.ask([{ to: 'b', term: 1, meta: META, offset: 0 }], 0);
  let left = sender.work(0, -10 * CHUNK);
  expect(sent).toEqual([]);
  for (let now = 0; left < 0 && now < 10_000; now += 10) left = sender.work(now, left);
  sender.work(10_000, left);
  expect(sent).toEqual([0]);
});
