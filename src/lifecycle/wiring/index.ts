/**
 * Builds the parts of the main thread and connects them, for the server and for tests alike. Opens no socket and starts
 * no thread: ../server.ts does that.
 */

import { LOADING_DATA } from '../../acceptor/connection/special-states.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { shardChanges } from '../../acceptor/internal/shard-changes.js';
import type { Lifecycle } from '../../acceptor/lifecycle.js';
import type { LogControl } from '../../acceptor/persistence.js';
import type { Replication } from '../../acceptor/replication/replication.js';
import { Gate } from '../../acceptor/scheduling/gate.js';
import { LongChanges } from '../../acceptor/scheduling/long-changes.js';
import { Slices } from '../../acceptor/scheduling/slices.js';
import { DatabaseLimits } from '../../acceptor/shards/database-limits.js';
import type { UdpCounts } from '../../acceptor/sockets/udp/listener.js';
import type { Traffic } from '../../acceptor/stats/counters.js';
import { slowCommands } from '../../acceptor/stats/slow-commands.js';
import { Tls } from '../../acceptor/tls/tls.js';
import { supportedLevel } from '../../config/commands/levels.js';
import { commandId } from '../../config/commands/table.js';
import { Blocking } from '../../coordinator/blocking/blocking.js';
import { describeConnection } from '../../coordinator/handlers/client/list.js';
import { HANDLERS } from '../../coordinator/handlers/index.js';
import type { InfoParts } from '../../coordinator/handlers/info/index.js';
import { MemcachedCommands } from '../../coordinator/handlers/memcached/commands.js';
import { spread } from '../../coordinator/handlers/multi-shard/spread.js';
import { isOrderedByLog, overlapsForwarded } from '../../coordinator/handlers/pipelined.js';
import { CommandRouter } from '../../coordinator/handlers/router.js';
import { Leaderless } from '../../coordinator/leaderless/leaderless.js';
import { makeBinData } from '../../coordinator/partition/data/index.js';
import { copyCode } from '../../coordinator/partition/everywhere/code.js';
import { EventFeeds } from '../../coordinator/partition/everywhere/event-feeds.js';
import { EventQueues } from '../../coordinator/partition/everywhere/event-queues.js';
import { Everywhere } from '../../coordinator/partition/everywhere/everywhere.js';
import { copyIndexes } from '../../coordinator/partition/everywhere/indexes.js';
import { Relay } from '../../coordinator/partition/everywhere/publish.js';
import { Groups } from '../../coordinator/partition/groups.js';
import { Routing } from '../../coordinator/partition/routing/routing.js';
import type { SingleParts } from '../../coordinator/partition/routing/single-forwarder.js';
import { Indexes } from '../../coordinator/search/indexes.js';
import type { ConsensusView } from '../../coordinator/topology/cluster.js';
import { Cluster } from '../../coordinator/topology/cluster.js';
import { Redirects } from '../../coordinator/topology/redirects.js';
import { SentinelEvents } from '../../coordinator/topology/sentinel-events.js';
import { ScriptAnswers } from '../../coordinator/transactions/eval/ask.js';
import { RUN_COMMANDS } from '../../coordinator/transactions/eval/eval.js';
import { confinedCalls } from '../../coordinator/transactions/eval/may-reach.js';
import { QuickScripts } from '../../coordinator/transactions/eval/quick.js';
import { Libraries } from '../../coordinator/transactions/functions/libraries.js';
import { LoggedUnits } from '../../coordinator/transactions/logged/logged-units.js';
import { takeBursts } from '../../coordinator/transactions/multi/exec-burst.js';
import { quickExec, quickMulti } from '../../coordinator/transactions/multi/quick-exec.js';
import { endWatching } from '../../coordinator/transactions/multi/state.js';
import { Scripts } from '../../coordinator/transactions/scripts/scripts.js';
import { Watches } from '../../coordinator/transactions/watches.js';
import { useLevel } from '../feature-level.js';
import { watchOptions } from '../live-options.js';
import type { Memories } from '../memories.js';
import { watchSettings } from '../shard-settings.js';
import { downloads } from '../snapshot/save/downloads.js';
import { Snapshots } from '../snapshot/snapshots.js';
import { makeClientParts } from './clients.js';
import { makeMessageParts } from './messages.js';
import { makeRequestParts } from './requests.js';
import { makeStatsParts } from './stats.js';
import { makeUnitParts } from './units.js';

