/** The temporary file that holds the source's snapshot, and the requests that create its keys. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Decoder, RdbError } from '../../../lifecycle/snapshot/rdb/decoder.js';
import { fileRecords } from '../../../lifecycle/snapshot/rdb/file-records.js';
import { describeCounts } from '../../../lifecycle/snapshot/rdb/types.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { newCodec, requestsOf } from '../source.js';
import { fileOfPayloads } from './payloads.js';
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
  readonly #directory = mkdtempSync(join(tmpdir(), 'ringshard-follow-'));
  readonly path: string = join(this.#directory, 'dump.rdb');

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
    yield* this.#convert(this.path);
    rmSync(this.path);
  }

  /** The requests that create a key from its DUMP payload, in the selected database. */
  requestsOfKey(key: Buffer, payload: Buffer): Request[] {
    const converted = [...this.#convert(fileOfPayloads([[key, payload]]))];
    return converted.flatMap(({ requests }) => requests).filter(({ name }) => name !== 'SELECT');
  }

  /** Expired keys are included: the stream may renew them. */
  *#convert(file: string | Buffer): Generator<Converted> {
    const requests: Request[] = [];
    const parser = requestParser((request) => requests.push(request));
    for (const [records] of fileRecords(this.engine, file, { now: 0, forRequests: true })) {
      const { bytes, keys } = requestsOf(this.engine, records);
      parser.feed(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
      yield { requests: requests.splice(0), keys };
    }
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
