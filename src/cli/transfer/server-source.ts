/** Reads keys from a running server with SCAN. Other clients may change them meanwhile. */

import type { Reply } from '../../acceptor/in-process/reply-parser.js';
import { CODEC_INPUT } from '../../engine/layout/codec.js';
import { type SnapshotKey, writeRecords } from '../../snapshot/rdb/snapshot-key.js';
import { Engine, reserveMemory } from '../../wasm/engine.js';
import { compileEngine } from '../../wasm/load.js';
import { databasesOf } from './keyspace.js';
import { readLibraries } from './libraries.js';
import type { Link } from './link.js';
import { expiryOf, GONE, isScanned, type KeyHead, orNull, ServerElements } from './server-elements.js';
import { type DumpedKey, dumpKeys, isDumped } from './server-payloads.js';
import type { Source } from './source.js';
import { type Requests, requestsOf } from './source.js';

/** SCAN's COUNT. */
const COUNT = 512;
/** Keys whose first pages are fetched together. */
const PAGES_AT_ONCE = 64;
/** The maximum total size of the values in a batch, because the codec's memory is limited. */
const BATCH_BYTES = 64 * 1024 * 1024;

/** Keys by the way in which their values are read. */
interface Sorted {
  readonly strings: SnapshotKey[];
  readonly scanned: KeyHead[];
  readonly dumped: DumpedKey[];
}

export class ServerSource implements Source {
  readonly #link: Link;
  #keys = 0;
  #read = 0;

  constructor(link: Link) {
    this.#link = link;
  }

  get share(): number | undefined {
    return this.#keys === 0 ? undefined : Math.min(1, this.#read / this.#keys);
  }

  async *#scan(): AsyncGenerator<readonly [database: number, keys: readonly Buffer[]]> {
    const databases = await databasesOf(this.#link);
    this.#keys = databases.reduce((sum, { keys }) => sum + keys, 0);
    for (const { number: database } of databases) {
      await this.#link.call('SELECT', database);
      let cursor = '0';
      do {
        const [next, keys] = (await this.#link.call('SCAN', cursor, 'COUNT', COUNT)) as [Buffer, Buffer[]];
        if (keys.length !== 0) yield [database, keys];
        cursor = String(next);
      } while (cursor !== '0');
    }
  }

  /** Runs each command on each key, pipelined, and returns the replies in order. */
  #ask(keys: readonly Buffer[], ...commands: readonly string[]): Promise<readonly Reply[]> {
    return this.#link.callAll(keys.flatMap((key) => commands.map((command) => [command, key])));
  }

  async countUnsupported(): Promise<Readonly<Record<string, number>>> {
    const counts: Record<string, number> = {};
    for await (const [, keys] of this.#scan()) {
      for (const reply of await this.#ask(keys, 'TYPE')) {
        const type = String(reply);
        const isSupported = type === 'none' || type === 'string' || isScanned(type) || isDumped(type);
        if (!isSupported) counts[type] = (counts[type] ?? 0) + 1;
      }
    }
    return counts;
  }

  libraries(): Promise<readonly string[]> {
    return readLibraries(this.#link);
  }

  async *requests(): AsyncGenerator<Requests> {
    const engine = new Engine(compileEngine(), reserveMemory());
    for await (const keys of this.read()) {
      const records = writeRecords(keys);
      engine.bytes.set(records, CODEC_INPUT);
      yield requestsOf(engine, { from: CODEC_INPUT, end: CODEC_INPUT + records.length });
    }
  }

  /** Yields strings, payloads and parts, in batches. SCAN may return a key twice. */
  async *read(isWanted = (_database: number, _key: Buffer) => true): AsyncGenerator<readonly SnapshotKey[]> {
    const elements = new ServerElements(this.#link);
    for await (const [database, keys] of this.#scan()) {
      const wanted = keys.filter((key) => isWanted(database, key));
      const { strings, scanned, dumped } = await this.#look(database, wanted);
      this.#read += keys.length;
      yield* batchesOf(strings);
      for await (const payloads of dumpKeys(this.#link, dumped)) yield* batchesOf(payloads);
      for (let i = 0; i < scanned.length; i += PAGES_AT_ONCE) {
        for await (const parts of elements.read(scanned.slice(i, i + PAGES_AT_ONCE))) yield* batchesOf(parts);
      }
    }
  }

  /** Reads the strings among the keys, and finds the types of the others. */
  async #look(database: number, keys: readonly Buffer[]): Promise<Sorted> {
    const replies = await this.#ask(keys, 'TYPE', 'GET', 'PTTL');
    const strings: SnapshotKey[] = [];
    const scanned: KeyHead[] = [];
    const dumped: DumpedKey[] = [];
    for (const [i, key] of keys.entries()) {
      const type = String(replies[3 * i]);
      const value = orNull(replies[3 * i + 1]);
      const ttl = orNull(replies[3 * i + 2]) as number;
      if (ttl === GONE) continue;
      if (Buffer.isBuffer(value)) strings.push({ database, key, value, expiry: expiryOf(ttl) });
      else if (isScanned(type)) scanned.push({ database, key, type, expiry: expiryOf(ttl) });
      else if (isDumped(type)) dumped.push({ database, key, type, expiry: expiryOf(ttl) });
    }
    return { strings, scanned, dumped };
  }
}

function* batchesOf(keys: readonly SnapshotKey[]): Generator<readonly SnapshotKey[]> {
  let batch: SnapshotKey[] = [];
  let bytes = 0;
  for (const key of keys) {
    if (batch.length !== 0 && bytes + key.value.length > BATCH_BYTES) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(key);
    bytes += key.value.length;
  }
  if (batch.length !== 0) yield batch;
}
