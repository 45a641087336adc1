/** The temporary file that holds the source's snapshot, and the requests that create its keys. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Decoder, RdbError } from '../../../snapshot/rdb/decoder.js';
import { fileRecords } from '../../../snapshot/rdb/file-records.js';
import { describeCounts } from '../../../snapshot/rdb/types.js';
import { Engine, reserveMemory } from '../../../wasm/engine.js';
import { compileEngine } from '../../../wasm/load.js';
import { requestsOf } from '../source.js';
import { type Request, requestParser } from './stream.js';

export interface Contents {
  readonly keys: number;
  readonly libraries: readonly string[];
  /** Describes the values that can't be imported; '' if there are none. */
  readonly unsupported: string;
  /** The database that is selected where the stream begins. */
  readonly database: string;
}

/** A DUMP payload ends with a version of two bytes and a checksum. */
const FOOTER_BYTES = 10;
const FIRST_VALKEY_VERSION = 80;
const LENGTH_32 = 0x80;
/** The end of a file without a checksum. */
const END = Buffer.from('ff0000000000000000', 'hex');

export class SnapshotFile {
  readonly #engine = new Engine(compileEngine(), reserveMemory());
  readonly #directory = mkdtempSync(join(tmpdir(), 'ringshard-follow-'));
  readonly path: string = join(this.#directory, 'dump.rdb');

  /** Decodes the whole file. The event loop keeps running, because the primary expects signs of life. */
  async verify(signal: AbortSignal): Promise<Contents> {
    let last: Decoder | undefined;
    try {
      for (const [, decoder] of fileRecords(this.#engine, this.path, { now: 0, forRequests: true })) {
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

  /** Consumes the file. TTLs count from 1970, and expired keys are included: the stream may renew them. */
  *requests(): Generator<{ readonly requests: readonly Request[]; readonly keys: number }> {
    const requests: Request[] = [];
    const parser = requestParser((request) => requests.push(request));
    for (const [records] of fileRecords(this.#engine, this.path, { now: 0, forRequests: true })) {
      const { bytes, keys } = requestsOf(this.#engine, records, 0);
      parser.feed(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
      yield { requests: requests.splice(0), keys };
    }
    rmSync(this.path);
  }

  /** Makes this a snapshot of one key, from its DUMP payload. */
  writeKey(key: Buffer, payload: Buffer): void {
    const version = payload.readUInt16LE(payload.length - FOOTER_BYTES);
    const digits = String(version).padStart(3, '0');
    const signature = Buffer.from(version >= FIRST_VALKEY_VERSION ? `VALKEY${digits}` : `REDIS0${digits}`);
    const head = Buffer.from([payload[0] as number, LENGTH_32, 0, 0, 0, 0]);
    head.writeUInt32BE(key.length, 2);
    writeFileSync(this.path, Buffer.concat([signature, head, key, payload.subarray(1, -FOOTER_BYTES), END]));
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
