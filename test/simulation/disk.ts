/**
 * A disk that performs appends in order, with random latency. A crash keeps the synced data and a random prefix of the
 * unsynced records: in whatever order a real disk writes, recovery truncates the log at the first torn record.
 */
import type { SnapshotMeta } from '../../src/consensus/raft/entry.js';
import type { StorageAppend } from '../../src/consensus/raft/ready.js';
import type { Random } from '../support/random.js';
import { recordsOf, type StoredLog } from './stored-log.js';
import type { Timeline } from './timeline.js';

export class Disk {
  stored: StoredLog;
  /** Maximum sync latency in milliseconds. */
  slowness = 2;
  /** Added to the latency of every sync. */
  leastMs = 0;
  /** While the disk hangs: the completions that it owes. */
  #owed: (() => void)[] | undefined = undefined;
  #pending: { readonly append: StorageAppend; readonly snapshot: Uint8Array | undefined }[] = [];
  /** Incremented on each crash, which cancels the appends in flight. */
  #generation = 0;
  #busyUntil = 0;
  /** The snapshot that is being received. */
  #receiving: { readonly meta: SnapshotMeta; readonly pieces: Uint8Array[] } | undefined = undefined;
  readonly #timeline: Timeline;
  readonly #random: Random;

  constructor(timeline: Timeline, random: Random, stored: StoredLog) {
    this.#timeline = timeline;
    this.#random = random;
    this.stored = stored;
  }

  append(append: StorageAppend, onDurable: () => void): void {
    this.#receive(append);
    const snapshot = append.snapshot === undefined ? undefined : this.#received();
    this.#pending.push({ append, snapshot });
    const generation = this.#generation;
    const start = Math.max(this.#busyUntil, this.#timeline.now);
    const cost = append.mustSync ? this.leastMs + 0.1 + this.#random.below(1000) * 0.001 * this.slowness : 0.05;
    this.#busyUntil = start + cost;
    const complete = (): void => {
      if (generation !== this.#generation) return;
      this.#pending.shift();
      this.stored.write(append, snapshot);
      onDurable();
    };
    this.#timeline.after(this.#busyUntil - this.#timeline.now, () => {
      if (this.#owed === undefined) complete();
      else this.#owed.push(complete);
    });
  }

  /** No append completes until `heal`, not even after a restart. */
  hang(): void {
    this.#owed ??= [];
  }

  heal(): void {
    const owed = this.#owed ?? [];
    this.#owed = undefined;
    this.slowness = 2;
    this.leastMs = 0;
    for (const complete of owed) complete();
  }

  #receive({ chunk }: StorageAppend): void {
    if (chunk === undefined) return;
    const { meta, offset, pieces } = chunk;
    if (offset === 0) this.#receiving = { meta, pieces: [] };
    this.#receiving?.pieces.push(...pieces);
  }

  #received(): Uint8Array {
    return Buffer.concat(this.#receiving?.pieces ?? []);
  }

  crash(): void {
    this.#generation++;
    this.#busyUntil = 0;
    this.#receiving = undefined;
    const records = this.#pending.reduce((sum, { append }) => sum + recordsOf(append), 0);
    let left = this.#random.below(records + 1);
    for (const { append, snapshot } of this.#pending) {
      this.stored.write(append, snapshot, left);
      left = Math.max(0, left - recordsOf(append));
    }
    this.#pending = [];
  }
}
