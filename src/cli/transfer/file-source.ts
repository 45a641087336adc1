/** Reads keys from an RDB file. */
import { statSync } from 'node:fs';
import { CODEC_REQUESTS } from '../../engine/layout/codec.js';
import { type Decoder, RdbError } from '../../snapshot/rdb/decoder.js';
import { fileRecords } from '../../snapshot/rdb/file-records.js';
import { readRecords, type SnapshotKey } from '../../snapshot/rdb/snapshot-key.js';
import { Engine, reserveMemory } from '../../wasm/engine.js';
import { compileEngine } from '../../wasm/load.js';
import type { Entry, Requests, Source } from './source.js';

export class FileSource implements Source {
  readonly #path: string;
  readonly #engine = new Engine(compileEngine(), reserveMemory());
  readonly #bytes: number;
  #read = 0;

  /** Throws when there is no such file. */
  constructor(path: string) {
    this.#path = path;
    this.#bytes = statSync(path).size;
  }

  get share(): number {
    return this.#read / this.#bytes;
  }

  /** Decodes the whole file, which also verifies it. */
  async countUnsupported(): Promise<Readonly<Record<string, number>>> {
    let decoder: Decoder | undefined;
    for (const [, used] of this.#decode()) decoder = used;
    return decoder?.skipped ?? {};
  }

  async *read(): AsyncGenerator<readonly Entry[]> {
    const memory = Buffer.from(this.#engine.bytes.buffer);
    for (const [{ from, end, value }, decoder] of this.#decode()) {
      this.#read = decoder.bytes;
      const copy = value === undefined ? undefined : Buffer.from(memory.subarray(value.from, value.end));
      yield [...readRecords(memory, from, end, copy)].map(entryOf).filter(({ ttl }) => ttl >= 0);
    }
  }

  /** The Wasm codec generates the requests directly, which is much faster than going through `read`. */
  *requests(): Generator<Requests> {
    const { exports, bytes } = this.#engine;
    const memory = Buffer.from(bytes.buffer);
    for (const [{ from, end, value }, decoder] of this.#decode()) {
      this.#read = decoder.bytes;
      const requestsEnd = exports.writeRequests(from, end, CODEC_REQUESTS, Date.now(), value?.from ?? 0) >>> 0;
      const requests = Buffer.from(memory.subarray(CODEC_REQUESTS, requestsEnd));
      yield { bytes: requests, count: exports.requestCount(), keys: exports.keysSet() };
    }
  }

  *#decode(): ReturnType<typeof fileRecords> {
    try {
      yield* fileRecords(this.#engine, this.#path);
    } catch (error) {
      throw error instanceof RdbError ? new Error(`${this.#path}: ${error.message}`) : error;
    }
  }
}

/** `ttl` is negative when it has expired. */
function entryOf({ expiry, ...key }: SnapshotKey): Entry {
  return { ...key, ttl: expiry === 0 ? 0 : expiry - Date.now() || -1 };
}
