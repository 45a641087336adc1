/** Dispatches memcached's `stats <kind>`. */

import type { ClientParts } from '../../../../acceptor/clients/parts.js';
import type { Environment } from '../../../../acceptor/environment.js';
import { limitOf, policyOf } from '../../../../config/index.js';
import type { MemcachedParts } from '../parts.js';
import type { Stat } from './baseline.js';
import { general } from './general.js';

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

/** `stats settings`: the memcached settings that have an equivalent here. */
function settings({ access, config }: Environment & ClientParts): readonly Stat[] {
  const { current } = config;
  return [
    ['maxbytes', limitOf(current, 0) || current.maxmemory],
    ['maxconns', current.maxclients],
    ['tcpport', String(current.memcachedPort)],
    ['inter', current.bind.join(',')],
    ['domain_socket', 'NULL'],
    ['evictions', policyOf(current, 0) === 'noeviction' ? 'off' : 'on'],
    ['shutdown_command', 'no'],
    ['num_threads', current.shards],
    ['detail_enabled', 'no'],
    ['cas_enabled', 'yes'],
    ['tcp_backlog', current.tcpBacklog],
    ['binding_protocol', 'auto-negotiate'],
    ['auth_enabled_sasl', access.users.default.isOpen ? 'no' : 'yes'],
    ['auth_enabled_ascii', access.users.default.isOpen ? 'no' : 'yes'],
    ['item_size_max', current.memcachedItemSizeMax],
    ['maxconns_fast', 'yes'],
    ['slab_reassign', 'no'],
    ['slab_automove', 0],
    ['lru_crawler', 'no'],
    ['flush_enabled', current.memcachedFlushAll ? 'yes' : 'no'],
    ['dump_enabled', 'yes'],
    ['hash_algorithm', 'siphash'],
    ['idle_timeout', current.timeout],
    ['track_sizes', 'no'],
  ];
}

/** Lists only memcached clients. */
function connections({ clients, elapsed }: Environment & ClientParts): readonly Stat[] {
  const time = elapsed();
  return [...clients]
    .filter(({ connection }) => connection.isMemcached)
    .flatMap(({ id, address, localAddress, connection }): Stat[] => [
      [`${id}:addr`, `tcp:${address}`],
      [`${id}:listen_addr`, `tcp:${localAddress}`],
      [`${id}:state`, connection.isBusy ? 'conn_mwrite' : 'conn_parse_cmd'],
      [`${id}:secs_since_last_cmd`, Math.floor((time - connection.lastActive) / 1000)],
    ]);
}
