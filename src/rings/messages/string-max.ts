/**
 * An entry records its writer's `proto-max-bulk-len`, which decides whether APPEND and its like succeed. It stands in a
 * field that is 0 in older logs: each node then goes by its own option. Entries of transactions
 * and scripts have it in their SETTINGS (transactions/logged/units-entry.ts).
 */
import { BATCH_AHEAD, FRAME_HASH } from '../../engine/layout/batch.js';
import { LOCAL_FRAME } from './local-change.js';
import { ENTRY_HEADER, ENTRY_KIND, LOG_BATCHES, LOG_LOCAL, LOG_WRITES, SECTION_HEADER } from './log-entry.js';
import { readUint32, writeUint32 } from './numbers.js';
import { WRITES_STRING_MAX } from './writes-entry.js';

/** By kind of entry: the offset of the u32, in the first batch, the frame or the payload. */
const OFFSETS: Readonly<Record<number, number>> = {
  [LOG_BATCHES]: ENTRY_HEADER + SECTION_HEADER + BATCH_AHEAD,
  [LOG_LOCAL]: LOCAL_FRAME + FRAME_HASH,
  [LOG_WRITES]: WRITES_STRING_MAX,
};

/** 0 if the entry does not say. */
export function stringMaxOf(data: Uint8Array): number {
  const at = OFFSETS[data[ENTRY_KIND] as number];
  return at === undefined ? 0 : readUint32(data, at);
}

/** Does nothing to an entry of another kind. */
export function setStringMax(data: Uint8Array, bytes: number): void {
  const at = OFFSETS[data[ENTRY_KIND] as number];
  if (at !== undefined) writeUint32(data, at, bytes);
}
