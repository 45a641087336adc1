/** Collects snapshot chunks from all shards as they arrive. Runs on the snapshot thread. */

import { SNAPSHOT_COMPLETE, SNAPSHOT_TOO_LARGE } from '../../../engine/layout/snapshot.js';
import { SnapshotReceiver } from '../../../rings/snapshot-queue.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { SnapshotError } from '../file.js';

interface Part {
  readonly shard: number;
  readonly engine: Engine;
  readonly receiver: SnapshotReceiver;
}

/** Consumes the records between two offsets of `source`. Long values are stored elsewhere in `source`. */
export type TakeRecords = (source: Engine, from: number, end: number) => void;

export class ShardChunks {
  #open: readonly Part[];

  /** `engines` are this thread's, over the shards' memories. */
  constructor(engines: readonly Engine[], snapshot: number) {
    this.#open = engines.map((engine, shard) => ({
      shard,
      engine,
      receiver: new SnapshotReceiver(engine, snapshot),
    }));
  }

  /** Whether every shard's last chunk has been consumed. */
  get isComplete(): boolean {
    return this.#open.length === 0;
  }

  /** Consumes at most one chunk per shard. Returns false if none was ready. May throw a SnapshotError. */
  take(records: TakeRecords): boolean {
    let any = false;
    try {
      for (const { engine, receiver } of this.#open) {
        const chunk = receiver.next();
        if (chunk === undefined) continue;
        any = true;
        records(engine, chunk.from, chunk.end);
      }
    } finally {
      // Reading the nodes of a shard that was emptied meanwhile may trap. This reports the cause instead.
      this.check();
    }
    this.#open = this.#open.filter(({ receiver }) => receiver.ended !== SNAPSHOT_COMPLETE);
    return any;
  }

  /** Throws a SnapshotError if a shard's part has failed. Its memory grows until the snapshot is ended. */
  check(): void {
    for (const { shard, receiver } of this.#open) {
      const { failure } = receiver;
      if (failure === 0) continue;
      throw failure === SNAPSHOT_TOO_LARGE
        ? new SnapshotError('memory', 'keys were changed faster than what they were could be written (snapshot-memory)')
        : new SnapshotError('lost', `shard ${shard} was emptied after a failure`);
    }
  }
}
