/**
 * Takes snapshots during fuzzing. Each must equal the model at its cut, despite later writes. Chunks are read a few at
 * a time, so that writes hit both keys that the walk has passed and keys that it has not.
 */
import { SNAPSHOT_COMPLETE } from '../../src/engine/layout/snapshot.js';
import type { Random } from '../support/random.js';
import { nameIn, SnapshotReader } from '../support/snapshot-reader.js';
import type { Stack } from '../support/stack.js';
import type { Entry, Model } from './model/index.js';

/** Per-shard limits on snapshot memory, from one that stalls the walk to one that fits everything. */
const LIMITS = [512 * 1024, 4 * 1024 ** 2, 64 * 1024 ** 2];

type Expected = ReadonlyMap<string, Entry>;

function contentsOf(model: Model): Expected {
  const entries = model.databases.flatMap((database, number) =>
    [...database]
      .filter(([, entry]) => !model.isExpired(entry))
      .map(([key, entry]) => [nameIn(number, Buffer.from(key, 'latin1')), entry] as const),
  );
  return new Map(entries);
}

export class SnapshotChecker {
  readonly #stack: Stack;
  readonly #random: Random;
  readonly #isLate: boolean;
  #reader: SnapshotReader | undefined;
  #expected: Expected = new Map();
  /** Snapshots that were compared, and those aborted for lack of memory. */
  compared = 0;
  aborted = 0;

  /** `isLate` records the expected contents too late, to check that a mismatch is detected. */
  constructor(stack: Stack, random: Random, isLate = false) {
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
      if (!this.#random.chance(0.2)) return false;
      this.#expected = contentsOf(model);
      this.#reader = new SnapshotReader(this.#stack, this.#random.pick(LIMITS));
      return true;
    }
    if (this.#isLate) this.#expected = contentsOf(model);
    for (let left = this.#random.below(6); left > 0; left--) {
      this.#reader.read(this.#random.below(this.#stack.shards.length));
    }
    if (this.#random.chance(0.1)) await this.#finish(this.#reader);
    return false;
  }

  async #finish(reader: SnapshotReader): Promise<void> {
    await reader.readAll();
    if (reader.ended.every((how) => how === SNAPSHOT_COMPLETE)) {
      this.compared++;
      compare(reader, this.#expected);
    } else {
      this.aborted++;
    }
    await reader.end();
    this.#reader = undefined;
  }
}

function compare({ keys }: SnapshotReader, expected: Expected): void {
  for (const [name, { value, expiry }] of expected) {
    const found = keys.get(name);
    const shown = JSON.stringify(name.slice(0, 40));
    if (found === undefined) throw new Error(`the snapshot lacks ${shown}`);
    if (!found.value.equals(value)) throw new Error(`the snapshot has another value of ${shown}`);
    if (found.expiry !== Number(expiry ?? 0n)) throw new Error(`the snapshot has another expiry time for ${shown}`);
  }
  for (const name of keys.keys()) {
    if (!expected.has(name))
      throw new Error(`the snapshot has ${JSON.stringify(name.slice(0, 40))}, which was not there`);
  }
}
