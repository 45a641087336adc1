/**
 * A streaming encoder from snapshot records (engine/layout/snapshot.ts) to an RDB file. It keeps neither input nor
 * output. Without an output callback it only computes the digest.
 */

import { BINS } from '../../../engine/layout/bins.js';
import { CODEC_INPUT as INPUT, CODEC_OUTPUT as OUTPUT, CODEC_VALUE as VALUE } from '../../../engine/layout/codec.js';
import { RDB_OUTPUT, RDB_OUTPUT_SIZE } from '../../../engine/layout/memory.js';
import {
  RDB_EOF,
  RDB_FUNCTION2,
  RDB_LENGTH_32,
  RDB_VERSION_FUNCTIONS,
  RDB_VERSION_WRITTEN,
} from '../../../engine/layout/rdb.js';
import {
  SNAPSHOT_COMPRESSED,
  SNAPSHOT_FLAGS,
  SNAPSHOT_KEY_BYTES,
  SNAPSHOT_NODES,
  SNAPSHOT_SIZE,
  SNAPSHOT_VALUE_BYTES,
} from '../../../engine/layout/snapshot.js';
import { copyBytes } from '../../../shards/wasm/copy.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { COVERAGE_FIELD, KEYS_FIELD } from '../file.js';
import { areaOf, putInArea } from './areas.js';
import { digestOf } from './digest.js';

/** Receives a chunk of the file, which is valid only during the call. With `position`, it replaces earlier bytes. */
export type WriteChunk = (chunk: Uint8Array, position?: number) => void;

/** A database's number of keys and of keys with an expiry, so that readers can reserve capacity. */
export interface DatabaseSize {
  readonly database: number;
  readonly keys: number;
  readonly volatile: number;
}

/**
 * Longer values are written uncompressed in chunks of this size, to bound memory use. The digest needs a multiple of 8.
 */
const LONG_BYTES = 1024 ** 2;
/** Offset of a blob's data (engine/keyspace/blob.ts). */
const BLOB_HEADER = 8;
const CHECKSUM_BYTES = 8;
/** Output is collected up to this size, to save system calls. */
const FLUSH_BYTES = 64 * 1024;
/** Output beyond what follows from the input's size: the collected bytes, a shard's fragments, and small headers. */
const OUTPUT_SLACK = FLUSH_BYTES + RDB_OUTPUT_SIZE + 4096;
/** Records take at most twice their size when they are encoded (`encodeRecords`). This is on the safe side of that. */
const RECORD_GROWTH = 3;

/** The memory that holds records and their blobs. Records with nodes need an engine over it. */
type RecordSource = Engine | Uint8Array;

function signatureOf(version: number): Buffer {
  return Buffer.from(`REDIS${String(version).padStart(4, '0')}`);
}

export class Encoder {
  readonly #engine: Engine;
  readonly #write: WriteChunk | undefined;
  readonly #maySeek: boolean;
  #bytes = 0;
  #ahead = 0;
  #countsBins = false;
  #libraries: readonly string[] = [];
  #fields: Readonly<Record<string, string | Uint8Array>> = {};
  /** Start and end of the collected output. It is flushed before a public method returns. */
  #start = 0;
  #out = 0;

  /**
   * `engine` must have a memory that only the codec uses. Without `write`, only the digest is computed.
   * Unless it `maySeek`, the file keeps the lowest version, whatever types follow. Readers go by the types.
   */
  constructor(engine: Engine, write?: WriteChunk, maySeek = true) {
    this.#maySeek = maySeek;
    this.#engine = engine;
    this.#write = write;
  }

  /** Bytes of the file so far. */
  get bytes(): number {
    return this.#bytes;
  }

  get keys(): number {
    return this.#engine.exports.codecKeys();
  }

