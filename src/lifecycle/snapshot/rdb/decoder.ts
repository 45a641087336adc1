/**
 * Decodes an RDB file into snapshot records (engine/layout/snapshot.ts), in one caller-supplied buffer per shard.
 * `next` decodes until the caller has to act. The file is known to be intact only once `next` returns `end`.
 */

import {
  CODEC_INPUT,
  CODEC_STRING_MAX,
  DECODE_AUX,
  DECODE_DAMAGED,
  DECODE_DATABASE,
  DECODE_END,
  DECODE_FULL,
  DECODE_LIBRARY,
  DECODE_LONG,
  DECODE_MORE,
  DECODE_REFUSED,
  DECODE_SIZE,
  DECODE_TOO_LARGE,
  DECODE_UNKNOWN,
} from '../../../engine/layout/codec.js';
import { RDB_VERSION_KNOWN } from '../../../engine/layout/rdb.js';
import type { Engine, HashKey } from '../../../shards/wasm/engine.js';
import { areaOf } from './areas.js';
import { digestOf } from './digest.js';
import { Refusals } from './refusals.js';
import { countSkipped } from './types.js';

/** The file cannot be decoded. The message is one line. */
export class RdbError extends Error {}

/** Reads the next bytes into a buffer. Returns their count, or 0 at the end of the file. */
export type ReadMore = (into: Uint8Array) => number;

export interface DecoderOptions {
  readonly shards: number;
  /** Determines which shard each key belongs to. */
  readonly hashKey: HashKey;
  readonly databases: number;
  /** Keys expired at this time (milliseconds since 1970) are skipped. 0 keeps all keys. */
  readonly now: number;
  /** The records will become requests, so a stream is left encoded (SNAPSHOT_PAYLOAD). */
  readonly forRequests?: boolean;
}

/**
 * What the caller must do. `full`: give `shard` a new buffer, because the next record of `bytes` bytes does not fit.
 * `long`: consume a record and its separate value before calling `next` again. `size`: reserve capacity for a
 * database's keys. `end`: nothing.
 */
export type Step =
  | { readonly type: 'full'; readonly shard: number; readonly bytes: number }
  | {
      readonly type: 'long';
      readonly shard: number;
      readonly record: number;
      readonly recordBytes: number;
      readonly value: number;
      readonly valueBytes: number;
    }
  | { readonly type: 'size'; readonly database: number; readonly keys: number }
  | { readonly type: 'end' };

/** Small enough to stay in the CPU cache until it has been decoded. */
const READ_BYTES = 256 * 1024;
/** The longest key with the longest value. */
const INPUT_MAX = 2 * CODEC_STRING_MAX;
const SIGNATURE_BYTES = 9;
/** Valkey has had its own signature since 9.0. */
const SIGNATURE = /^(?:REDIS(\d{4})|VALKEY(\d{3}))$/;
const CHECKSUM_BYTES = 8;
/** Files of older versions have no checksum. */
const CHECKSUM_VERSION = 5;

export class Decoder {
  readonly #engine: Engine;
  readonly #options: DecoderOptions;
  readonly #read: ReadMore;
  readonly #aux: Record<string, Uint8Array> = {};
  readonly #refusals = new Refusals();
  /** The range of input that has been read but not decoded. */
  #at = 0;
  #end = 0;
  /** Offset in the file of `#end`. */
  #bytes = 0;
  #version = 0;
  /** The sources of the function libraries so far, with one byte per character. */
  readonly libraries: string[] = [];

  /** `engine` must have a memory that only the codec uses. */
  constructor(engine: Engine, read: ReadMore, options: DecoderOptions) {
    this.#engine = engine;
    this.#read = read;
    this.#options = options;
  }

  /** Bytes of the file decoded so far. */
  get bytes(): number {
    return this.#bytes - (this.#end - this.#at);
  }

  get keys(): number {
    return this.#engine.exports.codecKeys();
  }

  get expired(): number {
    return this.#engine.exports.expiredKeys();
  }

