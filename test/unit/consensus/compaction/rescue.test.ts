/** A node without data gets a snapshot from another one, whatever the others have, and only as long as it has none. */
import { beforeEach, expect, it } from 'vitest';
import { Crc64 } from '../../../../src/consensus/compaction/crc64.js';
import { Rescue } from '../../../../src/consensus/compaction/rescue.js';
import { SnapshotStore } from '../../../../src/consensus/compaction/snapshot-store.js';
import type { ControlValue } from '../../../../src/consensus/peers/control.js';
import { ALONE } from '../../../../src/consensus/transport.js';
import { diskAtOnce } from '../../../support/simulated-disk/at-once.js';

const PATIENCE_MS = 1000;
const PIECE = 16;

let rescue: Rescue;
let others: string[];
let isWanted: boolean;
let asked: (ControlValue & { readonly to: string })[];
let done: number[];
let now: number;

beforeEach(() => {
  others = ['b', 'c'];
  isWanted = true;
  asked = [];
  done = [];
  now = 0;
  rescue = new Rescue({
    id: 'a',
    store: new SnapshotStore(diskAtOnce()),
    transport: {
      ...ALONE,
      control: (to, value) => {
        asked.push({ ...value, to });
        return true;
      },
    },
    checksum: () => new Crc64(),
    others: () => others,
    least: () => 10,
    isWanted: () => isWanted,
    failed: () => {},
    done: ({ index }) => done.push(index),
  });
});

const image = snapshotOf(Buffer.alloc(40, 'data'));

function snapshotOf(data: Buffer): Buffer {
  const checksum = new Crc64();
  const all = Buffer.concat([data, Buffer.alloc(8)]);
  checksum.add(all);
  all.writeBigUInt64LE(checksum.value, data.length);
  return all;
}

/** The node that was asked last sends what it was asked for. */
async function answer(bytes: Buffer, index: number): Promise<void> {
  const { to, offset } = asked.at(-1) as (typeof asked)[number] & { readonly offset: number };
  const isLast = offset + PIECE >= bytes.length;
  rescue.take(to, { kind: 'image-piece', index, term: 1, offset, isLast }, bytes.subarray(offset, offset + PIECE), now);
  await new Promise((resolve) => setImmediate(resolve));
}

function wait(): void {
  now += PATIENCE_MS;
  rescue.work(now);
}

/** Whom it has asked last, for which snapshot, and from where. */
const last = () => asked.map(({ to, index, offset }) => [to, index, offset]).at(-1);

it('gets one piece by piece', async () => {
  wait();
  while (done.length === 0) await answer(image, 12);
  expect(asked.map(({ offset }) => offset)).toEqual([0, 16, 32]);
  expect(done).toEqual([12]);
});

it('is content with the image of the leader that has come meanwhile', async () => {
  wait();
  await answer(image, 12);
  await answer(image, 12);
  isWanted = false;
  await answer(image, 12);
  expect([done, asked.length]).toEqual([[], 3]);
});

it('begins anew when the image is gone that it was being sent', async () => {
  others = ['b'];
  wait();
  await answer(image, 12);
  expect(last()).toEqual(['b', 12, 16]);
  wait();
  expect(last()).toEqual(['b', 12, 16]);
  wait();
  expect(last()).toEqual(['b', 0, 0]);
});

it('asks another node when an image is damaged where it comes from, and tells that one', async () => {
  const damaged = Buffer.from(image);
  damaged[20] = 0;
  wait();
  for (let i = 0; i < 3; i++) await answer(damaged, 12);
  expect(asked.at(-1)).toEqual({ kind: 'image-wanted', to: 'b', index: 0, offset: 0, least: 13 });
  wait();
  expect(last()).toEqual(['c', 0, 0]);
  expect(done).toEqual([]);
});
