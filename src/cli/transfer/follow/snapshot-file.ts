/** The temporary file that holds the source's snapshot, and the requests that create its keys. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { asBuffer } from '../../../base/system/bytes.js';
import { type Decoder, RdbError } from '../../../lifecycle/snapshot/rdb/decoder.js';
import { fileRecords } from '../../../lifecycle/snapshot/rdb/file-records.js';
import { describeCounts } from '../../../lifecycle/snapshot/rdb/types.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { newCodec, requestsOf } from '../source.js';
import { type Request, requestParser } from './stream.js';

export interface Contents {
  readonly keys: number;
  readonly libraries: readonly string[];
  /** Describes the values that can't be imported; '' if there are none. */
  readonly unsupported: string;
  /** The database that is selected where the stream begins. */
  readonly database: string;
}

interface Converted {
  readonly requests: readonly Request[];
  /** The number of keys that they complete. */
  readonly keys: number;
}

export class SnapshotFile {
  /** Others may use it while no generator of this class is running. */
  readonly engine: Engine = newCodec();
  /** It exists only during a full copy, so that an import that is killed later leaves nothing behind. */
  #directory: string | undefined;

  /** Makes the file's directory if need be. */
  get path(): string {
    this.#directory ??= mkdtempSync(join(tmpdir(), 'ringshard-follow-'));
    return join(this.#directory, 'dump.rdb');
  }

  /** Decodes the whole file. The event loop keeps running, because the primary expects signs of life. */
  async verify(signal: AbortSignal): Promise<Contents> {
    let last: Decoder | undefined;
    try {
      for (const [, decoder] of fileRecords(this.engine, this.path, { now: 0, forRequests: true })) {
        last = decoder;
        await nextTurn();
        signal.throwIfAborted();
      }
    } catch (error) {
      throw error instanceof RdbError ? new Error(`the source's snapshot: ${error.message}`) : error;
    }
    const { keys, libraries, skipped, aux } = last as Decoder;
    const database = Buffer.from(aux['repl-stream-db'] ?? []).toString() || '0';
    return { keys, libraries, unsupported: describeCounts(skipped), database };
  }

  /** Consumes the file. */
  *requests(): Generator<Converted> {
    const requests: Request[] = [];
    const parser = requestParser((request) => requests.push(request));
    for (const [records] of fileRecords(this.engine, this.path, { now: 0, forRequests: true })) {
      const { bytes, keys } = requestsOf(this.engine, records);
      parser.feed(asBuffer(bytes));
      yield { requests: requests.splice(0), keys };
    }
    this.remove();
  }

  remove(): void {
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
    this.#directory = undefined;
  }
}
