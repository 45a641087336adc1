/** Helpers that generate, encode and decode snapshot records and RDB files. */

import { CODEC_OUTPUT } from '../../src/engine/layout/codec.js';
import { SNAPSHOT_BLOB, SNAPSHOT_EXTENSION, SNAPSHOT_HEADER } from '../../src/engine/layout/snapshot.js';
import { areaOf } from '../../src/lifecycle/snapshot/rdb/areas.js';
import { Decoder } from '../../src/lifecycle/snapshot/rdb/decoder.js';
import { Encoder } from '../../src/lifecycle/snapshot/rdb/encoder.js';
import { type SnapshotKey, writeRecordHead, writeRecords } from '../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { Engine } from '../../src/shards/wasm/engine.js';
import { reserveMemory } from '../../src/shards/wasm/memory.js';
import { compileEngine } from './engine.js';
import type { Random } from './random.js';
import { readRecords } from './snapshot-records.js';

export function codecEngine(): Engine {
  return new Engine(compileEngine(), reserveMemory());
}

/** Writes consecutive records. Values of at least `separate` bytes are stored in blobs after them. */
export function writeSnapshot(keys: readonly SnapshotKey[], separate = 16384): { memory: Buffer; end: number } {
  const isSeparate = ({ value }: SnapshotKey) => value.length >= separate;
  const sizes = keys.map((each) => {
    const value = isSeparate(each) ? 4 : each.value.length;
    return (SNAPSHOT_HEADER + (each.extension ? SNAPSHOT_EXTENSION : 0) + each.key.length + value + 7) & ~7;
  });
  const end = sizes.reduce((sum, size) => sum + size, 0);
  const blobs = keys.reduce((sum, each) => sum + (isSeparate(each) ? 8 + each.value.length : 0), 0);
  const memory = Buffer.alloc(end + blobs + 8, 0xaa);
  let at = 0;
  let blob = end;
  for (const [i, each] of keys.entries()) {
    const size = sizes[i] as number;
    const inBlob = isSeparate(each);
    const to = writeRecordHead(memory, at, each, size, inBlob ? SNAPSHOT_BLOB : 0);
    if (inBlob) {
      memory.writeUInt32LE(blob, to);
      each.value.copy(memory, blob + 8);
      blob += 8 + each.value.length;
    } else {
      each.value.copy(memory, to);
    }
    at += size;
  }
  return { memory, end };
}

/** Encodes keys as an RDB file. */
export function encodeFile(
  engine: Engine,
  keys: readonly SnapshotKey[],
  aux: Readonly<Record<string, string | Uint8Array>> = {},
): { file: Buffer; digest: string } {
  return encodeWith(engine, aux, (encoder) => {
    const { memory, end } = writeSnapshot(keys.filter(({ type }) => type === undefined));
    encoder.add(memory, 0, end);
    for (const key of keys) if (key.type !== undefined) encoder.addParts([writeRecords([key])]);
  });
}

/** The RDB file of what `add` gives to the encoder. */
export function encodeWith(
  engine: Engine,
  aux: Readonly<Record<string, string | Uint8Array>>,
  add: (encoder: Encoder) => void,
): { file: Buffer; digest: string } {
  const chunks: Buffer[] = [];
  const encoder = new Encoder(engine, (chunk, position) => {
    chunks[position === 0 ? 0 : chunks.length] = Buffer.from(chunk);
  });
  encoder.begin(aux);
  add(encoder);
  encoder.end();
  return { file: Buffer.concat(chunks), digest: encoder.digest };
}

/** Covers each RDB string encoding: compressible text, random bytes and integers. */
function anyBytes(random: Random, most: number): Buffer {
  const length = random.below(random.chance(0.1) ? most : 80);
  switch (random.below(5)) {
    case 0:
      return random.bytes(length);
    case 1:
      return Buffer.from(String(random.word() - 2 ** random.pick([7, 15, 31])));
    case 2:
      return Buffer.from('ring shard '.repeat(length).slice(0, length));
    case 3:
      return Buffer.alloc(length, random.pick(['x', '\0']));
    default:
      return Buffer.from(String(BigInt(random.word()) * BigInt(random.word())));
  }
}

/** Distinct random keys in databases 0 to 15. Some expire after `now`. */
export function anyKeys(random: Random, count: number, now: number, mostBytes = 40_000): SnapshotKey[] {
  return Array.from({ length: count }, (_, i) => ({
    database: random.chance(0.8) ? 0 : random.below(16),
    key: Buffer.concat([Buffer.from(`${i}`), random.chance(0.3) ? anyBytes(random, 2000) : Buffer.alloc(0)]),
    value: anyBytes(random, mostBytes),
    expiry: random.chance(0.2) ? now + 100_000 + random.word() : 0,
    ...(random.chance(0.1)
      ? { extension: { cas: BigInt(random.word()) << 20n, flags: random.word(), marks: random.below(16) } }
      : {}),
  }));
}

const BUFFER_BYTES = 64 * 1024;
/** Each shard's room, for a record whose key is too long for a normal buffer. */
const SHARD_BYTES = 2 ** 22;

export interface DecodedFile {
  readonly keys: readonly SnapshotKey[];
  readonly decoder: Decoder;
}

/** Decodes an RDB file, reading at most `chunkBytes` at a time. Joins the parts of each key. */
export function decodeFile(
  engine: Engine,
  file: Uint8Array,
  { shards = 1, chunkBytes = Number.POSITIVE_INFINITY, now = 0, databases = 16 } = {},
): DecodedFile {
  let at = 0;
  const read = (into: Uint8Array) => {
    const chunk = file.subarray(at, at + Math.min(into.length, chunkBytes));
    into.set(chunk);
    at += chunk.length;
    return chunk.length;
  };
  const decoder = new Decoder(engine, read, { shards, databases, now, hashKey: [1n, 2n] });
  decoder.begin();
  const memory = Buffer.from(engine.bytes.buffer);
  const keys: SnapshotKey[] = [];
  const parts = Array.from({ length: shards }, (): Buffer[] => []);
  const add = (shard: number, records: Iterable<SnapshotKey>) => {
    const values = parts[shard] as Buffer[];
    for (const { isNotFirst = false, isNotLast, ...key } of records) {
      if (isNotFirst !== (values.length !== 0) && key.type !== undefined) throw new Error('parts are out of order');
      if (key.type === undefined) keys.push(key);
      else if (isNotLast) values.push(key.value);
      else keys.push({ ...key, value: Buffer.concat([...values.splice(0), key.value]) });
    }
  };
  const first = areaOf(engine, CODEC_OUTPUT, shards * SHARD_BYTES);
  const starts = Array.from({ length: shards }, (_, shard) => first + shard * SHARD_BYTES);
  const take = (shard: number, bytes: number) => {
    add(shard, readRecords(memory, starts[shard] as number, decoder.bufferEnd(shard)));
    decoder.setBuffer(shard, starts[shard] as number, (starts[shard] as number) + Math.max(bytes, BUFFER_BYTES));
  };
  for (let shard = 0; shard < shards; shard++) take(shard, 0);
  for (let step = decoder.next(); step.type !== 'end'; step = decoder.next()) {
    if (step.type === 'size') continue;
    if (step.type === 'full') {
      take(step.shard, step.bytes);
    } else {
      const value = Buffer.from(memory.subarray(step.value, step.value + step.valueBytes));
      add(step.shard, readRecords(memory, step.record, step.record + step.recordBytes, value));
    }
  }
  for (let shard = 0; shard < shards; shard++) take(shard, 0);
  return { keys, decoder };
}
