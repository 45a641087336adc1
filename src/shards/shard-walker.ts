/**
 * The shard thread's part of a snapshot (engine/snapshot). Walks the items in slices, publishes filled chunks
 * (including those filled while the shard was locked), and frees chunks that have been read.
 */
import { SNAPSHOT_LOST } from '../engine/layout/snapshot.js';
import { SnapshotSender } from '../rings/snapshot-queue.js';
import type { Engine } from './wasm/engine.js';

export class ShardWalker {
  readonly #engine: Engine;
  readonly #sender: SnapshotSender;

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#sender = new SnapshotSender(engine.low.words);
  }

  /** Whether a snapshot is in progress or needs cleaning up. */
  get isBusy(): boolean {
    return this.#sender.isOpen || this.#engine.exports.hasSnapshot() !== 0;
  }

  /** Works while `hasTime` returns true. Returns false if there was nothing to do. */
  work(hasTime: () => boolean): boolean {
    const { exports } = this.#engine;
    const number = exports.snapshotNumber();
    if (number !== this.#sender.number) this.#change(number);
    let worked = false;
    do {
      if (exports.releasePieces(this.#sender.read) === 0 && exports.walk() === 0) break;
      worked = true;
    } while (hasTime());
    this.#send();
    return worked;
  }

  /** Handles a new snapshot number: a snapshot has started or ended, or the shard was emptied. */
  #change(number: number): void {
    if (this.#sender.isOpen) this.#sender.end(SNAPSHOT_LOST);
    // Begin even if heavy writes have already aborted the snapshot, because the reader must learn of that.
    if (number !== 0 && number !== this.#sender.last) this.#sender.begin(number);
  }

  #send(): void {
    if (!this.#sender.isOpen) return;
    const { exports } = this.#engine;
    // Read the status before the count, so that no final chunk is missed.
    const end = exports.snapshotEnd();
    this.#sender.send(exports.filledPieces() >>> 0, exports.firstPiece() >>> 0);
    if (end !== 0) this.#sender.end(end);
  }
}