  get digest(): string {
    return digestOf(this.#engine, this.libraries, this.#aux);
  }

  /** The file's aux fields (metadata). */
  get aux(): Readonly<Record<string, Uint8Array>> {
    return this.#aux;
  }

  /** Number of skipped values per unsupported type. */
  get skipped(): Readonly<Record<string, number>> {
    return { ...countSkipped((type) => this.#engine.exports.passedValues(type)), ...this.#refusals.counts };
  }

  /** Reads the file's signature. Throws an RdbError if it is invalid. */
  begin(): void {
    const { exports, bytes } = this.#engine;
    const { shards, databases, now, hashKey, forRequests = false } = this.#options;
    exports.initCodec();
    exports.setHashKey(...hashKey);
    while (this.#end - this.#at < SIGNATURE_BYTES) {
      if (!this.#readMore(SIGNATURE_BYTES)) throw new RdbError('it is no file of Redis: it is too short');
    }
    const signature = Buffer.from(bytes.subarray(this.#at, this.#at + SIGNATURE_BYTES)).toString('latin1');
    const [, redis, valkey] = SIGNATURE.exec(signature) ?? [];
    this.#version = Number(redis ?? valkey ?? 0);
    if (this.#version === 0)
      throw new RdbError("it is no file of Redis: it does not begin with 'REDIS' or 'VALKEY' and a version");
    exports.beginDecode(shards, databases, now, valkey !== undefined, forRequests);
    this.#advance(this.#at + SIGNATURE_BYTES);
  }

  /** Sets the output buffer for a shard's records. */
  setBuffer(shard: number, from: number, end: number): void {
    this.#engine.exports.setRoom(shard, from, end);
  }

  /** End of the records in a shard's buffer. */
  bufferEnd(shard: number): number {
    return this.#engine.exports.roomEnd(shard) >>> 0;
  }

  /** Decodes up to the next step. Throws an RdbError if the file is corrupt. */
  next(): Step {
    const { exports } = this.#engine;
    for (;;) {
      const reason = exports.decode(this.#at, this.#end);
      this.#advance(exports.codecConsumed() >>> 0);
      switch (reason) {
        case DECODE_MORE:
          if (!this.#readMore(exports.missingBytes() >>> 0)) throw this.#truncated();
          break;
        case DECODE_AUX:
          this.#addAux();
          break;
        case DECODE_LIBRARY:
          this.#addLibrary();
          break;
        case DECODE_REFUSED: {
          const key = exports.foundFirst() >>> 0;
          this.#refusals.add(exports.foundSecond(), this.#engine.bytes.subarray(key, key + exports.foundFirstBytes()));
          break;
        }
        case DECODE_FULL:
          return { type: 'full', shard: exports.foundShard(), bytes: exports.foundFirstBytes() >>> 0 };
        case DECODE_LONG:
          return {
            type: 'long',
            shard: exports.foundShard(),
            record: exports.foundFirst() >>> 0,
            recordBytes: exports.foundFirstBytes() >>> 0,
            value: exports.foundSecond() >>> 0,
            valueBytes: exports.foundSecondBytes() >>> 0,
          };
        case DECODE_SIZE:
          return { type: 'size', database: exports.foundFirst() >>> 0, keys: exports.foundSecond() >>> 0 };
        case DECODE_END:
          this.#finish();
          return { type: 'end' };
        default:
          throw this.#problem(reason);
      }
    }
  }

  #problem(reason: number): RdbError {
    const isKnown = this.#version <= RDB_VERSION_KNOWN;
    if (reason === DECODE_DAMAGED || (reason === DECODE_UNKNOWN && isKnown))
      return new RdbError(`it is damaged at byte ${this.bytes}`);
    if (reason === DECODE_UNKNOWN) {
      const type = this.#engine.exports.foundFirst() >>> 0;
      return new RdbError(
        `it has something of type ${type} at byte ${this.bytes}, which is not known here: version ${this.#version} of the format is newer, or the file is damaged`,
      );
    }
    if (reason === DECODE_TOO_LARGE)
      return new RdbError(
        'it has a stream of over 512mb, too large for a request: start the server on the file instead',
      );
    if (reason !== DECODE_DATABASE) throw new Error(`the codec stopped for reason ${reason}`);
    const database = this.#engine.exports.foundFirst() >>> 0;
    return new RdbError(`it has keys in database ${database}, and 'databases' is ${this.#options.databases}`);
  }

  #truncated(): RdbError {
    return new RdbError(`it has been cut off: it ends after ${this.#bytes} bytes, in the middle`);
  }

  /** Consumes the input before `at` and adds it to the checksum. */
  #advance(at: number): void {
    this.#engine.exports.addToCrc(this.#at, at - this.#at);
    this.#at = at;
  }

  /** Reads at least `missing` more bytes, or up to the end of the file. Returns whether it read any. */
  #readMore(missing: number): boolean {
    const { bytes } = this.#engine;
    const left = this.#end - this.#at;
    const most = Math.min(left + Math.max(missing, READ_BYTES), INPUT_MAX);
    bytes.copyWithin(areaOf(this.#engine, CODEC_INPUT, left), this.#at, this.#end);
    let length = left;
    let read: number;
    do {
      // The area grows with the bytes that arrive, since a damaged file may announce any number.
      const room = Math.min(most, length + Math.max(length, READ_BYTES));
      this.#at = areaOf(this.#engine, CODEC_INPUT, room, length);
      read = this.#read(bytes.subarray(this.#at + length, this.#at + room));
      length += read;
      this.#bytes += read;
    } while (read !== 0 && length - left < missing);
    this.#end = this.#at + length;
    return length > left;
  }

  #addAux(): void {
    const { bytes, exports } = this.#engine;
    const first = exports.foundFirst() >>> 0;
    const second = exports.foundSecond() >>> 0;
    const name = Buffer.from(bytes.slice(first, first + exports.foundFirstBytes())).toString('latin1');
    this.#aux[name] = bytes.slice(second, second + exports.foundSecondBytes());
  }

  #addLibrary(): void {
    const { bytes, exports } = this.#engine;
    const source = Buffer.from(bytes.buffer, exports.foundSecond() >>> 0, exports.foundSecondBytes());
    this.libraries.push(source.toString('latin1'));
  }

  #finish(): void {
    const { bytes, exports } = this.#engine;
    const computed = BigInt.asUintN(64, exports.codecCrc());
    if (this.#version >= CHECKSUM_VERSION) {
      while (this.#end - this.#at < CHECKSUM_BYTES) if (!this.#readMore(CHECKSUM_BYTES)) throw this.#truncated();
      const stored = new DataView(bytes.buffer).getBigUint64(this.#at, true);
      // Redis writes 0 with `rdbchecksum no`.
      if (stored !== 0n && stored !== computed) throw new RdbError('it is damaged: its checksum is wrong');
      this.#at += CHECKSUM_BYTES;
    }
    if (this.#end > this.#at || this.#readMore(1)) {
      throw new RdbError(`it goes on behind its end, at byte ${this.bytes}: is it an append-only file?`);
    }
  }
}
