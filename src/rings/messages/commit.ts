/**
 * The format of a commit ring (consensus thread to shard): for each log entry a mark, followed by the batches that the
 * shard must run (engine/layout/batch.ts, engine/command/logged.ts).
 */
import {
  BATCH_AHEAD,
  BATCH_CONNECTION,
  BATCH_DATABASE,
  BATCH_FLAGS,
  BATCH_HEADER,
  BATCH_LOGGED,
  BATCH_SILENT,
  BATCH_SIZE,
  BATCH_TIME,
  BATCH_TRACK,
  BATCH_VERSION,
  MARK_STRING_MAX,
} from '../../engine/layout/batch.js';
import { readUint32, writeUint32 } from './numbers.js';

export const MARK_SIZE = BATCH_HEADER;
/** A version's low bits are the batch's place and the frame's index. */
const VERSION_SHIFT = 2 ** 28;
const WORD = 2 ** 32;
/** A batch's place within its entry has 12 bits. */
export const PLACES_MAX = 4096;

/** No connection has this number. */
const NO_CONNECTION = 0;

/** Identifies the log entry that the following batches belong to. */
export interface Mark {
  readonly index: number;
  /** The entry's time, and how far it is ahead of the leader's wall clock. */
  readonly timeMs: number;
  readonly aheadMs: number;
  /** The number of databases of the entry's writer. */
  readonly databases: number;
  /** The writer's limit on strings (string-max.ts). */
  readonly stringMax?: number;
  /** The low bits of the version, for a local change that its writer ran as a frame: see positionOf(). */
  readonly position?: number;
}

/** A frame's position in its entry, from its batch's place and its own index. */
export function positionOf(place: number, frameIndex: number): number {
  return place * (VERSION_SHIFT / PLACES_MAX) + frameIndex;
}

/** Writes a mark at byte offset `at`. */
export function writeMark(view: DataView, at: number, mark: Mark): void {
  const { index, timeMs, aheadMs, databases, stringMax = 0, position = 0 } = mark;
  for (let word = 0; word < MARK_SIZE; word += 4) view.setUint32(at + word, 0, true);
  view.setUint32(at + BATCH_SIZE, MARK_SIZE, true);
  view.setUint8(at + BATCH_FLAGS, BATCH_LOGGED | BATCH_SILENT);
  view.setUint8(at + BATCH_DATABASE, databases);
  view.setUint32(at + MARK_STRING_MAX, stringMax, true);
  view.setFloat32(at + BATCH_AHEAD, aheadMs, true);
  // As two words each, because BigInts would be allocated. `setUint32` takes the low 32 bits.
  view.setUint32(at + BATCH_TIME, Math.floor(timeMs), true);
  view.setUint32(at + BATCH_TIME + 4, Math.floor(timeMs / WORD), true);
  view.setUint32(at + BATCH_VERSION, (index % (WORD / VERSION_SHIFT)) * VERSION_SHIFT + position, true);
  view.setUint32(at + BATCH_VERSION + 4, Math.floor(index / (WORD / VERSION_SHIFT)), true);
}

/**
 * Detaches the batches from `start` to `end` from their connections, so that they produce no replies. The connection
 * number is cleared too: a local connection with the same number would miss notifications of what it takes for its own
 * changes.
 */
export function silence(bytes: Uint8Array, start: number, end: number): void {
  for (let at = start; at < end; at += readUint32(bytes, at + BATCH_SIZE)) {
    const flags = bytes[at + BATCH_FLAGS] as number;
    bytes[at + BATCH_FLAGS] = (flags | BATCH_SILENT) & ~BATCH_TRACK;
    writeUint32(bytes, at + BATCH_CONNECTION, NO_CONNECTION);
  }
}
