import { expect, it } from 'vitest';
import { bufferOf } from '../../../src/base/system/growing-memory.js';
import {
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_CHUNK_HEADER,
  SNAPSHOT_CHUNK_NEXT,
  SNAPSHOT_COMPLETE,
  SNAPSHOT_LOST,
} from '../../../src/engine/layout/snapshot.js';
import { loseSnapshot, SnapshotReceiver, SnapshotSender } from '../../../src/rings/snapshot-queue.js';
import { growOrThrow, reserveMemory } from '../../../src/shards/wasm/memory.js';

it('passes chunks at any address, including above 2 GiB', () => {
  const memory = reserveMemory();
  // The receiver exists before the memory grows.
  const receiver = new SnapshotReceiver(viewsOf(memory), 7);
  growOrThrow(memory, 2 ** 32);
  const places = [0x08000000, 0x90000000, 0xf0000000];
  const view = new DataView(memory.buffer);
  for (const [i, place] of places.entries()) {
    view.setUint32(place + SNAPSHOT_CHUNK_NEXT, places[i + 1] ?? 0, true);
    view.setUint32(place + SNAPSHOT_CHUNK_BYTES, 8 * (i + 1), true);
  }
  const sender = new SnapshotSender(new Int32Array(memory.buffer));
  expect(receiver.next()).toBeUndefined();
  sender.begin(7);
  sender.send(3, places[0] as number);
  sender.end(SNAPSHOT_COMPLETE);
  for (const [i, place] of places.entries()) {
    expect(receiver.ended).toBe(0);
    const from = place + SNAPSHOT_CHUNK_HEADER;
    expect(receiver.next()).toEqual({ from, end: from + 8 * (i + 1) });
  }
  expect(receiver.ended).toBe(SNAPSHOT_COMPLETE);
});

it('reports an emptied shard, even before the snapshot begins or after its last chunk is sent', () => {
  const memory = reserveMemory();
  const words = new Int32Array(memory.buffer);
  const receiver = new SnapshotReceiver(viewsOf(memory), 7);
  loseSnapshot(words, 7);
  expect(receiver.ended).toBe(SNAPSHOT_LOST);
  const next = new SnapshotReceiver(viewsOf(memory), 8);
  const sender = new SnapshotSender(words);
  sender.begin(8);
  sender.send(1, 0x08000000);
  sender.end(SNAPSHOT_COMPLETE);
  expect(next.ended).toBe(0);
  loseSnapshot(words, 8);
  expect(next.ended).toBe(SNAPSHOT_LOST);
});

function viewsOf(memory: WebAssembly.Memory): { words: Int32Array; unsigned: Uint32Array } {
  const buffer = bufferOf(memory);
  return { words: new Int32Array(buffer), unsigned: new Uint32Array(buffer) };
}
