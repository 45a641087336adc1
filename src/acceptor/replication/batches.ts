/** Iterates over consecutive batches (engine/layout/batch.ts) in a log entry, a buffer or a staging area. */

import { BATCH_CONNECTION, BATCH_EXCHANGE } from '../../engine/layout/batch.js';
import { PLACES_MAX } from '../../rings/messages/commit.js';
import { eachBatch } from '../../rings/messages/frames.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { DeferredBatch } from '../connection/exchange.js';

/** Calls `visit` with each batch's connection, exchange id and bytes. */
export function eachSender(
  from: Uint8Array,
  start: number,
  end: number,
  visit: (connection: number, exchange: number, batch: Uint8Array) => void,
): void {
  const view = new DataView(from.buffer, from.byteOffset, from.byteLength);
  eachBatch(from, start, end, (at, size) =>
    visit(
      view.getUint32(at + BATCH_CONNECTION, true),
      view.getUint32(at + BATCH_EXCHANGE, true),
      from.subarray(at, at + size),
    ),
  );
}

/**
 * Removes the batches for which `take` returns true from a shard's staging area, and compacts the rest. `take` must
 * copy any bytes that it needs.
 */
export function takeBatches(
  { exports, low: { bytes, unsigned } }: Engine,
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

/**
 * Distributes batches over log entries, each sorted by shard. An exchange stays in one entry, or a reader could see
 * half of its MSET.
 */
export function entriesOf(batches: readonly DeferredBatch[]): DeferredBatch[][] {
  const byShard = (entry: readonly DeferredBatch[]) => [...entry].sort((a, b) => a.shard - b.shard);
  if (batches.length <= PLACES_MAX) return [byShard(batches)];
  const sent: { readonly batch: DeferredBatch; readonly connection: number; readonly exchange: number }[] = [];
  for (const batch of batches) {
    eachSender(batch.bytes, 0, batch.bytes.byteLength, (connection, exchange) =>
      sent.push({ batch, connection, exchange }),
    );
  }
  sent.sort((a, b) => a.connection - b.connection || (a.exchange - b.exchange) | 0);
  const entries: DeferredBatch[][] = [];
  let exchanges = 0;
  for (const [i, { batch, connection, exchange }] of sent.entries()) {
    const isFirst = connection !== sent[i - 1]?.connection || exchange !== sent[i - 1]?.exchange;
    if (isFirst && exchanges++ % PLACES_MAX === 0) entries.push([]);
    entries.at(-1)?.push(batch);
  }
  return entries.map(byShard);
}
