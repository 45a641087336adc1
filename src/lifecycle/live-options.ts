/** Validates and applies options that change at run time. */

import type { ClientParts } from '../acceptor/clients/parts.js';
import type { Environment } from '../acceptor/environment.js';
import { atOnce } from '../acceptor/scheduling/slices.js';
import type { StatsParts } from '../acceptor/stats/parts.js';
import { formatMemory, SHARD_MAX_BYTES } from '../config/index.js';
import { clientCapacity } from './memories.js';

/** Registers CONFIG SET hooks. Options that are read on every use need none. */
export function watchOptions({ config, access, slowLog, stats }: Environment & ClientParts & StatsParts): void {
  const most = clientCapacity(config.current);
  config.on('maxclients', (count) => {
    if (count > most) throw new Error(`the server can't handle so many clients: at most ${most}, or a restart`);
  });
  config.on('maxmemory', (bytes) => {
    const { shards } = config.current;
    const limit = shards * SHARD_MAX_BYTES;
    if (bytes > limit)
      throw new Error(`at most ${formatMemory(limit)} with ${shards === 1 ? '1 shard' : `${shards} shards`}`);
  });
  config.on('requirepass', (password) => {
    access.users.setDefaultPassword(password);
    atOnce(access.changed(access.users.default));
  });
  config.on('acllog-max-len', () => queueMicrotask(() => access.log.trim()));
  config.on('slowlog-max-len', () => queueMicrotask(() => slowLog.trim()));
  config.on('latency-tracking', (on) => stats.track(on));
  stats.track(config.current.latencyTracking);
}
