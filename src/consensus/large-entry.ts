/** Keeps an entry of hundreds of megabytes from being mistaken for a fault, or from causing one. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ownBytes } from './own-bytes.js';
import type { Entry } from './raft/entry.js';

export const LARGE_ENTRY_BYTES: number = 8 * 1024 ** 2;
const COPY_STEP_BYTES = 1024 ** 2;
/** Even a busy node stores and applies an entry at this rate. */
const BYTES_PER_MS = 10_000;

/** Disks report no progress, so a large entry gets time by its size. */
export class LargeEntryGrace {
  #latest = { index: 0, bytes: 0, until: 0 };

  /** These entries go to the disk. */
  note(entries: readonly Entry[], now: number): void {
    for (const { index, data } of entries) {
      const bytes = data.byteLength;
      if (bytes < LARGE_ENTRY_BYTES || now + bytes / BYTES_PER_MS < this.#latest.until) continue;
      this.#latest = { index, bytes, until: now + bytes / BYTES_PER_MS };
    }
  }

  /** The size of an entry that is not yet applied and still has time, or 0. */
  review(applied: number, now: number): number {
    if (applied >= this.#latest.index) this.#latest.until = 0;
    return now < this.#latest.until ? this.#latest.bytes : 0;
  }
}

/** A copy at once would stall this thread into an election. */
export async function copyInTurns(data: Uint8Array): Promise<Uint8Array> {
  const copy = ownBytes(data.byteLength);
  for (let at = 0; at < data.byteLength; at += COPY_STEP_BYTES) {
    copy.set(data.subarray(at, at + COPY_STEP_BYTES), at);
    await nextTurn();
  }
  return copy;
}
