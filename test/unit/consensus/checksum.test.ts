import { syncBuiltinESMExports } from 'node:module';
import zlib from 'node:zlib';
import { afterEach, expect, it, vi } from 'vitest';
import { KEPT_ABOVE, KEPT_MAX, keepSum, sumAll, sumRange } from '../../../src/consensus/checksum.js';
import { BatchWriter } from '../../../src/consensus/log/batch.js';
import { Contents } from '../../../src/consensus/log/contents.js';
import { EntryCache } from '../../../src/consensus/log/entry-cache.js';
import { hasBody, type RecordHead, readHead } from '../../../src/consensus/log/record.js';
import { FRAME_TYPE, Malformed } from '../../../src/consensus/peers/frame.js';
import { readMessage } from '../../../src/consensus/peers/read-message.js';
import { writeMessage } from '../../../src/consensus/peers/write-message.js';
import { ENTRY_COMMANDS, type Entry, type SnapshotMeta } from '../../../src/consensus/raft/entry.js';
import type { Append } from '../../../src/consensus/raft/message.js';
import { type Frame, framesOf, readFrames } from '../../support/peers/wire.js';
import { Random } from '../../support/random.js';

const SALT = 0x9abcdef0;
const random = new Random(3);
const noise = new Uint8Array(KEPT_MAX + 10).map(() => random.below(256));

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function entriesOf(...sizes: number[]): Entry[] {
  return sizes.map((size, i) => ({ index: i + 1, term: 1, kind: ENTRY_COMMANDS, data: noise.slice(i, i + size) }));
}

function sent(entries: readonly Entry[]): Buffer {
  const append: Append = { type: 'append', from: 'a', to: 'b', term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 0 };
  return framesOf((batch) => writeMessage(batch, append));
}

function stored(entries: readonly Entry[]): Buffer {
  const bytes = Buffer.alloc(200_000);
  const writer = new BatchWriter(bytes, { segment: 1, salt: SALT, start: 0, synced: 0 });
  const append = { entries, hardState: undefined, snapshot: undefined, mustSync: false };
  writer.append(append, new Contents(0, 0, {} as SnapshotMeta), new EntryCache(0));
  return bytes;
}

it.each([1, 320, 321, KEPT_ABOVE, KEPT_ABOVE + 1, KEPT_MAX - 1, KEPT_MAX, KEPT_MAX + 1])(
  'agrees with zlib for %i bytes',
  (length) => {
    const data = noise.subarray(3, 3 + length);
    keepSum(data);
    for (const crc of [0, 1, SALT, 0xffffffff]) {
      expect(sumAll(data, crc)).toBe(zlib.crc32(data, crc));
      expect(sumRange(noise, 3, 3 + length, crc)).toBe(zlib.crc32(data, crc));
    }
  },
);

it('reads a long entry once on the leader and once on a follower', () => {
  const sizes = [16_501, 100_000];
  const spy = vi.spyOn(zlib, 'crc32');
  syncBuiltinESMExports();
  const summed = () => spy.mock.calls.splice(0).map(([data]) => (data as Uint8Array).length);
  const entries = entriesOf(...sizes);
  sent(entries);
  const frame = sent(entries);
  const records = stored(entries);
  expect(summed()).toEqual(sizes);

  const [{ type, body }] = readFrames(frame.subarray(0, 5000), frame.subarray(5000)) as [Frame];
  expect(stored((readMessage(type, body, 'a', 'b') as Append).entries).equals(records)).toBe(true);
  expect(summed()).toEqual(sizes);

  expect(frame.readUInt32LE(4)).toBe(zlib.crc32(frame.subarray(FRAME_TYPE)));
  expect(hasBody(records, 0, readHead(records, 0, SALT) as RecordHead, SALT)).toBe(true);
});

it('refuses an append of long entries with any byte changed', () => {
  const frame = sent(entriesOf(9000, 80, 9000));
  for (let at = frame.length - 1; at >= 4; at -= at > 200 ? 61 : 1) {
    const changed = Buffer.from(frame);
    changed[at] = (changed[at] as number) ^ 0x10;
    expect(() => readFrames(changed)).toThrow(Malformed);
  }
});
