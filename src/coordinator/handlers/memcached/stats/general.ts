/** The reply to memcached's `stats` without arguments. */

import { MEMCACHED_VERSION } from '../../../../config/commands/texts/memcached.js';
import { VERSION } from '../../../../version.js';
import { reportedCounts } from '../../../partition/everywhere/databases.js';
import type { MemcachedParts } from '../parts.js';
import type { Stat } from './baseline.js';

const MICROS_PER_SECOND = 1e6;

/** Counters that monitoring tools expect, for events that cannot happen here. */
const ALWAYS_ZERO: readonly Stat[] = [
  'conn_yields',
  'listen_disabled_num',
  'time_in_listen_disabled_us',
  'lrutail_reflocked',
  'reclaimed',
  'get_flushed',
].map((name) => [name, 0]);

/** Command counters cover only memcached requests. Memory and item counts cover all protocols. */
export function general({ server, baseline, flusher, udp }: MemcachedParts): readonly Stat[] {
  const { config, clients, counters, now, toWallClock, elapsed, since, ports } = server;
  const counts = baseline.counts();
  const datagrams = udp();
  const { bytesIn, bytesOut } = counters.flow();
  const cpu = process.cpuUsage();
  const elsewhere = reportedCounts(server.groups).reduce(
    (sum, { database, keys }) => sum + (database === 0 ? keys : 0),
    0,
  );
  const items = ports.reduce((sum, { engine }) => sum + engine.exports.keysIn(0), elsewhere);
  return [
    ['pid', process.pid],
    ['uptime', Math.floor((elapsed() - since) / 1000)],
    ['time', Math.floor(toWallClock(now()) / 1000)],
    ['version', MEMCACHED_VERSION],
    ['ringshard_version', VERSION],
    ['pointer_size', 32],
    ['rusage_user', (cpu.user / MICROS_PER_SECOND).toFixed(6)],
    ['rusage_system', (cpu.system / MICROS_PER_SECOND).toFixed(6)],
    ['max_connections', config.current.maxclients],
    ['curr_connections', clients.size],
    ['total_connections', clients.accepted],
    ['rejected_connections', clients.rejected],
    ['cmd_get', counts.getHits + counts.getMisses],
    ['cmd_set', counts.sets],
    ['cmd_flush', flusher.calls],
    ['cmd_touch', counts.touchHits + counts.touchMisses],
    ['cmd_meta', counts.meta],
    ['get_hits', counts.getHits],
    ['get_misses', counts.getMisses],
    ['get_expired', counts.expired],
    ['delete_misses', counts.deleteMisses],
    ['delete_hits', counts.deleteHits],
    ['incr_misses', counts.incrMisses],
    ['incr_hits', counts.incrHits],
    ['decr_misses', counts.decrMisses],
    ['decr_hits', counts.decrHits],
    ['cas_misses', counts.casMisses],
    ['cas_hits', counts.casHits],
    ['cas_badval', counts.casBadval],
    ['touch_hits', counts.touchHits],
    ['touch_misses', counts.touchMisses],
    ['store_too_large', counts.tooLarge],
    ['store_no_memory', counts.noMemory],
    ['idle_kicks', clients.idleClosed],
    ['udp_datagrams', datagrams.received],
    ['udp_malformed', datagrams.malformed],
    ['udp_refused', datagrams.refused],
    ['udp_shortened', datagrams.shortened],
    ['udp_dropped', datagrams.dropped],
    ['bytes_read', bytesIn],
    ['bytes_written', bytesOut],
    ['limit_maxbytes', config.current.maxmemory],
    ['accepting_conns', 1],
    ['threads', config.current.shards],
    ['bytes', counters.nodeBytes],
    ['curr_items', items],
    ['total_items', counts.sets],
    ['evictions', counts.evicted],
    ...ALWAYS_ZERO,
  ];
}
