/** A node without a usable snapshot fetches one from a peer, for as long as it needs one. */
import { beforeEach, expect, it } from 'vitest';
import { Crc64 } from '../../../../src/base/files/crc64.js';
import { Rescue } from '../../../../src/consensus/compaction/rescue.js';
import { SnapshotStore } from '../../../../src/consensus/compaction/snapshot-store.js';
import type { ControlValue } from '../../../../src/consensus/peers/control.js';
import { ALONE } from '../../../../src/consensus/transport.js';
import { diskAtOnce } from '../../../support/simulated-disk/at-once.js';

const TIMEOUT_MS = 1000;
const CHUNK = 16;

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

const snapshot = snapshotOf(Buffer.alloc(40, 'data'));

function snapshotOf(data: Buffer): Buffer {
  const checksum = new Crc64();
  const all = Buffer.concat([data, Buffer.alloc(8)]);
  checksum.add(all);
  all.writeBigUInt64LE(checksum.value, data.length);
  return all;
}

/** Answers the latest chunk request. */
async function answer(bytes: Buffer, index: number): Promise<void> {
  const { to, offset } = asked.at(-1) as (typeof asked)[number] & { readonly offset: number };
  const isLast = offset + CHUNK >= bytes.length;
  rescue.take(to, { kind: 'image-piece', index, term: 1, offset, isLast }, bytes.subarray(offset, offset + CHUNK), now);
  await new Promise((resolve) => setImmediate(resolve));
}

function wait(): void {
  now += TIMEOUT_MS;
  rescue.work(now);
}

/** Peer, snapshot index and offset of the latest request. */
const last = () => asked.map(({ to, index, offset }) => [to, index, offset]).at(-1);

it('fetches a snapshot chunk by chunk', async () => {
  wait();
  while (done.length === 0) await answer(snapshot, 12);
  expect(asked.map(({ offset }) => offset)).toEqual([0, 16, 32]);
  expect(done).toEqual([12]);
});

it('stops if the leader has installed a snapshot meanwhile', async () => {
  wait();
  await answer(snapshot, 12);
  await answer(snapshot, 12);
  isWanted = false;
  await answer(snapshot, 12);
  expect([done, asked.length]).toEqual([[], 3]);
});

it('starts over if the peer stops sending its snapshot', async () => {
  others = ['b'];
  wait();
  await answer(snapshot, 12);
  expect(last()).toEqual(['b', 12, 16]);
  wait();
  expect(last()).toEqual(['b', 12, 16]);
  wait();
  expect(last()).toEqual(['b', 0, 0]);
});

it('reports a damaged snapshot to its sender and asks another peer', async () => {
  const damaged = Buffer.from(snapshot);
  damaged[20] = 0;
  wait();
  for (let i = 0; i < 3; i++) await answer(damaged, 12);
  expect(asked.at(-1)).toEqual({ kind: 'image-wanted', to: 'b', index: 0, offset: 0, least: 13 });
  wait();
  expect(last()).toEqual(['c', 0, 0]);
  expect(done).toEqual([]);
});
