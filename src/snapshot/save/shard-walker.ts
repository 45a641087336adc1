/**
 * The shard's part in a snapshot of all shards (engine/snapshot): walks over its items in slices, hands over what has been
 * written, also by others who ran the engine here, and frees what has been read.
 */
import { SNAPSHOT_LOST } from '../../engine/layout/snapshot.js';
import { SnapshotSender } from '../../ring/snapshot-queue.js';
import type { Engine } from '../../wasm/engine.js';

export class ShardWalker {
  readonly #engine: Engine;
  readonly #sender: SnapshotSender;

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#sender = new SnapshotSender(engine.words);
  }

  /** Whether there is a snapshot that the shard must see to. */
  get isBusy(): boolean {
    return this.#sender.isOpen || this.#engine.exports.hasSnapshot() !== 0;
  }

  /** Works on it for a slice of time, of which `goesOn` tells the end; false when there is nothing to do now. */
  work(goesOn: () => boolean): boolean {
    const { exports } = this.#engine;
    const number = exports.snapshotNumber();
    if (number !== this.#sender.number) this.#change(number);
    exports.releasePieces(this.#sender.read);
    let worked = false;
    do {
      if (exports.walk() === 0) break;
      worked = true;
    } while (goesOn());
    this.#send();
    return worked;
  }

  /** Another snapshot has begun, or the last one is over; or the shard was emptied, and has forgotten it. */
  #change(number: number): void {
    if (this.#sender.isOpen) this.#sender.end(SNAPSHOT_LOST);
    // What was run since may have changed so much that it has ended already: its reader must learn that, too.
    if (number !== 0 && number !== this.#sender.last) this.#sender.begin(number);
  }

  #send(): void {
    if (!this.#sender.isOpen) return;
    const { exports } = this.#engine;
    // Its end is looked at first: pieces that come later are not missed.
    const end = exports.snapshotEnd();
    this.#sender.send(exports.filledPieces() >>> 0, exports.firstPiece() >>> 0);
    if (end !== 0) this.#sender.end(end);
  }
}
