/** Reads keys from a running server with SCAN. Other clients may change them meanwhile. */

import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { isModuleType, JSON_TYPE_NAME } from '../../config/commands/module-types.js';
import { CODEC_INPUT, CODEC_STRING_MAX, REFUSED_DOCUMENT, REFUSED_VALKEY_BLOOM } from '../../engine/layout/codec.js';
import { RDB_FOOTER } from '../../engine/layout/rdb.js';
import { putInArea } from '../../lifecycle/snapshot/rdb/areas.js';
import { Refusals } from '../../lifecycle/snapshot/rdb/refusals.js';
import { type ExactKey, writeRecords } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { LEASE_KEY, type Target } from './fit.js';
import { readIndexes } from './indexes.js';
import { type Database, databasesOf, scanKeys } from './keyspace.js';
import { isForbidden, readLibraries } from './libraries.js';
import type { Link } from './link.js';
import type { Omissions } from './omissions.js';
import { isBeyondLimits, redisDocumentOf } from './server-documents.js';
import { GONE, isScanned, type KeyHead, orNull, ServerElements } from './server-elements.js';
import { attributesOf, chooseReader, PLAIN, type StringReader } from './server-strings.js';
import { newCodec, type Requests, requestsOf, type Source, type Survey } from './source.js';

const LENGTHS: Readonly<Record<string, string>> = { list: 'LLEN', stream: 'XLEN' };
/** Keys are fetched together until they have this many elements. */
const ELEMENTS_AT_ONCE = 16_384;
/** A module value counts as an element for this many bytes of its memory, or if that is not told, as this many. */
const MODULE_WEIGHT = 256;
const VALKEY_BLOOM = 'bloomfltr';

type DumpedKey = Omit<ExactKey, 'value' | 'type'> & { readonly type: string };

/**
 * Lists, streams and module values are read with DUMP. Page by page, a list that changes would lose or repeat elements,
 * and a stream's groups would not match its entries.
 */
function isDumped(type: string): boolean {
  return Object.hasOwn(LENGTHS, type) || isModuleType(type);
}

function isSupported(type: string): boolean {
  return type === 'none' || type === 'string' || isScanned(type) || isDumped(type);
}

/** A key that the user may not read counts as one of an unsupported type. */
function typeOf(reply: Reply | undefined): string {
  return reply instanceof ReplyError ? `unreadable key (${reply.message})` : String(reply);
}

function lengthRequest({ key, type }: DumpedKey): Word[] {
  return isModuleType(type) ? ['MEMORY', 'USAGE', key] : [LENGTHS[type] as string, key];
}

function elementsOf({ type }: DumpedKey, reply: Reply | undefined): number {
  if (!isModuleType(type)) return Number(orNull(reply));
  return typeof reply === 'number' ? reply / MODULE_WEIGHT : MODULE_WEIGHT;
}

/** Yields the keys that still exist, in batches. `convertsJson` gives documents Redis's form. */
async function* dumpKeys(link: Link, keys: readonly DumpedKey[], convertsJson = false): AsyncGenerator<ExactKey[]> {
  const lengths = await link.callAll(keys.map(lengthRequest));
  for (let from = 0, end = 0; from < keys.length; from = end) {
    for (let elements = 0; end < keys.length && elements < ELEMENTS_AT_ONCE; end++) {
      elements += elementsOf(keys[end] as DumpedKey, lengths[end]);
    }
    yield await dumpBatch(link, keys.slice(from, end), convertsJson);
  }
}

async function dumpBatch(link: Link, keys: readonly DumpedKey[], convertsJson: boolean): Promise<ExactKey[]> {
  const isText = (type: string): boolean => convertsJson && type === JSON_TYPE_NAME;
  const replies = await link.callAll(keys.map(({ key, type }) => [isText(type) ? 'JSON.GET' : 'DUMP', key]));
  return keys.flatMap(({ type, ...head }, i) => {
    const payload = orNull(replies[i]);
    if (!Buffer.isBuffer(payload)) return [];
    if (payload.length > CODEC_STRING_MAX)
      throw new Error(`the ${type} '${head.key}' has over 512mb, too large for a request: use the server's dump.rdb`);
    return [
      { ...head, isPayload: true, value: isText(type) ? redisDocumentOf(payload) : payload.subarray(0, -RDB_FOOTER) },
    ];
  });
}