/** All groups of parts. Other modules name only the groups that they use. */
export type ServerParts = InfoParts;

/** The functions reach things that are built later, from the parts. */
export interface WiringOptions {
  readonly environment: Environment;
  readonly lifecycle: Lifecycle;
  readonly module: WebAssembly.Module;
  readonly memories: Memories;
  readonly traffic: () => Traffic;
  readonly udpCounts: () => UdpCounts;
  readonly replication: () => Replication | undefined;
  readonly consensus: () => ConsensusView | undefined;
  /** Whether writes go through the log now. */
  readonly keepsLog: () => boolean;
  readonly logControl: () => LogControl;
}

export interface Wiring {
  readonly parts: ServerParts;
  readonly snapshots: Snapshots;
  readonly memcached: MemcachedCommands;
  /** Sends the current settings to the shards. */
  readonly configureShards: () => Promise<void>;
}

export function wire(options: WiringOptions): Wiring {
  const { environment, lifecycle, module, memories, replication, keepsLog, logControl } = options;
  const { config, log } = environment;
  const requestParts: RequestParts = makeRequestParts(environment, {
    memories,
    commands: {
      run: (connection, request) => (connection.isMemcached ? memcached : router).run(connection, request),
      runQuickly: (connection, frame) => router.runQuickly(connection, frame),
      startQuickly: (connection, frame, hasMore) => router.startQuickly(connection, frame, hasMore),
      isOrderedByLog: (connection, request) => isOrderedByLog(parts, connection, request),
      overlapsForwarded: (connection, request) => overlapsForwarded(parts, connection, request),
      takeBursts: (connection, start, end) => takeBursts(parts, connection, start, end),
      takeScripts: (inputs, count, mayYield) => quickScripts.takeScripts(inputs, count, mayYield),
      gathered: (connection) => router.gathered(connection),
      runGathered: (connection, isLast) => router.runGathered(connection, isLast),
    },
    onBroken: (connection, error, isTooLarge) => {
      parts.stats.noteError(error);
      if (isTooLarge) clients.inputLimitClosed++;
      log.verbose('a client has sent what is no request', {
        address: clients.find(connection)?.address ?? 'UDP',
        error,
      });
    },
    onLostInput: (connection) => clients.reportLostInput(connection),
    onBlockedAtLimit: (connection, limit) => clients.closeBlocked(connection, limit),
    onSlow: (note) => noteSlow(note),
    onSignal: (event, view, at) => blocking.signal(event, view, at),
    onKeyNotes: (notes) => {
      watches.take(notes);
      keyNotes.emitAll(notes);
      statsParts.measures.take(notes);
    },
  });
  const { acceptor, internal, ports } = requestParts;
  const gate = new Gate(acceptor.engine);
  gate.onChange = () => acceptor.states.set(LOADING_DATA, gate.isLoading);
  const longChanges = new LongChanges(shardChanges({ gate, internal, ports }));
  const isTentative = (): boolean => replication()?.evictor.isPaused === true;
  const databaseLimits = new DatabaseLimits({
    config,
    ports,
    gate,
    keepsLog,
    isTentative,
    checks: acceptor.input.checks,
  });
  gate.measureMemory = () => {
    const evictor = replication()?.evictor;
    if (evictor === undefined) databaseLimits.review();
    else evictor.check();
  };
  const slices = new Slices();
  const indexes = new Indexes((encoded) =>
    Promise.all(ports.map(({ shard }) => internal.call(shard, commandId('_indexes'), encoded))),
  );
  const core = { ...environment, ...lifecycle, ...requestParts, gate, databaseLimits, longChanges, slices, indexes };
  useLevel(core, supportedLevel(core.config.current));

  const watches = new Watches(core);
  const clientParts = makeClientParts(core, (connection) => describeConnection(parts, connection));
  const messageParts = makeMessageParts({ ...core, ...clientParts });
  const statsParts = makeStatsParts({ ...core, ...clientParts }, options.traffic, () => void configureShards());
  const { clients, blocked } = clientParts;
  const { keyNotes, tracking, pubsub } = messageParts;
  const blocking = new Blocking({
    ...core,
    ...clientParts,
    ...messageParts,
    replication,
    slotLocks: () => routing.locks,
  });
  gate.onResumed = () => blocking.signalAll();
  const libraries = new Libraries();
  const groups = new Groups({ ...core, tracking, replication, data: makeBinData({ ...core, tracking, replication }) });
  const cluster = new Cluster({ config, ...lifecycle, groups, replication: options.consensus });
  const sourceOf = (text: string, isSha: boolean): string | undefined => scripts.sourceOf(text, isSha);
  const callsOf: SingleParts['callsOf'] = (command, args) => confinedCalls({ scripts }, command, args);
  const routing = new Routing({ ...core, ...clientParts, tracking, watches, replication, sourceOf, callsOf }, groups);
  const leaderless = new Leaderless({ ...core, groups });
  const snapshots = new Snapshots(
    { ...core, libraries, leaderless, counters: statsParts.counters, replication },
    module,
  );
  const unitParts = makeUnitParts({ ...core, blocking, tracking, saves: snapshots.saves }, module);
  const scripts: Scripts = new Scripts(
    { ...core, ...clientParts, ...messageParts, ...statsParts, cluster, groups, routing, replication },
    {
      ask: (...question) => answers.ask(...question),
      findFunction: (name) => libraries.find(name),
      callsOf: (code) => unitParts.executor.callsOf(code),
    },
  );
  const parts: ServerParts = {
    ...core,
    ...clientParts,
    ...messageParts,
    ...statsParts,
    ...unitParts,
    watches,
    blocking,
    replication,
    cluster,
    groups,
    everywhere: new Everywhere({ ...core, clients, groups }),
    eventFeeds: new EventFeeds(messageParts, groups),
    eventQueues: new EventQueues(log, keyNotes),
    sentinelEvents: new SentinelEvents({ ...environment, cluster, pubsub }),
    routing,
    redirects: new Redirects({ config, cluster, groups, clients, records: acceptor.records }),
    scripts,
    leaderless,
    loggedUnits: new LoggedUnits({
      ...core,
      ...unitParts,
      ...statsParts,
      scripts,
      watches,
      blocking,
      clients,
      pubsub,
      keyNotes,
      replication,
    }),
    tls: new Tls(environment),
    libraries,
    saves: snapshots.saves,
    loads: snapshots.loads,
    withSnapshot: downloads(config, snapshots),
    logControl,
  };

  groups.moves.prepareTarget = async (group) => {
    await copyCode(groups, parts.everywhere, group, scripts.cache.kept);
    await copyIndexes(parts, group);
  };
  parts.publisher.relay = new Relay(core, groups);

  const router = new CommandRouter(parts, HANDLERS, spread);
  router.setQuick('multi', (connection) => quickMulti(parts, connection));
  router.setQuick('exec', (connection) => quickExec(parts, connection));
  config.on('maxmemory', () => acceptor.engine.exports.setMayBeFull(true));
  const quickScripts = new QuickScripts(parts);
  for (const name of RUN_COMMANDS) router.setQuick(name, quickScripts.handlerOf(name));
  const answers = new ScriptAnswers(parts, HANDLERS);
  const memcached = new MemcachedCommands(parts, options.udpCounts);
  const noteSlow = slowCommands({
    ...environment,
    ...statsParts,
    client: (id) => clients.find(acceptor.connections[id]),
  });
  clients.onClosed = (client) => {
    blocked.end(client, 'closed');
    tracking.disable(client);
    endWatching(parts, client);
    parts.monitors.set(client, false);
    parts.eventQueues.end(client);
    routing.locks?.unlock(client);
    if (client.subscriber !== undefined) void parts.slices.run(pubsub.endAll(client.subscriber));
  };
  const configureShards = watchSettings(core, {
    sampleRatio: () => statsParts.measures.sampleRatio,
    keepsLog,
  });
  keyNotes.update();
  watchOptions(parts);
  return { parts, snapshots, memcached, configureShards };
}
