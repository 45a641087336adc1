/** Counts this node's keys by database. */
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { DatabaseCount } from '../protocol/report.js';

/** Leaves out the empty ones. */
export function countDatabases({
  config,
  ports,
}: Pick<Environment & RequestParts, 'config' | 'ports'>): DatabaseCount[] {
  const counts: DatabaseCount[] = [];
  for (let database = 0; database < config.current.databases; database++) {
    const count = { database, keys: 0, expires: 0, hashes: 0 };
    for (const { engine } of ports) {
      const { exports } = engine;
      count.keys += exports.keysIn(database) >>> 0;
      if (count.keys === 0) continue;
      count.expires += exports.volatileKeysIn(database) >>> 0;
      count.hashes += exports.expiringHashesIn(database) >>> 0;
    }
    if (count.keys !== 0) counts.push(count);
  }
  return counts;
}
