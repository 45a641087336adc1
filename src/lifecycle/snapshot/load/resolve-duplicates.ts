/**
 * A further pass over a file with duplicate keys. The shards have kept whichever record came last, so the winning
 * records (../rdb/duplicates.ts) are sent again. The result depends only on the file, so all nodes get the same data.
 */

import { shardOfSlot, slotOf } from '../../../base/slots.js';
import { readSharedState, STATE_FIELD } from '../../../consensus/apply/shared-state.js';
import {
  SNAPSHOT_CAS,
  SNAPSHOT_DATABASE,
  SNAPSHOT_EXTENDED,
  SNAPSHOT_FLAGS,
  SNAPSHOT_KEY_BYTES,
  SNAPSHOT_NOT_FIRST,
  SNAPSHOT_SIZE,
} from '../../../engine/layout/snapshot.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Decoder } from '../rdb/decoder.js';
import { Duplicates } from '../rdb/duplicates.js';
import { fileRecords } from '../rdb/file-records.js';
import { loneBuffer } from './lone-buffer.js';
import type { LoadTask, Range } from './messages.js';

/** Sends a record to a shard and resolves once it is stored. */
type Send = (shard: number, record: Range, value: Range | undefined) => Promise<void>;

/** `records` is the number of keys in the file, duplicates included. */
export async function resolveDuplicates(engine: Engine, task: LoadTask, records: number, send: Send): Promise<void> {
  const { path, now, shards } = task;
  const winners = findDuplicates(engine, path, now, records).winners();
  const { bytes, unsigned } = engine;
  let number = 0;
  let next = 0;
  let wins = false;
  for (const [{ from, end, value }] of fileRecords(engine, path, { now })) {
    for (let at = from; at < end; at += unsigned[(at + SNAPSHOT_SIZE) >>> 2] as number) {
      if (beginsKey(engine, at)) {
        wins = winners[next] === number++;
        if (wins) next++;
      }
      if (!wins) continue;
      const size = unsigned[(at + SNAPSHOT_SIZE) >>> 2] as number;
      const shard = shardOfSlot(slotOf(keyAt(engine, at)), shards);
      // Send a copy, because the main thread builds a frame in the bytes around the record.
      const copy = loneBuffer(engine, size);
      bytes.copyWithin(copy, at, at + size);
      await send(shard, { from: copy, end: copy + size }, value);
    }
  }
}

function findDuplicates(engine: Engine, path: string, now: number, records: number): Duplicates {
  const { bytes, unsigned, exports } = engine;
  const view = new DataView(bytes.buffer);
  let duplicates: Duplicates | undefined;
  for (const [{ from, end }, decoder] of fileRecords(engine, path, { now })) {
    duplicates ??= duplicatesOf(decoder, records, (key) => exports.setHashKey(...key));
    for (let at = from; at < end; at += unsigned[(at + SNAPSHOT_SIZE) >>> 2] as number) {
      if (!beginsKey(engine, at)) continue;
      const cas = isExtended(engine, at) ? view.getBigUint64(at + SNAPSHOT_CAS, true) : 0n;
      duplicates.add(hashAt(engine, at), bytes[at + SNAPSHOT_DATABASE] as number, cas);
    }
  }
  return duplicates ?? new Duplicates(0, 0);
}

/** Uses the writer's hash key if the file has it, which it does if the writer kept a log. */
function duplicatesOf(decoder: Decoder, records: number, setKey: (key: readonly [bigint, bigint]) => void): Duplicates {
  const state = decoder.aux[STATE_FIELD];
  if (state === undefined) return new Duplicates(records, 0);
  const { hashKey, shards } = readSharedState(Buffer.from(state).toString()).genesis;
  setKey(hashKey);
  return new Duplicates(records, shards);
}

function beginsKey({ bytes }: Engine, record: number): boolean {
  return ((bytes[record + SNAPSHOT_FLAGS] as number) & SNAPSHOT_NOT_FIRST) === 0;
}

function isExtended({ bytes }: Engine, record: number): boolean {
  return ((bytes[record + SNAPSHOT_FLAGS] as number) & SNAPSHOT_EXTENDED) !== 0;
}

function keyAt(engine: Engine, record: number): Uint8Array {
  const key = engine.exports.recordKey(record) >>> 0;
  return engine.bytes.subarray(key, key + (engine.unsigned[(record + SNAPSHOT_KEY_BYTES) >>> 2] as number));
}

function hashAt(engine: Engine, record: number): bigint {
  const { byteOffset, byteLength } = keyAt(engine, record);
  return BigInt.asUintN(64, engine.exports.hashOf(byteOffset, byteLength));
}
