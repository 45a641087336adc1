/** Iterates over consecutive batches (engine/layout/batch.ts) in a log entry, a buffer or a staging area. */
import { BATCH_CONNECTION, BATCH_EXCHANGE } from '../../engine/layout/batch.js';
import { eachBatch } from '../../message/frames.js';
import type { Engine } from '../../wasm/engine.js';

/** Calls `visit` with each batch's connection and exchange id. */
export function eachSender(
  from: Uint8Array,
  start: number,
  end: number,
  visit: (connection: number, exchange: number) => void,
): void {
  const view = new DataView(from.buffer, from.byteOffset, from.byteLength);
  eachBatch(from, start, end, (at) =>
    visit(view.getUint32(at + BATCH_CONNECTION, true), view.getUint32(at + BATCH_EXCHANGE, true)),
  );
}

/**
 * Removes the batches for which `take` returns true from a shard's staging area, and compacts the rest. `take` must
 * copy any bytes that it needs.
 */
export function takeBatches(
  { exports, bytes, unsigned }: Engine,
  shard: number,
  take: (connection: number, at: number, size: number) => boolean,
): void {
  let kept = exports.areaStart(shard) >>> 0;
  eachBatch(bytes, kept, exports.areaNext(shard) >>> 0, (at, size) => {
    if (take(unsigned[(at + BATCH_CONNECTION) >> 2] as number, at, size)) return;
    if (kept !== at) bytes.copyWithin(kept, at, at + size);
    kept += size;
  });
  exports.cutArea(shard, kept);
}
