/**
 * Compares every key of a quiet source with the destination, and copies those again that differ. The same command does
 * not always have the same effect on both, such as a trim that depends on how a stream is stored, or a command whose
 * key has expired too early (suspects.ts).
 */
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { isRedisModuleValue } from '../../../config/commands/module-types.js';
import { RDB_FOOTER } from '../../../engine/layout/rdb.js';
import { RdbError } from '../../../lifecycle/snapshot/rdb/decoder.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { databasesOf, scanKeys } from '../keyspace.js';
import { readLibraries } from '../libraries.js';
import type { Link } from '../link.js';
import { type Destination, showKey } from './destination.js';
import { fingerprintsOf } from './payloads.js';
import { requestOf } from './stream.js';

/** The source is being written, so no comparison can be complete. */
export class SourceChanged extends Error {}
/** A server does not give what the comparison reads. */
export class CannotCompare extends Error {}

/** Attempts at a key that the source keeps deleting from, as it does when fields expire. */
const ATTEMPTS = 5;
const PAGE_KEYS = 512;

export interface ComparisonParts {
  readonly source: Link;
  /** Not the link that carries the stream, because each has its selected database. */
  readonly target: Link;
  /** Writes through `target`. */
  readonly destination: Destination;
  /** Decodes the values. */
  readonly engine: Engine;
  /** If given, only these keys are compared, in each database. */
  readonly only: readonly Buffer[] | undefined;
  /** Libraries may be missing on the destination. */
  readonly skipsUnknown: boolean;
  /** Applies all that the source has now. Resolves to the keys that this deleted from, or throws SourceChanged. */
  readonly catchUp: () => Promise<ReadonlySet<string>>;
  readonly onKeys: (keys: number) => void;
  readonly onRepair: (key: string) => void;
}

/** A key on one side. */
interface Value {
  readonly key: Buffer;
  /** Null if the key is missing. */
  readonly payload: Buffer | null;
  /** Negative if there is none. */
  readonly expiry: number | bigint;
}

export class Comparison {
  readonly #parts: ComparisonParts;
  #database = 0;
  /** Whether a key of that database may expire, on either side. */
  #hasExpiry = true;
  #keys = 0;

  constructor(parts: ComparisonParts) {
    this.#parts = parts;
  }

  /** Resolves when both sides are equal. Rejects with an ordinary Error if they can't be made so. */
  async run(): Promise<void> {
    const { source, target, only, catchUp } = this.#parts;
    await catchUp();
    const databases = (await reading(Promise.all([databasesOf(source), databasesOf(target)]))).flat();
    for (const database of new Set(databases.map(({ number }) => number))) {
      this.#database = database;
      this.#hasExpiry = databases.some(({ number, hasExpiry }) => number === database && hasExpiry);
      await reading(Promise.all([source.call('SELECT', database), target.call('SELECT', database)]));
      await (only === undefined ? this.#compareDatabase() : this.#compareKeys(only));
    }
    if (only !== undefined) return;
    const [theirs, ours] = await reading(Promise.all([readLibraries(source), readLibraries(target)]));
    await catchUp();
    if (!this.#parts.skipsUnknown && theirs.some((library) => !ours.includes(library)))
      throw new Error('the destination lacks a function library of the source');
  }

  async #compareDatabase(): Promise<void> {
    const { source, target, onKeys } = this.#parts;
    for await (const keys of pagesOf(source)) {
      await this.#makeEqual(await this.#withoutEqualStrings(keys));
      this.#keys += keys.length;
      onKeys(this.#keys);
    }
    for await (const keys of pagesOf(target)) await this.#makeEqual(await missingKeys(source, keys));
  }

  async #compareKeys(keys: readonly Buffer[]): Promise<void> {
    for (let at = 0; at < keys.length; at += PAGE_KEYS) {
      await this.#makeEqual(keys.slice(at, at + PAGE_KEYS));
      this.#parts.onKeys(Math.min(at + PAGE_KEYS, keys.length));
    }
  }

  /** A short cut for the most common type, with far fewer requests than DUMP. It is not taken if MGET is refused. */
  async #withoutEqualStrings(keys: readonly Buffer[]): Promise<readonly Buffer[]> {
    const links = [this.#parts.source, this.#parts.target];
    const [theirs, ours] = (await reading(Promise.all(links.map((link) => link.callAll([['MGET', ...keys]]))))).flat();
    if (!Array.isArray(theirs) || !Array.isArray(ours)) return keys;
    let equal = keys.filter(
      (_, i) => Buffer.isBuffer(theirs[i]) && Buffer.isBuffer(ours[i]) && theirs[i].equals(ours[i]),
    );
    if (this.#hasExpiry) {
      const requests = equal.map((key) => ['PEXPIRETIME', key]);
      const [theirTimes = [], ourTimes = []] = await Promise.all(links.map((link) => ask(link, requests)));
      equal = equal.filter((_, i) => theirTimes[i] === ourTimes[i]);
    }
    const done = new Set(equal);
    return keys.filter((key) => !done.has(key));
  }

  async #makeEqual(keys: readonly Buffer[]): Promise<void> {
    const differing = await this.#findDiffering(keys);
    if (differing.length === 0) return;
    const repairs = differing.flatMap(({ key, payload, expiry }) => [
      requestOf('DEL', key),
      ...(payload === null ? [] : [requestOf('RESTORE', key, expiry < 0 ? '0' : `${expiry}`, payload, 'ABSTTL')]),
    ]);
    await this.#parts.destination.apply(repairs);
    // A module's value never has Redis's encoding here, so only the new copy makes it certain that they are equal.
    const repaired = differing.flatMap(({ key, payload }) =>
      payload !== null && isRedisModuleValue(payload) ? [] : [key],
    );
    if (repaired.length === 0) return;
    for (const key of repaired) this.#parts.onRepair(this.#describe(key));
    const [stubborn] = await this.#findDiffering(repaired);
    if (stubborn !== undefined) throw new Error(`${this.#describe(stubborn.key)} differs, also after a new copy`);
  }

