/**
 * Makes what serves clients on the main thread, and connects it: who tells whom of what. The other threads, and starting and
 * stopping, are the server's business (server.ts).
 */
import { randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { Access } from '../acceptor/acl/access.js';
import { AclLog } from '../acceptor/acl/acl-log.js';
import { Users } from '../acceptor/acl/users.js';
import { Blocked } from '../acceptor/clients/blocked.js';
import { Clients } from '../acceptor/clients/clients.js';
import { Pause } from '../acceptor/clients/pause.js';
import { Cluster } from '../acceptor/cluster/cluster.js';
import { Redirects } from '../acceptor/cluster/redirects.js';
import { describeConnection } from '../acceptor/commands/client/list.js';
import type { ServerParts } from '../acceptor/commands/context.js';
import { HANDLERS } from '../acceptor/commands/index.js';
import { spread } from '../acceptor/commands/multi-shard/spread.js';
import { CommandRouter } from '../acceptor/commands/router.js';
import { GATHER_ROOM, Gatherer } from '../acceptor/connection/gather.js';
import { HASH_ROOM, InternalRequests } from '../acceptor/internal/internal-requests.js';
import { shardChanges } from '../acceptor/internal/shard-changes.js';
import { KeyNotes } from '../acceptor/key-events/key-notes.js';
import { KeyspaceNotifications } from '../acceptor/key-events/notifications.js';
import { MemcachedCommands } from '../acceptor/memcached/commands.js';
import { Posts } from '../acceptor/pubsub/posts.js';
import { Publisher } from '../acceptor/pubsub/publisher.js';
import { PubSubRegistry } from '../acceptor/pubsub/registry.js';
import { Gate } from '../acceptor/scheduling/gate.js';
import { LongChanges } from '../acceptor/scheduling/long-changes.js';
import { Slices } from '../acceptor/scheduling/slices.js';
import { ShardPort } from '../acceptor/shards/shard-port.js';
import type { Listeners } from '../acceptor/sockets/listeners.js';
import { ClientMemory } from '../acceptor/stats/client-memory.js';
import { CommandStats } from '../acceptor/stats/command-stats.js';
import { Counters } from '../acceptor/stats/counters.js';
import { LatencyMonitor } from '../acceptor/stats/latency-monitor.js';
import { Sampler } from '../acceptor/stats/sampler.js';
import { slowCommands, watchThresholds } from '../acceptor/stats/slow-commands.js';
import { SlowLog } from '../acceptor/stats/slow-log.js';
import { BigKeys } from '../acceptor/stats/top-keys/big-keys.js';
import { Tls } from '../acceptor/tls/tls.js';
import { Tracking } from '../acceptor/tracking/tracking.js';
import { Acceptor } from '../acceptor/turn/acceptor.js';
import { Dispatcher } from '../acceptor/turn/dispatcher.js';
import { PROTOCOL_RESP3 } from '../engine/layout/batch.js';
import { CONN_AUTHENTICATED } from '../engine/layout/connection.js';
import { KEY_NOTES, readNotes } from '../message/notes.js';
import { readSlowNote, SLOW_NOTES } from '../message/slow.js';
import { Snapshots } from '../snapshot/snapshots.js';
import type { Engine } from '../wasm/engine.js';
import { watchOptions } from './live-options.js';
import type { Memories } from './memories.js';
import { watchSettings } from './shard-settings.js';

export interface PartsOptions
  extends Pick<
    ServerParts,
    | 'config'
    | 'log'
    | 'now'
    | 'shown'
    | 'elapsed'
    | 'replication'
    | 'isStopping'
    | 'recoveries'
    | 'shutDown'
    | 'abortShutDown'
    | 'logKeeping'
    | 'purge'
  > {
  readonly module: WebAssembly.Module;
  readonly memories: Memories;
  /** Whether changes go through a log at this moment. */
  readonly keepsLog: () => boolean;
  /** Made of the parts; asked for when there is somebody to ask. */
  readonly listeners: () => Listeners;
}

export interface MadeParts {
  readonly parts: ServerParts;
  readonly snapshots: Snapshots;
  readonly memcached: MemcachedCommands;
  /** Tells them what they must know of the options. */
  readonly tellShards: () => Promise<void>;
}

export function makeParts(options: PartsOptions): MadeParts {
  const { config, log, now, shown, elapsed, module, memories, listeners, replication } = options;
  const { isStopping, recoveries, shutDown, abortShutDown, logKeeping, purge, keepsLog } = options;
  const { acceptor: engine } = memories;
  const ports = memories.shards.map((shard, i) => new ShardPort(i, shard));
  const users = new Users(config);
  const clients = new Clients(config, users, log, elapsed);
  const slowLog = new SlowLog(() => config.current.slowlogMaxLen);
  const latency = new LatencyMonitor(() => config.current.latencyMonitorThreshold);
  const noteSlow = slowCommands({
    config,
    slowLog,
    latency,
    client: (id) => clients.find(acceptor.connections[id]),
    shown,
  });
  for (const port of ports) port.onSlow = noteSlow;
  watchThresholds(config, ports);
  const stats = new CommandStats(ports, engine, (command) => internal.calls(command));
  const dispatcher: Dispatcher = new Dispatcher({
    engine,
    ports,
    gatherer: new Gatherer(engine, takeRoom(engine, GATHER_ROOM)),
    dispatch: config.current.dispatch,
    cores: availableParallelism(),
    now,
    connection: (id) => acceptor.connections[id],
    onInternal: (reply) => {
      const { exchange, part } = reply;
      if (exchange === SLOW_NOTES) noteSlow(readSlowNote(part.from.subarray(part.start, part.end)));
      else if (exchange === KEY_NOTES) keyNotes.take(readNotes(part.from.subarray(part.start, part.end)));
      else internal.onReply(reply);
    },
  });
  const internal = new InternalRequests(engine, dispatcher, takeRoom(engine, HASH_ROOM));
  const acceptor: Acceptor = new Acceptor({
    engine,
    dispatcher,
    commands: {
      run: (connection, request) => (connection.isMemcached ? memcached : router).run(connection, request),
      runQuickly: (connection, frame) => router.runQuickly(connection, frame),
      gathered: (connection) => router.gathered(connection),
      runGathered: (connection, isLast) => router.runGathered(connection, isLast),
    },
    outputPause: () => config.current.clientOutputPause,
    onBroken: (connection, error) => {
      stats.noteError(error);
      log.verbose('a client has sent what is no request', {
        address: clients.find(connection)?.address ?? 'UDP',
        error,
      });
    },
  });
  const access = new Access({
    acceptor,
    users,
    log: new AclLog(() => config.current.acllogMaxLen, now),
    describe: (connection) => describeConnection(parts, connection),
  });
  config.describe('user', () => users.lines());
  const blocked = new Blocked();
  const posts = new Posts((connection) => clients.reviewPosts(connection));
  const pubsub = new PubSubRegistry(posts);
  const publisher = new Publisher(pubsub);
  const notifications = new KeyspaceNotifications(pubsub);
  const tracking = new Tracking({
    posts,
    clientOf: (connection) => clients.find(connection),
    connection: (id) => acceptor.connections[id],
    clientById: (id) => clients.byId(id),
    isResp3: ({ connection }) => acceptor.records.protocol(connection) === PROTOCOL_RESP3,
    maxKeys: () => config.current.trackingTableMaxKeys,
    onClasses: () => keyNotes.update(),
  });
  config.on('tracking-table-max-keys', () => queueMicrotask(() => tracking.trim()));
  const keyNotes = new KeyNotes([notifications, tracking], () => {
    dispatcher.awaited.listen('key notes', keyNotes.classes !== 0);
    void tellShards();
  });
  for (const port of ports) port.onKeyNotes = keyNotes.take;
  const slices = new Slices();
  clients.isLetIn = (connection) => (acceptor.records.flags(connection) & CONN_AUTHENTICATED) !== 0;
  clients.onClosed = (client) => {
    blocked.end(client, 'closed');
    tracking.disable(client);
    if (client.subscriber !== undefined) void slices.run(pubsub.endAll(client.subscriber));
  };
  const gate = new Gate(engine);
  const addresses = () => listeners().addresses;
  const tlsAddresses = () => listeners().tlsAddresses;
  const cluster = new Cluster({ config, replication, addresses, tlsAddresses });
  const redirects = new Redirects({ config, cluster, clients, records: acceptor.records });
  const pause = new Pause({
    blocked,
    now: elapsed,
    onChange: (mode) => {
      gate.set({ isPaused: mode !== undefined });
      acceptor.holdAll(mode === 'all');
    },
  });
  const counters = new Counters(ports, engine, clients, stats, () => listeners().traffic);
  const tls = new Tls({ config, log, now, shown });
  const longChanges = new LongChanges(shardChanges({ gate, internal, ports }));
  const snapshots = new Snapshots(
    { config, log, ports, internal, counters, gate, longChanges, now, shown, replication },
    module,
  );
  const parts: ServerParts = {
    config,
    log,
    acceptor,
    dispatcher,
    internal,
    ports,
    clients,
    clientMemory: new ClientMemory(clients, acceptor),
    access,
    now,
    shown,
    elapsed,
    since: elapsed(),
    runId: randomBytes(20).toString('hex'),
    stats,
    slowLog,
    latency,
    counters,
    sampler: new Sampler(counters),
    pause,
    blocked,
    pubsub,
    publisher,
    posts,
    keyNotes,
    tracking,
    replication,
    longChanges,
    slices,
    saves: snapshots.saves,
    loads: snapshots.loads,
    bigKeys: new BigKeys({
      internal,
      ports,
      databases: () => config.current.databases,
      isStopping,
    }),
    tls,
    cluster,
    redirects,
    gate,
    addresses,
    tlsAddresses,
    isStopping,
    recoveries,
    shutDown,
    abortShutDown,
    logKeeping,
    purge,
  };
  const router = new CommandRouter(parts, HANDLERS, spread);
  const memcached = new MemcachedCommands(parts, () => listeners().udp.counts);
  const tellShards = watchSettings(config, internal, engine, { notify: () => keyNotes.classes, keepsLog });
  notifications.choose(config.current.notifyKeyspaceEvents);
  keyNotes.update();
  config.on('notify-keyspace-events', (letters) => {
    notifications.choose(letters);
    keyNotes.update();
  });
  watchOptions(parts);
  return { parts, snapshots, memcached, tellShards };
}

function takeRoom(engine: Engine, bytes: number): number {
  return engine.exports.takeRoom(bytes) >>> 0;
}
