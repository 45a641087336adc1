/**
 * Whether the data from a log fits this server's options. That is known only after recovery, as the log may use a
 * database that it empties later.
 */

import { DATABASES_MAX } from '../../engine/layout/placement.js';
import type { Engine } from '../../shards/wasm/engine.js';

/** Returns why the server must not serve what its shards have recovered, or undefined if it may. */
export function misfitOf(shards: readonly Engine[], databases: number): string | undefined {
  for (let database = DATABASES_MAX - 1; database >= databases; database--) {
    if (shards.some(({ exports }) => exports.keysIn(database) !== 0))
      return `the data has keys in database ${database}: start with --databases ${database + 1} or more`;
  }
  return undefined;
}
