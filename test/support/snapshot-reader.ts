/** Takes a snapshot of a Stack and reads it chunk by chunk, in place of the snapshot thread. */

import { commandId } from '../../src/config/commands/table.js';
import {
  SNAPSHOT_BLOB,
  SNAPSHOT_CAS,
  SNAPSHOT_CLIENT_FLAGS,
  SNAPSHOT_COMPRESSED,
  SNAPSHOT_DATABASE,
  SNAPSHOT_EXPIRY,
  SNAPSHOT_EXTENDED,
  SNAPSHOT_EXTENSION,
  SNAPSHOT_FLAGS,
  SNAPSHOT_HEADER,
  SNAPSHOT_KEY_BYTES,
  SNAPSHOT_MARKS,
  SNAPSHOT_SIZE,
  SNAPSHOT_TAG_BYTES,
  SNAPSHOT_TYPE,
  SNAPSHOT_VALUE_BYTES,
} from '../../src/engine/layout/snapshot.js';
import type { SnapshotKey } from '../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { SnapshotReceiver } from '../../src/rings/snapshot-queue.js';
import type { Engine } from '../../src/shards/wasm/engine.js';
import { codecEngine, decodeFile, encodeWith } from './snapshot.js';
import type { Stack } from './stack.js';

const BEGIN_SNAPSHOT = commandId('_begin-snapshot');
const END_SNAPSHOT = commandId('_end-snapshot');
const BLOB_HEADER = 8;
const TYPE_STRING = 1;

/** Keys of a snapshot by database and name. */
export type SnapshotKeys = ReadonlyMap<string, SnapshotKey>;

export function nameIn(database: number, key: Uint8Array): string {
  return `${database} ${Buffer.from(key).toString('latin1')}`;
}

let lastSnapshot = 0;
let codec: Engine | undefined;

export class SnapshotReader {
  readonly #stack: Stack;
  readonly #receivers: readonly SnapshotReceiver[];
  readonly #ended: number[];
  readonly #keys = new Map<string, SnapshotKey>();

  /** Makes the cut after all requests sent so far and before any later ones. */
  constructor(stack: Stack, limit: number, free = 0) {
    const snapshot = ++lastSnapshot;
    this.#stack = stack;
    this.#receivers = stack.shards.map((engine) => new SnapshotReceiver(engine, snapshot));
    this.#ended = stack.shards.map(() => 0);
    const args = [snapshot, limit, free].map((n) => Buffer.from(String(n)));
    for (const { shard } of stack.ports) {
      void stack.internal.call(shard, BEGIN_SNAPSHOT, args).then(({ payload }) => {
        if (payload[0] === 0x2d) throw new Error(payload.toString());
      });
    }
  }

  get keys(): SnapshotKeys {
    return this.#keys;
  }

  /** Each shard's final status (SNAPSHOT_...), or 0 while it is running. */
  get ended(): readonly number[] {
    return this.#ended;
  }

  /** Reads a shard's next chunk. Returns false if there is none. */
  read(shard: number): boolean {
    const receiver = this.#receivers[shard] as SnapshotReceiver;
    const chunk = receiver.next();
    if (chunk === undefined) {
      this.#ended[shard] = receiver.ended;
      return false;
    }
    const engine = this.#stack.shards[shard] as Engine;
    const { buffer } = engine.memory;
    for (let at = chunk.from; at < chunk.end;) {
      const record = new DataView(buffer, at);
      const end = at + record.getUint32(SNAPSHOT_SIZE, true);
      const isCompressed = (record.getUint8(SNAPSHOT_FLAGS) & SNAPSHOT_COMPRESSED) !== 0;
      if (record.getUint8(SNAPSHOT_TYPE) === TYPE_STRING && !isCompressed) this.#takeString(record, buffer);
      else this.#takeElements(engine, at, end);
      at = end;
    }
    return true;
  }

  /** Only the codec can read elements and compressed strings, so they take the way through a file. */
  #takeElements(engine: Engine, from: number, end: number): void {
    codec ??= codecEngine();
    const { file } = encodeWith(codec, {}, (encoder) => encoder.add(engine, from, end));
    for (const key of decodeFile(codec, file, { databases: 256 }).keys) this.#add(key);
  }

  #add(key: SnapshotKey): void {
    const name = nameIn(key.database, key.key);
    if (this.#keys.has(name)) throw new Error(`${name.slice(0, 100)} is in the snapshot twice`);
    this.#keys.set(name, key);
  }

  #takeString(record: DataView, buffer: ArrayBufferLike): void {
    const flags = record.getUint8(SNAPSHOT_FLAGS);
    const database = record.getUint8(SNAPSHOT_DATABASE);
    const isExtended = (flags & SNAPSHOT_EXTENDED) !== 0;
    const keyBytes = record.getUint32(SNAPSHOT_KEY_BYTES, true);
    const valueBytes = record.getUint32(SNAPSHOT_VALUE_BYTES, true);
    const keyAt = SNAPSHOT_HEADER + (isExtended ? SNAPSHOT_EXTENSION + record.getUint16(SNAPSHOT_TAG_BYTES, true) : 0);
    const copy = (at: number, bytes: number) => Buffer.from(new Uint8Array(buffer, at, bytes).slice());
    const key = copy(record.byteOffset + keyAt, keyBytes);
    const isBlob = (flags & SNAPSHOT_BLOB) !== 0;
    const valueAt = isBlob
      ? record.getUint32(keyAt + keyBytes, true) + BLOB_HEADER
      : record.byteOffset + keyAt + keyBytes;
    this.#add({
      database,
      key,
      value: copy(valueAt, valueBytes),
      expiry: Number(record.getBigInt64(SNAPSHOT_EXPIRY, true)),
      ...(isExtended
        ? {
            extension: {
              cas: record.getBigUint64(SNAPSHOT_CAS, true),
              flags: record.getUint32(SNAPSHOT_CLIENT_FLAGS, true),
              marks: record.getUint16(SNAPSHOT_MARKS, true),
            },
          }
        : {}),
    });
  }

  /** Reads all remaining chunks. */
  async readAll(): Promise<void> {
    while (this.#ended.includes(0)) {
      await this.#stack.settle();
      for (const { shard } of this.#stack.ports) while (this.read(shard));
    }
  }

  /** Ends the snapshot on all shards, so that another can be taken. */
  async end(): Promise<void> {
    for (const { shard } of this.#stack.ports) void this.#stack.internal.call(shard, END_SNAPSHOT, []);
    await this.#stack.settle();
  }
}

/** The keys of an idle Stack. */
export async function snapshotOf(stack: Stack): Promise<SnapshotKey[]> {
  const reader = new SnapshotReader(stack, 2 ** 25);
  await reader.readAll();
  await reader.end();
  return [...reader.keys.values()];
}
