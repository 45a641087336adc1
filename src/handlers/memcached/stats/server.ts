/** The replies to memcached's `stats settings` and `stats conns`. */
import type { ClientParts } from '../../../clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Stat } from './baseline.js';

/** Lists the memcached settings that have an equivalent here. */
export function settings({ access, config }: Environment & ClientParts): readonly Stat[] {
  const { current } = config;
  return [
    ['maxbytes', current.maxmemory],
    ['maxconns', current.maxclients],
    ['tcpport', String(current.memcachedPort)],
    ['inter', current.bind.join(',')],
    ['domain_socket', 'NULL'],
    ['evictions', current.maxmemoryPolicy === 'noeviction' ? 'off' : 'on'],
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
export function connections({ clients, elapsed }: Environment & ClientParts): readonly Stat[] {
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
