/** Dispatches memcached's `stats <kind>`. */

import type { MemcachedParts } from '../parts.js';
import type { Stat } from './baseline.js';
import { general } from './general.js';
import { connections, settings } from './server.js';

/** Returns undefined for an unknown kind. */
export function statsOf(parts: MemcachedParts, kind: string): readonly Stat[] | undefined {
  switch (kind) {
    case '':
      return general(parts);
    case 'settings':
      return settings(parts.server);
    case 'conns':
      return connections(parts.server);
    case 'slabs':
      return slabs(parts);
    case 'sizes':
      return [['sizes_status', 'disabled']];
    // There are no per-size item queues and no per-prefix statistics.
    case 'items':
    case 'detail':
      return [];
    default:
      return undefined;
  }
}

/** Reports only totals, because there are no slab classes that would mean anything to a client. */
function slabs({ server }: MemcachedParts): readonly Stat[] {
  const pages = server.ports.reduce((sum, { engine }) => sum + engine.exports.usedPages(), 0);
  return [
    ['active_slabs', 0],
    ['total_malloced', pages * 4096],
  ];
}
