/**
 * Takes snapshots during fuzzing. Each must equal the model at its cut, despite later writes. Chunks are read a few at
 * a time, so that writes hit both keys that the walk has passed and keys that it has not.
 */
import { isDeepStrictEqual } from 'node:util';
import { SNAPSHOT_COMPLETE } from '../../src/engine/layout/snapshot.js';
import { readElements } from '../../src/lifecycle/snapshot/rdb/elements.js';
import type { Random } from '../support/random.js';
import { nameIn, SnapshotReader } from '../support/snapshot-reader.js';
import type { Stack } from '../support/stack.js';
import type { Elements, Entry, Model } from './model/index.js';

/** Per-shard limits on snapshot memory, from one that stalls the walk to one that fits everything. */
const LIMITS = [512 * 1024, 4 * 1024 ** 2, 64 * 1024 ** 2];

/** `live`: the elements of a hash or set at the cut. */
type Expected = ReadonlyMap<string, Entry & { readonly live: Elements | undefined }>;

function contentsOf(model: Model): Expected {
  const entries = model.databases.flatMap((database, number) =>
    [...database]
      .filter(([, entry]) => !model.isExpired(entry))
      .map(([key, entry]) => {
        const live = entry.dict && model.elementsOf(key, entry.dict.type, database);
        return [nameIn(number, Buffer.from(key, 'latin1')), { ...entry, live }] as const;
      }),
  );
  return new Map(entries);
}

export class SnapshotChecker {
  readonly #stack: Stack;
  readonly #random: Random;
  readonly #isLate: boolean;
  /** Per round without a running snapshot. */
  readonly #startChance: number;
  #reader: SnapshotReader | undefined;
  #expected: Expected = new Map();
  /** The model's number of databases. Later ones are not compared. */
  #databases = 0;
  /** Snapshots that were compared, and those aborted for lack of memory. */
  compared = 0;
  aborted = 0;

  /** `isLate` records the expected contents too late, to check that a mismatch is detected. */
  constructor(stack: Stack, random: Random, { isLate = false, startChance = 0.2 }) {
    this.#startChance = startChance;
    this.#isLate = isLate;
    this.#stack = stack;
    this.#random = random;
  }

  /**
   * Call when server and model have run exactly the same requests. Returns true if a snapshot was requested. Its cut
   * comes with the next round, and the clock must not move until then.
   */
  async betweenRounds(model: Model): Promise<boolean> {
    if (this.#reader === undefined) {
      if (!this.#random.chance(this.#startChance)) return false;
      this.#expected = contentsOf(model);
      this.#databases = model.databases.length;
      this.#reader = new SnapshotReader(this.#stack, this.#random.pick(LIMITS));
      return true;
    }
    if (this.#isLate) this.#expected = contentsOf(model);
    for (let left = this.#random.below(6); left > 0; left--) {
      this.#reader.read(this.#random.below(this.#stack.shards.length));
    }
    if (this.#random.chance(0.1)) await this.finish();
    return false;
  }

  /** Reads and checks the rest of a running snapshot. */
  async finish(): Promise<void> {
    const reader = this.#reader;
    if (reader === undefined) return;
    await reader.readAll();
    if (reader.ended.every((how) => how === SNAPSHOT_COMPLETE)) {
      this.compared++;
      compare(reader, this.#expected, this.#databases);
    } else {
      this.aborted++;
    }
    await reader.end();
    this.#reader = undefined;
  }
}

function hasElements(saved: Buffer, expected: Elements): boolean {
  const found = readElements(saved).map(
    ({ name, value, expiry }) =>
      [name.toString('latin1'), { value: value.toString('latin1'), expiry: expiry || Infinity }] as const,
  );
  return found.length === expected.size && isDeepStrictEqual(new Map(found), expected);
}

function compare({ keys }: SnapshotReader, expected: Expected, databases: number): void {
  for (const [name, { value, expiry, dict, tree, live }] of expected) {
    const found = keys.get(name);
    const shown = JSON.stringify(name.slice(0, 40));
    if (found === undefined) throw new Error(`the snapshot lacks ${shown}`);
    if (found.type !== (tree?.savedType ?? (dict ?? tree)?.type))
      throw new Error(`the snapshot has another type of ${shown}`);
    const isSame = tree?.isSavedAs(found.value) ?? (live ? hasElements(found.value, live) : found.value.equals(value));
    if (!isSame) throw new Error(`the snapshot has another value of ${shown}`);
    if (found.expiry !== Number(expiry ?? 0n)) throw new Error(`the snapshot has another expiry time for ${shown}`);
  }
  for (const [name, { database }] of keys) {
    if (database < databases && !expected.has(name))
      throw new Error(`the snapshot has ${JSON.stringify(name.slice(0, 40))}, which was not there`);
  }
}
