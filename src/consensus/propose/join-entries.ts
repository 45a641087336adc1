/**
 * Makes one entry of what the acceptor has proposed in several turns: an entry costs the log, each peer and each shard as
 * much as some twenty commands do, and while a sync is under way clients come one by one.
 */
import { BATCH_HEADER } from '../../engine/layout/batch.js';
import { PLACES_MAX } from '../../message/commit.js';
import { EntryWriter } from '../../message/entry-writer.js';
import { eachBatch } from '../../message/frames.js';
import { readSections } from '../../message/log-entry.js';
import { ownBytes } from '../own-bytes.js';

/** So many bytes can't hold more batches than one entry has places for. */
export const JOINED_MAX: number = PLACES_MAX * BATCH_HEADER;

/**
 * `entries` are data of kind LOG_BATCHES, at most JOINED_MAX bytes in all. Batches of one shard stay in their order; what is for
 * different shards never had one.
 */
export function joinEntries(entries: readonly Uint8Array[]): Uint8Array {
  const bytes = entries.reduce((sum, { byteLength }) => sum + byteLength, 0);
  const joined = ownBytes(bytes);
  const writer = new EntryWriter(joined);
  const parts = entries.flatMap((data) => readSections(data).map((section) => ({ data, ...section })));
  parts.sort((a, b) => a.shard - b.shard);
  for (const { data, shard, start, end } of parts) {
    eachBatch(data, start, end, (at, size) => writer.add(shard, data, at, size));
  }
  return joined.subarray(0, writer.length);
}
