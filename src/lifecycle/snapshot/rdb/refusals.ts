/** Counts the sound values that cannot be loaded, and names the first keys of each kind. */
import { REFUSED_DOCUMENT, REFUSED_VALKEY_BLOOM } from '../../../engine/layout/codec.js';
import { JSON_DEPTH_MAX, JSON_SIZE_MAX } from '../../../engine/layout/json.js';

const NAMES: Readonly<Record<number, (keys: string) => string>> = {
  [REFUSED_DOCUMENT]: (keys) =>
    `JSON document (over ${JSON_SIZE_MAX / 1024 ** 2} MiB or ${JSON_DEPTH_MAX} levels: ${keys})`,
  [REFUSED_VALKEY_BLOOM]: (keys) => `Valkey Bloom filter (${keys})`,
};
const KEYS_SHOWN = 10;
const BYTES_SHOWN = 100;

export class Refusals {
  readonly #byReason = new Map<number, { count: number; keys: string[] }>();

  add(reason: number, key: Uint8Array): void {
    const entry = this.#byReason.getOrInsertComputed(reason, () => ({ count: 0, keys: [] }));
    entry.count++;
    if (entry.count > KEYS_SHOWN) entry.keys[KEYS_SHOWN] = '...';
    else entry.keys.push(JSON.stringify(Buffer.from(key.subarray(0, BYTES_SHOWN)).toString()));
  }

  /** For `describeCounts`. */
  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(
      Array.from(this.#byReason, ([reason, { count, keys }]) => [NAMES[reason]?.(keys.join(', ')), count]),
    );
  }
}
