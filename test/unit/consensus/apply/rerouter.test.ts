/** What the shards get, and in which order, of an entry that was written for other shards. */
import { expect, it } from 'vitest';
import { shardOfSlot, slotOf } from '../../../../src/base/slots.js';
import { commandById, commandId } from '../../../../src/config/commands/table.js';
import { Rerouter } from '../../../../src/consensus/apply/rerouter.js';
import {
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_SIZE,
  FRAME_INDEX,
  FRAME_SIZE,
} from '../../../../src/engine/layout/batch.js';
import { EntryWriter } from '../../../../src/rings/messages/entry-writer.js';
import { eachBatch, readFrame, writeBatch } from '../../../../src/rings/messages/frames.js';
import { readLocalChange } from '../../../../src/rings/messages/local-change.js';
import { Engine } from '../../../../src/shards/wasm/engine.js';
import { reserveMemory } from '../../../../src/shards/wasm/memory.js';
import { writeTables } from '../../../../src/shards/wasm/tables.js';
import { compileEngine } from '../../../support/engine.js';

/** A batch of a connection. `requests` are by the index of their reply. */
function batchOf(connection: number, requests: Record<number, string>): Buffer {
  const header = { connection, exchange: 1, flags: 0, database: 0, protocol: 2 };
  const parts = Object.entries(requests).map(([index, request], i) => {
    const [name, ...args] = request.split(' ');
    const one = Buffer.from(
      writeBatch(
        header,
        commandId(name as string),
        args.map((arg) => Buffer.from(arg)),
        0n,
      ),
    );
    one.writeUInt16LE(Number(index), BATCH_HEADER + FRAME_INDEX);
    return one.subarray(i === 0 ? 0 : BATCH_HEADER);
  });
  const batch = Buffer.concat(parts);
  batch.writeUInt32LE(batch.length, BATCH_SIZE);
  batch.writeUInt16LE(parts.length, BATCH_FRAMES);
  return batch;
}

const textOf = (args: readonly Uint8Array[]) => args.map((arg) => Buffer.from(arg)).join(' ');

/** Routes an entry with these sections to three shards, and lists what happens. */
function route(...sections: Buffer[][]): string[] {
  const data = new Uint8Array(1 << 20);
  const writer = new EntryWriter(data);
  for (const [i, batches] of sections.entries()) for (const batch of batches) writer.add(i, batch, 0, batch.length);
  const events: string[] = [];
  const shards = [0, 1, 2].map((shard) => ({
    mark: () => {},
    push: (bytes: Uint8Array, start: number, end: number) =>
      eachBatch(bytes, start, end, (at, size) => {
        for (let frame = at + BATCH_HEADER; frame < at + size;) {
          const { command, args } = readFrame(bytes, frame);
          events.push(`${shard}: ${commandById(command)?.name} ${textOf(args)}`);
          frame += new DataView(bytes.buffer).getUint32(frame + FRAME_SIZE, true);
        }
      }),
  }));
  const engine = new Engine(compileEngine(), reserveMemory());
  engine.exports.initRooms(4096);
  writeTables(engine);
  const rerouter = new Rerouter(engine, shards);
  const used = engine.exports.usedBytes();
  const mark = { index: 1, timeMs: 1, aheadMs: 0, databases: 16 };
  for (const step of rerouter.route(data.subarray(0, writer.length), mark, [1n, 2n])) {
    const change = step && readLocalChange(step);
    events.push(change === undefined ? 'pause' : `local: ${change.command} ${textOf(change.args)}`);
  }
  expect(engine.exports.usedBytes()).toBe(used);
  return events;
}

const [a, b, c] = [0, 1, 2].map((shard) =>
  [...'abcdefghij'].find((key) => shardOfSlot(slotOf(Buffer.from(key)), 3) === shard),
);

it('drops reads, splits what can be split, and leaves the rest to local changes', () => {
  const requests = [`get ${a}`, `rename ${a} {${a}}2`, `mset ${a} 1 ${b} 2`, 'flushall sync', `_evict 1 ${b} ${c}`];
  expect(route([batchOf(1, requests)])).toEqual([
    `0: rename ${a} {${a}}2`,
    `0: mset ${a} 1`,
    `1: mset ${b} 2`,
    'local: flushall sync',
    `1: _evict 1 ${b}`,
    `2: _evict 1 ${c}`,
  ]);
});

it('puts no local change between the parts of a split request', () => {
  const first = [batchOf(1, { 0: `mset ${a} 1`, 1: `rename ${a} ${b}`, 2: `del ${a}` })];
  const second = [batchOf(2, [`copy ${c} {${b}}2`]), batchOf(1, { 0: `mset ${c} 1`, 2: `del ${c}` })];
  expect(route(first, second)).toEqual([
    `local: copy ${c} {${b}}2`,
    `0: mset ${a} 1`,
    `2: mset ${c} 1`,
    `local: rename ${a} ${b}`,
    `0: del ${a}`,
    `2: del ${c}`,
  ]);
});

it('routes a long entry in slices, in order, and delivers it at once', () => {
  const requests = Array.from({ length: 300 }, (_, i) => `set ${a} ${String(i).padEnd(1000, '.')}`);
  const events = route(requests.map((request, i) => batchOf(i % 7, [request])));
  expect(events).toEqual(['pause', ...requests.map((request) => `0: ${request}`)]);
});
