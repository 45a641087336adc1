/** Starts a server's shard threads (shards/pool.ts), with the supervisor that restarts them. */
import { ShardPool } from '../shards/pool.js';
import type { Engine } from '../shards/wasm/engine.js';
import type { Memories } from './memories.js';
import { initShard } from './shard-settings.js';
import { Supervisor, type SupervisorOptions } from './supervisor.js';
import type { ServerParts } from './wiring/index.js';

export interface ShardThreadsOptions extends Pick<SupervisorOptions, 'isReplica' | 'giveUp'> {
  readonly server: ServerParts;
  readonly module: WebAssembly.Module;
  readonly memories: Memories;
  readonly defersThreads: boolean;
}

export interface ShardThreads {
  readonly pool: ShardPool;
  readonly supervisor: Supervisor;
}

export function startShardThreads(options: ShardThreadsOptions): ShardThreads {
  const { server, module, memories, defersThreads, isReplica, giveUp } = options;
  const { config, log, now, elapsed, dispatcher, internal, acceptor, ports, keyNotes, blocking, indexes } = server;
  const supervisor = new Supervisor({
    ...{ log, dispatcher, internal, isReplica, giveUp },
    connections: () => acceptor.connections,
    // The log's genesis may have replaced the initial hash key.
    empty: (shard) => {
      initShard(memories.shards[shard] as Engine, shard, config, memories.acceptor.hashKey, now(), keyNotes.classes);
      blocking.signalAll();
      if (indexes.count !== 0) void indexes.resend();
    },
    start: (shard) => pool.start(shard),
    restartLimit: () => config.current.restartLimit,
    now: elapsed,
  });
  dispatcher.onDirectFailure = (port, failure) => supervisor.onDirectFailure(port, failure);
  const pool = new ShardPool({
    module,
    shards: ports.length,
    memories: memories.all,
    inlineEngines: defersThreads ? memories.shards : undefined,
    onFailure: (shard, error) => supervisor.onFailure(shard, error),
  });
  for (const port of ports) pool.start(port.shard);
  return { pool, supervisor };
}
