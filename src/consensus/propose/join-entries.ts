/**
 * Merges proposals from several acceptor turns into one entry. An entry costs the log, each peer and each shard about
 * as much as twenty commands, and during a sync clients trickle in one by one.
 */
import { BATCH_HEADER } from '../../engine/layout/batch.js';
import { PLACES_MAX } from '../../message/commit.js';
import { EntryWriter } from '../../message/entry-writer.js';
import { eachBatch } from '../../message/frames.js';
import { readSections } from '../../message/log-entry.js';
import { setStringMax, stringMaxOf } from '../../message/string-max.js';
import { ownBytes } from '../own-bytes.js';

/** An entry of this size cannot exceed PLACES_MAX batches. */
export const JOINED_MAX: number = PLACES_MAX * BATCH_HEADER;

/**
 * `entries` must be of kind LOG_BATCHES and total at most JOINED_MAX bytes. Each shard's batches keep their order;
 * there is no order between shards.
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
  setStringMax(joined, stringMaxOf(entries.at(-1) as Uint8Array));
  return joined.subarray(0, writer.length);
}
