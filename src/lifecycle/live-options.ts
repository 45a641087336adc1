/** Validates and applies options that change at run time. */

import type { ClientParts } from '../acceptor/clients/parts.js';
import { LOGS_SHORT_REQUESTS, NO_FAST_PATHS, TIMES_COMMANDS } from '../acceptor/connection/special-states.js';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import { atOnce } from '../acceptor/scheduling/slices.js';
import type { StatsParts } from '../acceptor/stats/parts.js';
import { formatMemory, SHARD_MAX_BYTES } from '../config/index.js';
import { isLow } from '../coordinator/request/sizes.js';
import { reachesSlowThreshold } from '../coordinator/request/timing.js';
import { clientCapacity } from './memories.js';

/** A command of a transaction that takes longer than this needs several steps, and is timed anyway. */
const STEP_MICROS = 500;
const STATE_OPTIONS = [
  'slowlog-log-slower-than',
  'latency-monitor-threshold',
  'commandlog-request-larger-than',
  'debug-fast-paths',
] as const;

/** Registers CONFIG SET hooks. Options that are read on every use need none. */
export function watchOptions(parts: Environment & RequestParts & ClientParts & StatsParts): void {
  const { config, acceptor, access, slowLog, stats } = parts;
  const setStates = (): void => {
    acceptor.states.set(TIMES_COMMANDS, reachesSlowThreshold(config.current, STEP_MICROS));
    acceptor.states.set(LOGS_SHORT_REQUESTS, isLow(config.current.commandlogRequestLargerThan));
    acceptor.states.set(NO_FAST_PATHS, !config.current.debugFastPaths);
  };
  for (const name of STATE_OPTIONS) config.on(name, setStates);
  setStates();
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
    atOnce(access.changed(new Set([access.users.default])));
  });
  config.on('acllog-max-len', () => queueMicrotask(() => access.log.trim()));
  config.on('slowlog-max-len', () => queueMicrotask(() => slowLog.trim()));
  config.on('latency-tracking', (on) => stats.track(on));
  stats.track(config.current.latencyTracking);
}