/** Keys whose first pages are fetched together. */
const PAGES_AT_ONCE = 64;
/** The maximum total size of the values in a batch, because the codec's memory is limited. */
const BATCH_BYTES = 64 * 1024 * 1024;

/** Keys by the way in which their values are read. */
interface Sorted {
  readonly strings: ExactKey[];
  readonly scanned: KeyHead[];
  readonly dumped: DumpedKey[];
}

export interface Reading {
  readonly omissions: Omissions;
  /** ringshard's JSON documents get Redis's form. */
  readonly convertsJson: boolean;
  readonly isWanted: (database: number, key: Buffer) => boolean;
}

const idOf = (database: number, key: Buffer): string => `${database} ${key.toString('latin1')}`;

export class ServerSource implements Source {
  readonly #link: Link;
  readonly #only: number | undefined;
  /** As the survey found them. */
  #databases: readonly Database[] = [];
  #isRingshard = false;
  /** The documents that the survey found beyond the limits, by `idOf`. */
  readonly #refused = new Set<string>();
  /** By database. */
  readonly #readers = new Map<number, StringReader>();
  #keys = 0;
  #read = 0;
  /** PTTL is for servers before Redis 7, and for users that may run nothing better. */
  #timeCommand: 'PEXPIRETIME' | 'PTTL' = 'PEXPIRETIME';

  /** With `only`, the other databases are left out. */
  constructor(link: Link, only?: number) {
    this.#link = link;
    this.#only = only;
  }

  get share(): number | undefined {
    return this.#keys === 0 ? undefined : Math.min(1, this.#read / this.#keys);
  }

  async *#scan(): AsyncGenerator<readonly [database: number, keys: readonly Buffer[]]> {
    for (const { number } of this.#databases) {
      await this.#link.call('SELECT', number);
      for await (const keys of scanKeys(this.#link)) yield [number, keys];
    }
  }

  /** Runs each command on each key, pipelined, and returns the replies in order. */
  #ask(keys: readonly Buffer[], ...commands: readonly string[]): Promise<readonly Reply[]> {
    return this.#link.callAll(keys.flatMap((key) => commands.map((command) => [command, key])));
  }