  /** 16 hexadecimal digits, the same for the same data. */
  get digest(): string {
    return digestOf(this.#engine, this.#libraries, this.#fields);
  }

  /** Writes the signature and the aux fields. `ahead` milliseconds will be subtracted from expiry times. */
  begin(aux: Readonly<Record<string, string | Uint8Array>>, sizes: Iterable<DatabaseSize> = [], ahead = 0): void {
    const { exports } = this.#engine;
    exports.initCodec();
    exports.setCodecAhead(ahead);
    this.#ahead = ahead;
    this.#fields = aux;
    this.#countsBins = COVERAGE_FIELD in aux;
    if (this.#countsBins) exports.countCodecBins();
    for (const { database, keys, volatile } of sizes) exports.setDatabaseSize(database, keys, volatile);
    if (this.#write === undefined) return;
    this.#emitBytes(signatureOf(RDB_VERSION_WRITTEN));
    for (const [name, value] of Object.entries(aux)) this.#aux(Buffer.from(name), Buffer.from(value));
  }

  #aux(name: Uint8Array, value: Uint8Array): void {
    const nameAt = putInArea(this.#engine, INPUT, name);
    const valueAt = putInArea(this.#engine, VALUE, value);
    const to = this.#outputFor(name.length + value.length);
    this.#emit(to, this.#engine.exports.encodeAux(nameAt, name.length, valueAt, value.length, to) >>> 0);
  }

  /** Begins an empty output with room for the encoding of `bytes` of input. Returns its address. */
  #outputFor(bytes: number): number {
    this.#start = areaOf(this.#engine, OUTPUT, RECORD_GROWTH * bytes + OUTPUT_SLACK);
    this.#out = this.#start;
    return this.#start;
  }

  /** Writes the sources of the function libraries. Call at most once, before the first key. */
  addLibraries(sources: readonly string[]): void {
    this.#libraries = sources;
    if (this.#write === undefined) return;
    for (const source of sources) {
      const record = Buffer.concat([
        Buffer.of(RDB_FUNCTION2, RDB_LENGTH_32, 0, 0, 0, 0),
        Buffer.from(source, 'latin1'),
      ]);
      record.writeUInt32BE(source.length, 2);
      this.#emitBytes(record);
    }
  }

  /** Encodes the records between two offsets of `source`. Calls `check`, which may throw, within long values. */
  add(source: RecordSource, from: number, end: number, check = (): void => {}): void {
    const { exports, bytes, unsigned } = this.#engine;
    const memory = ArrayBuffer.isView(source) ? source : source.bytes;
    const input = areaOf(this.#engine, INPUT, end - from);
    copyBytes(bytes, input, memory, from, end - from);
    const inputEnd = input + end - from;
    this.#outputFor(end - from);
    if (!ArrayBuffer.isView(source)) source.exports.beginNodes(from, end, this.#ahead, this.#write !== undefined);
    for (let at = input; at < inputEnd;) {
      if (this.#write === undefined) exports.digestRecords(at, inputEnd, this.#start);
      else this.#out = exports.encodeRecords(at, inputEnd, this.#out) >>> 0;
      at = exports.codecConsumed() >>> 0;
      if (at >= inputEnd) break;
      if (((bytes[at + SNAPSHOT_FLAGS] as number) & SNAPSHOT_NODES) === 0) {
        this.#addBlob(memory, at);
        at += unsigned[(at + SNAPSHOT_SIZE) >> 2] as number;
      } else {
        check();
        this.#fetchFragments(source as Engine);
      }
    }
    this.#flush();
  }

  /** Encodes a key from all its parts, a record each. Not for streams. */
  addParts(parts: readonly Uint8Array[]): void {
    const { exports } = this.#engine;
    for (const part of parts) exports.countPart(putInArea(this.#engine, INPUT, part));
    for (const part of parts) {
      const to = this.#outputFor(part.length);
      this.#emit(to, exports.encodePart(putInArea(this.#engine, INPUT, part), to) >>> 0);
    }
  }

  #fetchFragments(shard: Engine): void {
    if (this.#out - this.#start >= FLUSH_BYTES) this.#flush();
    const end = shard.exports.encodeNodes();
    this.#engine.bytes.set(shard.bytes.subarray(RDB_OUTPUT, end), RDB_OUTPUT);
    this.#engine.exports.setFragments(end);
  }

  #flush(): void {
    this.#emit(this.#start, this.#out);
    this.#out = this.#start;
  }

  #addBlob(source: Uint8Array, record: number): void {
    const { exports, bytes, unsigned } = this.#engine;
    this.#flush();
    const keyEnd = (exports.recordKey(record) >>> 0) + (unsigned[(record + SNAPSHOT_KEY_BYTES) >> 2] as number);
    const value = new DataView(bytes.buffer).getUint32(keyEnd, true) + BLOB_HEADER;
    const length = unsigned[(record + SNAPSHOT_VALUE_BYTES) >> 2] as number;
    const headBytes = keyEnd - record;
    if (((bytes[record + SNAPSHOT_FLAGS] as number) & SNAPSHOT_COMPRESSED) !== 0) {
      const stored = new DataView(source.buffer, source.byteOffset).getUint32(value - BLOB_HEADER, true);
      const to = this.#outputFor(headBytes + stored);
      const copy = this.#copyValue(source, value, stored);
      this.#emit(to, exports.encodeCompressed(record, copy, to, this.#write !== undefined) >>> 0);
    } else if (this.#write !== undefined && length <= LONG_BYTES) {
      const to = this.#outputFor(headBytes + length);
      this.#emit(to, exports.encodeWith(record, this.#copyValue(source, value, length), to) >>> 0);
    } else {
      this.#addLong(record, source.subarray(value, value + length));
    }
  }

  #copyValue(source: Uint8Array, start: number, length: number): number {
    const copy = areaOf(this.#engine, VALUE, length);
    copyBytes(this.#engine.bytes, copy, source, start, length);
    return copy;
  }

  #addLong(record: number, value: Uint8Array): void {
    const { exports } = this.#engine;
    if (this.#write !== undefined) this.#emit(this.#start, exports.encodeLong(record, this.#start) >>> 0);
    exports.digestLong(record);
    // An empty value also needs one chunk, because the last chunk is what counts the key.
    for (let at = 0; at === 0 || at < value.length; at += LONG_BYTES) {
      const chunk = value.subarray(at, at + LONG_BYTES);
      const copy = this.#copyValue(chunk, 0, chunk.length);
      exports.digestPiece(copy, chunk.length, at + chunk.length === value.length ? 1 : 0);
      if (this.#write === undefined) continue;
      exports.addToCrc(copy, chunk.length);
      this.#emit(copy, copy + chunk.length);
    }
  }

  /** Writes the number of keys, against which a backup is checked. Call after the last key. */
  addKeyCount(): void {
    if (this.#write === undefined) return;
    const { exports } = this.#engine;
    const count = this.#countsBins ? Array.from({ length: BINS }, (_, bin) => exports.codecKeysInBin(bin)) : this.keys;
    this.#aux(Buffer.from(KEYS_FIELD), Buffer.from(JSON.stringify(count)));
  }

  /** Writes the EOF marker and the checksum. */
  end(): void {
    if (this.#write === undefined) return;
    const { exports, bytes } = this.#engine;
    const version = Math.max(exports.codecVersion(), this.#libraries.length === 0 ? 0 : RDB_VERSION_FUNCTIONS);
    if (version !== RDB_VERSION_WRITTEN && this.#maySeek) this.#raiseVersion(version);
    const to = this.#outputFor(0);
    bytes[to] = RDB_EOF;
    exports.addToCrc(to, 1);
    this.#engine.view.setBigUint64(to + 1, exports.codecCrc(), true);
    this.#emit(to, to + 1 + CHECKSUM_BYTES);
  }

  /** Rewrites the signature: which version the keys need is known only after the last. */
  #raiseVersion(version: number): void {
    const signature = signatureOf(version);
    const difference = signatureOf(RDB_VERSION_WRITTEN).map((byte, i) => byte ^ (signature[i] as number));
    const at = putInArea(this.#engine, OUTPUT, difference);
    this.#engine.exports.amendCrc(at, signature.length, this.#bytes - signature.length);
    this.#write?.(signature, 0);
  }

  /** Writes bytes that are encoded already. */
  #emitBytes(bytes: Uint8Array): void {
    const at = putInArea(this.#engine, OUTPUT, bytes);
    this.#engine.exports.addToCrc(at, bytes.length);
    this.#emit(at, at + bytes.length);
  }

  #emit(from: number, end: number): void {
    if (from === end) return;
    this.#bytes += end - from;
    this.#write?.(this.#engine.bytes.subarray(from, end));
  }
}
