/** Starts a server's shard threads (shards/pool.ts), with the supervisor that restarts them. */
import { hasLog } from '../config/index.js';
import { ShardPool } from '../shards/pool.js';
import type { Engine } from '../shards/wasm/engine.js';
import type { Memories } from './memories.js';
import { initShard } from './shard-settings.js';
import { Supervisor, type SupervisorOptions } from './supervisor.js';
import type { ServerParts } from './wiring/index.js';

export interface Deferral {
  /** The shards get threads once they have taken this many milliseconds of the main thread within a second. */
  readonly busyMs: number;
  /** Whether a server that starts with a log defers them too. */
  readonly withLog: boolean;
}

export interface ShardThreadsOptions extends Pick<SupervisorOptions, 'isReplica' | 'giveUp' | 'onLoss'> {
  readonly server: ServerParts;
  readonly module: WebAssembly.Module;
  readonly memories: Memories;
  readonly deferral: Deferral | undefined;
}

export interface ShardThreads {
  readonly pool: ShardPool;
  readonly supervisor: Supervisor;
}

export function startShardThreads(options: ShardThreadsOptions): ShardThreads {
  const { server, module, memories, deferral, isReplica, giveUp, onLoss } = options;
  const { config, log, now, elapsed, dispatcher, internal, acceptor, ports, blocking, indexes } = server;
  const supervisor = new Supervisor({
    ...{ log, dispatcher, internal, isReplica, giveUp, onLoss },
    connections: () => acceptor.connections,
    // The log's genesis may have replaced the initial hash key.
    empty: (shard) => {
      initShard(memories.shards[shard] as Engine, shard, config, memories.acceptor.hashKey, now());
      blocking.signalAll();
      if (indexes.count !== 0) void indexes.resend();
    },
    start: (shard) => pool.start(shard),
    restartLimit: () => config.current.restartLimit,
    now: elapsed,
  });
  dispatcher.onDirectFailure = (port, failure) => supervisor.onDirectFailure(port, failure);
  const { current } = config;
  const needsThreads =
    current.dispatch === 'ring' || current.debugShardThreads || (hasLog(current) && deferral?.withLog !== true);
  const onNoThreads = ({ message }: Error): void =>
    log.warning(`The shards stay on the main thread, because their own can't be started: ${message}`, {
      action: 'raise the limits on threads and open files, and restart the server',
    });
  const pool = new ShardPool({
    module,
    shards: ports.length,
    memories: memories.all,
    disk: memories.disk?.memory,
    inline: needsThreads ? undefined : deferral && { engines: memories.shards, busyMs: deferral.busyMs, onNoThreads },
    onFailure: (shard, error) => supervisor.onFailure(shard, error),
  });
  for (const port of ports) pool.start(port.shard);
  return { pool, supervisor };
}
