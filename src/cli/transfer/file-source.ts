/** Reads keys from an RDB file. */

import { statSync } from 'node:fs';
import { type Decoder, RdbError } from '../../snapshot/rdb/decoder.js';
import { fileRecords } from '../../snapshot/rdb/file-records.js';
import { Engine, reserveMemory } from '../../wasm/engine.js';
import { compileEngine } from '../../wasm/load.js';
import type { Requests, Source } from './source.js';
import { requestsOf } from './source.js';

export class FileSource implements Source {
  readonly #path: string;
  readonly #engine = new Engine(compileEngine(), reserveMemory());
  readonly #bytes: number;
  #read = 0;
  #libraries: readonly string[] = [];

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
    this.#libraries = decoder?.libraries ?? [];
    return decoder?.skipped ?? {};
  }

  async libraries(): Promise<readonly string[]> {
    return this.#libraries;
  }

  *requests(): Generator<Requests> {
    for (const [records, decoder] of this.#decode()) {
      this.#read = decoder.bytes;
      yield requestsOf(this.#engine, records);
    }
  }

  *#decode(): ReturnType<typeof fileRecords> {
    try {
      yield* fileRecords(this.#engine, this.#path, { now: 0, forRequests: true });
    } catch (error) {
      throw error instanceof RdbError ? new Error(`${this.#path}: ${error.message}`) : error;
    }
  }
}
