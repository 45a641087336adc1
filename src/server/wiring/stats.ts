/** Builds the collectors of statistics. */

import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../acceptor/lifecycle.js';
import type { ClientParts } from '../../clients/parts.js';
import { ClientMemory } from '../../stats/client-memory.js';
import { CommandStats } from '../../stats/command-stats.js';
import type { Traffic } from '../../stats/counters.js';
import { Counters } from '../../stats/counters.js';
import { LatencyMonitor } from '../../stats/latency-monitor.js';
import { Measures } from '../../stats/measures.js';
import type { StatsParts } from '../../stats/parts.js';
import { Sampler } from '../../stats/sampler.js';
import { watchThresholds } from '../../stats/slow-commands.js';
import { SlowLog } from '../../stats/slow-log.js';
import { BigKeys } from '../../stats/top-keys/big-keys.js';

export function makeStatsParts(
  parts: Environment & Lifecycle & RequestParts & ClientParts,
  traffic: () => Traffic,
  updateShards: () => void,
): StatsParts {
  const { config, acceptor, ports, internal, clients, isStopping } = parts;
  const stats = new CommandStats(ports, acceptor.engine, (command) => internal.calls(command));
  const counters = new Counters(ports, acceptor.engine, clients, stats, traffic);
  watchThresholds(config, ports);
  return {
    stats,
    counters,
    sampler: new Sampler(counters),
    slowLog: new SlowLog(() => config.current.slowlogMaxLen),
    measures: new Measures(parts, (id) => clients.find(acceptor.connections[id]), updateShards),
    latency: new LatencyMonitor(() => config.current.latencyMonitorThreshold),
    clientMemory: new ClientMemory(clients, acceptor),
    bigKeys: new BigKeys({ internal, ports, databases: () => config.current.databases, isStopping }),
  };
}