  #describe(key: Buffer): string {
    return `key ${showKey(key)} of database ${this.#database}`;
  }

  /**
   * Resolves to the source's values of the keys that differ. The destination is up to date before and after they are
   * read, so a difference is real unless the stream has changed that key in between.
   */
  async #findDiffering(keys: readonly Buffer[], attempt = 1): Promise<Value[]> {
    const { source, target, catchUp } = this.#parts;
    const [theirs, ours] = await Promise.all([readValues(source, keys), readValues(target, keys)]);
    const suspects = this.#unequal(theirs, ours, await timeOf(target));
    const changed = await catchUp();
    const isUnsure = ({ key }: Value): boolean => changed.has(key.toString('latin1'));
    const unsure = suspects.filter(isUnsure).map(({ key }) => key);
    if (unsure.length === 0) return suspects;
    if (attempt === ATTEMPTS) throw new SourceChanged();
    return [...suspects.filter((value) => !isUnsure(value)), ...(await this.#findDiffering(unsure, attempt + 1))];
  }

  /** What has expired by the destination's time `now` counts as missing: a paused source may still show it. */
  #unequal(theirs: readonly Value[], ours: readonly Value[], now: number): Value[] {
    const alive = (value: Value): Value =>
      value.expiry >= 0 && value.expiry <= now ? { ...value, payload: null } : value;
    const pairs = theirs.map((their, i) => ({ their: alive(their), our: alive(ours[i] as Value) }));
    const unlike = pairs.filter(({ their, our }) => !isPlainlyEqual(their, our));
    const theirHashes = this.#hash(
      unlike.map(({ their }) => their),
      now,
    );
    const ourHashes = this.#hash(
      unlike.map(({ our }) => our),
      now,
    );
    return unlike.flatMap(({ their, our }, i) => {
      // Without a hash on either side, the key is missing or was left out as unsupported.
      const isEqual = theirHashes[i] === ourHashes[i] && (theirHashes[i] === undefined || their.expiry === our.expiry);
      return isEqual ? [] : their;
    });
  }

  #hash(values: readonly Value[], now: number): (bigint | undefined)[] {
    try {
      return fingerprintsOf(
        this.#parts.engine,
        values.map(({ payload }) => payload),
        now,
      );
    } catch (error) {
      throw error instanceof RdbError ? new CannotCompare(`a reply to DUMP: ${error.message}`) : error;
    }
  }
}

/** Whether the values are equal without decoding them. */
function isPlainlyEqual(their: Value, our: Value): boolean {
  if (their.payload === null || our.payload === null) return their.payload === our.payload;
  if (their.expiry !== our.expiry) return false;
  // The footer has the version, which differs between servers.
  return their.payload.subarray(0, -RDB_FOOTER).equals(our.payload.subarray(0, -RDB_FOOTER));
}

/** Turns any failure into CannotCompare. */
export function reading<T>(read: Promise<T>): Promise<T> {
  return read.catch((error: Error) => Promise.reject(new CannotCompare(error.message)));
}

async function* pagesOf(link: Link): AsyncGenerator<Buffer[]> {
  const pages = scanKeys(link);
  for (let page = await reading(pages.next()); !page.done; page = await reading(pages.next())) yield page.value;
}

async function ask(link: Link, requests: readonly (readonly Word[])[]): Promise<Reply[]> {
  const replies = await reading(link.callAll(requests));
  const refusal = replies.find((reply) => reply instanceof ReplyError);
  if (refusal !== undefined) throw new CannotCompare(`${link.name}: ${refusal.message}`);
  return replies;
}

async function missingKeys(link: Link, keys: readonly Buffer[]): Promise<Buffer[]> {
  // A Redis Cluster refuses this for keys of several slots.
  const [count] = await reading(link.callAll([['EXISTS', ...keys]]));
  if (count === keys.length) return [];
  const counts = await ask(
    link,
    keys.map((key) => ['EXISTS', key]),
  );
  return keys.filter((_, i) => counts[i] !== 1);
}

/** In Unix milliseconds. */
async function timeOf(link: Link): Promise<number> {
  const [[seconds, microseconds]] = (await ask(link, [['TIME']])) as [[Buffer, Buffer]];
  return Number(seconds) * 1000 + Math.floor(Number(microseconds) / 1000);
}

async function readValues(link: Link, keys: readonly Buffer[]): Promise<Value[]> {
  const replies = await ask(
    link,
    keys.flatMap((key) => [
      ['DUMP', key],
      ['PEXPIRETIME', key],
    ]),
  );
  return keys.map((key, i) => {
    const [payload, time] = [replies[2 * i], replies[2 * i + 1]];
    const isPayload = payload === null || (Buffer.isBuffer(payload) && payload.length > RDB_FOOTER);
    if (!isPayload || (typeof time !== 'number' && typeof time !== 'bigint'))
      throw new CannotCompare(`${link.name} does not answer DUMP and PEXPIRETIME as Redis does`);
    // -2: the key has expired between the two commands.
    return { key, payload: time === -2 ? null : payload, expiry: time };
  });
}
