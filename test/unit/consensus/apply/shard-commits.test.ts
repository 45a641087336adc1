import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { ShardCommits } from '../../../../src/consensus/apply/shard-commits.js';
import {
  BATCH_CONNECTION,
  BATCH_FLAGS,
  BATCH_HEADER,
  BATCH_REMOTE,
  BATCH_SILENT,
  BATCH_SIZE,
} from '../../../../src/engine/layout/batch.js';
import { Doorbell } from '../../../../src/rings/doorbell.js';
import { MARK_SIZE } from '../../../../src/rings/messages/commit.js';
import { writeBatch } from '../../../../src/rings/messages/frames.js';
import { RingConsumer } from '../../../../src/rings/ring.js';
import { commitRing, commitsDone, DOORBELL } from '../../../../src/rings/shard-rings.js';
import { Engine } from '../../../../src/shards/wasm/engine.js';
import { reserveMemory } from '../../../../src/shards/wasm/memory.js';

const PAGES = 64 * 1024;
const MEMORY_NUMBER = 2;
const CONNECTION = 7;
const module = new WebAssembly.Module(readFileSync(new URL('../../../../dist/engine-checked.wasm', import.meta.url)));

let words: Int32Array;
let allocator: Engine;
let commits: ShardCommits;
let shard: RingConsumer;
let bell: Doorbell;

beforeEach(() => {
  const memory = reserveMemory();
  words = new Int32Array(memory.buffer);
  allocator = new Engine(module, reserveMemory());
  allocator.exports.initRooms(PAGES);
  commits = new ShardCommits(0, memory, allocator, MEMORY_NUMBER);
  shard = new RingConsumer(commitRing(words));
  bell = new Doorbell(words, DOORBELL);
});

function batchOf(bytes: number): Uint8Array {
  const header = { connection: CONNECTION, exchange: 1, flags: 0, database: 0, protocol: 2 };
  return writeBatch(header, 1, [new Uint8Array(bytes).fill(1)], 0n);
}

/** Consumes the published batches. Returns their sizes and the bytes of the last one. */
function take(): { sizes: number[]; last: Uint8Array } {
  const sizes: number[] = [];
  let last = new Uint8Array(0);
  for (let at = shard.next(); at >= 0; at = shard.next()) {
    const size = words[(at + BATCH_SIZE) >> 2] as number;
    last = new Uint8Array(words.buffer).slice(at, at + size);
    sizes.push(size);
    shard.advance(size);
  }
  shard.release();
  commitsDone(words).set(shard.position | 0);
  return { sizes, last };
}

describe('committed batches for a shard', () => {
  it('are held back while the shard moves to a new memory', () => {
    const batch = batchOf(8);
    commits.push(batch, 0, batch.byteLength, false);
    commits.hold();
    commits.push(batch, 0, batch.byteLength, false);
    commits.mark({ index: 1, timeMs: 1, aheadMs: 0, databases: 16 });
    commits.publish();
    expect(take().sizes).toEqual([batch.byteLength]);
    expect([commits.hasBacklog, commits.isDone]).toEqual([true, false]);
    const memory = reserveMemory();
    new Int32Array(memory.buffer).set(words.subarray(0, 1 << 16));
    words = new Int32Array(memory.buffer);
    shard = new RingConsumer(commitRing(words));
    commits.use(memory);
    commits.publish();
    expect(take().sizes).toEqual([batch.byteLength, MARK_SIZE]);
    expect([commits.hasBacklog, commits.isDone]).toEqual([false, true]);
  });

  it('become visible on publish, and are done once the shard confirms', () => {
    const batch = batchOf(10);
    commits.mark({ index: 1, timeMs: 1000, aheadMs: 0, databases: 16 });
    commits.push(batch, 0, batch.byteLength, false);
    expect(take().sizes).toEqual([]);
    commits.publish();
    expect(commits.isDone).toBe(false);
    expect(take()).toEqual({ sizes: [MARK_SIZE, batch.byteLength], last: batch });
    expect(commits.isDone).toBe(true);
  });

  it('are silenced if they come from another node', () => {
    const batch = batchOf(10);
    commits.push(batch, 0, batch.byteLength, true);
    commits.publish();
    const { last } = take();
    expect((last[BATCH_FLAGS] as number) & BATCH_SILENT).not.toBe(0);
    expect(new DataView(last.buffer).getUint32(BATCH_CONNECTION, true)).toBe(0);
    // The entry itself must stay unchanged, because it is also sent to peers.
    expect(batch).toEqual(batchOf(10));
  });

  it('queue in order when the ring is full', () => {
    const sizes: number[] = [];
    for (let i = 0; !commits.hasBacklog; i++) {
      const batch = batchOf(500_000 + 8 * i);
      sizes.push(batch.byteLength);
      commits.push(batch, 0, batch.byteLength, false);
    }
    commits.mark({ index: 2, timeMs: 1000, aheadMs: 0, databases: 16 });
    sizes.push(MARK_SIZE);
    expect(commits.waitingBytes).toBeGreaterThan(500_000);
    const seen: number[] = [];
    while (seen.length < sizes.length) {
      commits.publish();
      seen.push(...take().sizes);
    }
    expect(seen).toEqual(sizes);
    expect(commits.waitingBytes).toBe(0);
  });

  it('are passed by reference if too large for the ring, and freed afterwards', () => {
    const batch = batchOf(3_000_000);
    for (let i = 0; i < 3; i++) {
      commits.push(batch, 0, batch.byteLength, false, true);
      commits.publish();
      expect(commits.hasBacklog).toBe(true);
      while (commits.copySome());
      commits.publish();
      expect(commits.waitingBytes).toBeGreaterThanOrEqual(3_000_000);
      const { last } = take();
      expect((last[BATCH_FLAGS] as number) & BATCH_REMOTE).not.toBe(0);
      const [, block = 0, bytes = 0] = new Uint32Array(last.buffer, BATCH_HEADER);
      expect(Buffer.compare(allocator.bytes.subarray(block, block + bytes), batch.subarray(BATCH_HEADER))).toBe(0);
      commits.publish();
      expect(commits.waitingBytes).toBe(0);
    }
  });

  it('are copied at once from memory that is reused', () => {
    const batch = batchOf(3_000_000);
    const frame = batch.slice(BATCH_HEADER);
    commits.push(batch, 0, batch.byteLength, true);
    batch.fill(0xee);
    while (commits.copySome());
    commits.publish();
    const [, block = 0, bytes = 0] = new Uint32Array(take().last.buffer, BATCH_HEADER);
    expect(Buffer.compare(allocator.bytes.subarray(block, block + bytes), frame)).toBe(0);
  });

  it('wake the shard if they are awaited or large', () => {
    bell.announce();
    commits.mark({ index: 1, timeMs: 1000, aheadMs: 0, databases: 16 });
    commits.publish(false);
    expect(take().sizes).toEqual([MARK_SIZE]);
    expect(bell.ring()).toBe(true);
    bell.announce();
    // The wake-up skipped above happens now.
    commits.publish(true);
    expect(bell.ring()).toBe(false);
    bell.announce();
    const batch = batchOf(100_000);
    commits.push(batch, 0, batch.byteLength, true);
    commits.publish(false);
    expect(bell.ring()).toBe(false);
  });
});
