/** Reads keys from an RDB file. */

import { statSync } from 'node:fs';
import { indexesOfAux } from '../../coordinator/search/stored.js';
import { SNAPSHOT_DATABASE, SNAPSHOT_FLAGS, SNAPSHOT_NOT_LAST } from '../../engine/layout/snapshot.js';
import { type Decoder, RdbError } from '../../lifecycle/snapshot/rdb/decoder.js';
import { eachRecord, fileRecords, filterRecords, recordKey } from '../../lifecycle/snapshot/rdb/file-records.js';
import { MODULE_FIELD } from '../../lifecycle/snapshot/rdb/types.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Target } from './fit.js';
import { type Requests, requestsOf, type Source, type Survey } from './source.js';

interface FileOptions {
  /** Selects keys. */
  readonly keeps?: ((database: number, key: Uint8Array) => boolean) | undefined;
}

export interface FileSurvey extends Survey {
  /** The number of selected keys. */
  readonly keys: number;
  readonly aux: Decoder['aux'];
}

export class FileSource implements Source {
  readonly #path: string;
  readonly #engine: Engine;
  readonly #options: FileOptions;
  readonly #bytes: number;
  #read = 0;

  /** Throws when there is no such file. Sources that are read one after another may share an engine. */
  constructor(path: string, engine: Engine, options: FileOptions = {}) {
    this.#path = path;
    this.#engine = engine;
    this.#options = options;
    const stats = statSync(path);
    if (stats.isDirectory()) throw new Error(`${path} is a directory. 'ringshard restore' takes a backup`);
    // The file is read twice, because it is verified first.
    if (!stats.isFile()) throw new Error(`${path} is not a regular file`);
    this.#bytes = stats.size;
  }

  get share(): number {
    return this.#read / this.#bytes;
  }

  /** Also verifies the file, and with `forRequests` that each value fits a request. */
  async survey(forRequests = true): Promise<FileSurvey> {
    const engine = this.#engine;
    const databases = new Set<number>();
    let keys = 0;
    let last: Decoder | undefined;
    for (const [records, decoder] of this.#decode(forRequests)) {
      for (const record of eachRecord(engine, records)) {
        if (((engine.bytes[record + SNAPSHOT_FLAGS] as number) & SNAPSHOT_NOT_LAST) === 0) keys++;
        databases.add(engine.bytes[record + SNAPSHOT_DATABASE] as number);
      }
      last = decoder;
    }
    const { skipped, libraries, aux } = last as Decoder;
    const definitions = { indexes: indexesOfAux(aux), hasForeignIndexes: MODULE_FIELD in skipped };
    return { unsupported: skipped, databases: [...databases], libraries, unlisted: [], ...definitions, keys, aux };
  }

  *requests(target: Target): Generator<Requests> {
    for (const [records, decoder] of this.#decode()) {
      this.#read = decoder.bytes;
      yield requestsOf(this.#engine, records, target);
    }
  }

  *#decode(forRequests = true): ReturnType<typeof fileRecords> {
    const engine = this.#engine;
    const { keeps } = this.#options;
    const isKept =
      keeps &&
      ((record: number) => keeps(engine.bytes[record + SNAPSHOT_DATABASE] as number, recordKey(engine, record)));
    try {
      for (const [records, decoder] of fileRecords(engine, this.#path, { now: 0, forRequests })) {
        yield [isKept ? filterRecords(engine, records, isKept) : records, decoder];
      }
    } catch (error) {
      throw error instanceof RdbError ? new Error(`${this.#path}: ${error.message}`) : error;
    }
  }
}