  /** `checksLimits` reads another server's documents, to find those that ringshard would refuse. */
  async survey(checksLimits = true): Promise<Survey> {
    const only = this.#only;
    // A database that does not exist is an error, not an empty one.
    if (only !== undefined) await this.#link.call('SELECT', only);
    this.#databases = (await databasesOf(this.#link)).filter(({ number }) => number === (only ?? number));
    this.#keys = this.#databases.reduce((sum, { keys }) => sum + keys, 0);
    const counts: Record<string, number> = {};
    const refusals = new Refusals();
    const engine = newCodec();
    this.#isRingshard = /^ringshard_version:/m.test(String(await this.#link.callAll([['INFO', 'server']])));
    for await (const [database, keys] of this.#scan()) {
      const types = await this.#ask(keys, 'TYPE');
      const found = keys.map((key, i) => ({ database, key, type: typeOf(types[i]), expiry: 0 }));
      for (const { key, type } of found) {
        if (type === VALKEY_BLOOM) refusals.add(REFUSED_VALKEY_BLOOM, key);
        else if (!isSupported(type)) counts[type] = (counts[type] ?? 0) + 1;
      }
      if (checksLimits && !this.#isRingshard) await this.#checkDocuments(engine, found, refusals);
    }
    const databases = this.#databases.map(({ number }) => number);
    const libraries = await readLibraries(this.#link);
    // Indexes cover only database 0.
    const definitions = (only ?? 0) === 0 ? await readIndexes(this.#link) : { indexes: [], hasForeignIndexes: false };
    const unlisted: string[] = [];
    if (await isForbidden(this.#link, ['FUNCTION', 'LIST']))
      unlisted.push('functions (the source refuses FUNCTION LIST)');
    if ((only ?? 0) === 0 && (await isForbidden(this.#link, ['FT._LIST'])))
      unlisted.push('search indexes (the source refuses FT._LIST)');
    return { unsupported: { ...counts, ...refusals.counts }, databases, libraries, unlisted, ...definitions };
  }

  async #checkDocuments(engine: Engine, keys: readonly DumpedKey[], refusals: Refusals): Promise<void> {
    const documents = keys.filter(({ type }) => type === JSON_TYPE_NAME);
    for await (const batch of dumpKeys(this.#link, documents)) {
      for (const { database, key } of batch.filter((document) => isBeyondLimits(engine, document))) {
        refusals.add(REFUSED_DOCUMENT, key);
        this.#refused.add(idOf(database, key));
      }
    }
  }

  async *requests(target: Target): AsyncGenerator<Requests> {
    const engine = newCodec();
    const { omissions, hasJson, hasTags } = target;
    const isWanted = (database: number, key: Buffer) =>
      this.#refused.size === 0 || !this.#refused.has(idOf(database, key));
    for await (const keys of this.read({ omissions, convertsJson: hasJson && !hasTags, isWanted })) {
      const records = writeRecords(keys);
      const from = putInArea(engine, CODEC_INPUT, records);
      yield requestsOf(engine, { from, end: from + records.length }, target);
    }
  }

  /** Yields strings, payloads and parts, in batches. SCAN may return a key twice. */
  async *read({ omissions, convertsJson, isWanted }: Reading): AsyncGenerator<readonly ExactKey[]> {
    const elements = new ServerElements(this.#link);
    for await (const [database, keys] of this.#scan()) {
      const wanted = keys.filter((key) => isWanted(database, key));
      if (this.#isRingshard && !this.#readers.has(database)) {
        this.#readers.set(database, await chooseReader(this.#link, database, keys[0] as Buffer, omissions));
      }
      const { strings, scanned, dumped } = await this.#look(database, wanted, omissions);
      this.#read += keys.length;
      yield* batchesOf(strings);
      for await (const payloads of dumpKeys(this.#link, dumped, convertsJson && this.#isRingshard))
        yield* batchesOf(payloads);
      for (let i = 0; i < scanned.length; i += PAGES_AT_ONCE) {
        for await (const parts of elements.read(scanned.slice(i, i + PAGES_AT_ONCE))) yield* batchesOf(parts);
      }
    }
  }

  /** Reads the strings among the keys, and finds the types of the others. */
  async #look(database: number, keys: readonly Buffer[], omissions: Omissions): Promise<Sorted> {
    const { commands, entryOf } = this.#readers.get(database) ?? PLAIN;
    const width = 2 + commands.length;
    const replies = await this.#ask(keys, 'TYPE', ...commands, this.#timeCommand);
    if (this.#timeCommand !== 'PTTL' && isUnavailable(replies[width - 1])) {
      this.#timeCommand = 'PTTL';
      return this.#look(database, keys, omissions);
    }
    const base = this.#timeCommand === 'PTTL' ? BigInt(Date.now()) : 0n;
    const strings: ExactKey[] = [];
    const scanned: KeyHead[] = [];
    const dumped: DumpedKey[] = [];
    for (const [i, key] of keys.entries()) {
      const own = replies.slice(width * i, width * (i + 1));
      const type = String(own[0]);
      const entry = entryOf(...own.slice(1, -1).map(orNull));
      const time = orNull(own.at(-1)) as number | bigint;
      if (time === GONE) continue;
      const expiry = time < 0 ? 0 : base + BigInt(time);
      if (entry?.[0]) strings.push({ database, key, value: entry[0], expiry, ...attributesOf(entry) });
      else if (entry !== null) omissions.needlessKey(LEASE_KEY);
      else if (isScanned(type)) scanned.push({ database, key, type, expiry });
      else if (isDumped(type)) dumped.push({ database, key, type, expiry });
    }
    return { strings, scanned, dumped };
  }
}

function isUnavailable(reply: Reply | undefined): boolean {
  return reply instanceof ReplyError && /^(ERR unknown command|NOPERM .*pexpiretime)/i.test(reply.message);
}

function* batchesOf(keys: readonly ExactKey[]): Generator<readonly ExactKey[]> {
  let batch: ExactKey[] = [];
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
