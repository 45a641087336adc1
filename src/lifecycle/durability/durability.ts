/** Connects the log to a server: starts the consensus thread, creates the log lane and applies the genesis. */

import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { MessageChannel } from 'node:worker_threads';
import type { Handler, Handlers } from '../../acceptor/clients/handler.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../acceptor/lifecycle.js';
import type { PersistenceParts } from '../../acceptor/persistence.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import { Replication } from '../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { LimitParts } from '../../acceptor/shards/database-limits.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import { readNodeTls } from '../../acceptor/tls/settings.js';
import { TLS_OPTIONS } from '../../acceptor/tls/tls.js';
import { within } from '../../base/system/within.js';
import { secretsOf } from '../../config/cluster-secret.js';
import { supportedLevel } from '../../config/commands/levels.js';
import { type Config, isDiskless, logBufferBytes } from '../../config/index.js';
import { NO_DATABASE } from '../../config/options/leaderless.js';
import { parsePeers, peerAddressOf } from '../../config/peers.js';
import { writeNow } from '../../consensus/log/node-disk.js';
import { TailWriter } from '../../consensus/log/tail-writer.js';
import type { ConsensusSettings } from '../../consensus/settings.js';
import { lendsTail } from '../../consensus/settings.js';
import { Consensus } from '../../consensus/thread.js';
import { compareAndSetChange } from '../../coordinator/handlers/compare-and-set/compare-and-set.js';
import { spread } from '../../coordinator/handlers/multi-shard/spread.js';
import { INDEX_CHANGE_HANDLERS } from '../../coordinator/handlers/search/indexes.js';
import { answerKills } from '../../coordinator/handlers/server/kill-script.js';
import type { LeaderlessParts } from '../../coordinator/leaderless/leaderless.js';
import type { SearchParts } from '../../coordinator/search/indexes.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import { SCRIPT_CHANGE_HANDLERS } from '../../coordinator/transactions/eval/script-command.js';
import { FUNCTION_CHANGE_HANDLERS } from '../../coordinator/transactions/functions/change.js';
import type { FunctionParts } from '../../coordinator/transactions/functions/libraries.js';
import type { LoggedUnitParts } from '../../coordinator/transactions/logged/logged-units.js';
import type { UnitParts } from '../../coordinator/transactions/parts.js';
import type { ScriptParts } from '../../coordinator/transactions/scripts/scripts.js';
import { Doorbell } from '../../rings/doorbell.js';
import { LaneMemory, reserveLane } from '../../rings/lane-memory.js';
import type { LogLine, ToConsensus } from '../../rings/messages/consensus.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { problemWithLogLevel, useLevel } from '../feature-level.js';
import { LogSnapshots } from '../snapshot/log-snapshots.js';
import type { Snapshots } from '../snapshot/snapshots.js';
import { announcedAddress } from './announced-address.js';
import { ApplyWatch } from './apply-watch.js';
import { misfitOf } from './data-fit.js';
import { followSecrets } from './peer-secrets.js';
import { followSnapshotLimits } from './snapshot-limits.js';
import { fsyncOf } from './stored-data.js';
import { TooSmall } from './too-small.js';

type Parts = FunctionParts &
  LeaderlessParts &
  LoggedUnitParts &
  UnitParts &
  ScriptParts &
  SearchParts &
  Environment &
  Lifecycle &
  RequestParts &
  SchedulingParts &
  LimitParts &
  ClientParts &
  PubSubParts &
  TrackingParts &
  StatsParts &
  ClusterParts &
  PersistenceParts;

/** Node id of a standalone server. */
export const STANDALONE_ID = 'single';
/** Timeout for the leadership transfer at shutdown. */
const TRANSFER_MS = 1000;
/** Chunk size for sending snapshots to peers. */
const CHUNK_BYTES = 256 * 1024;

const ANNOUNCED = [
  'cluster-announce-ip',
  'cluster-announce-port',
  'cluster-announce-tls-port',
  'cluster-announce-hostname',
  'availability-zone',
] as const;

/** How the log of a node with a place begins (../place/placement.ts). See ConsensusSettings. */
export interface LogOrigin extends Pick<ConsensusSettings, 'isNew' | 'group' | 'trustsPeers'> {
  /** A saved file may become its first snapshot. */
  readonly takesSaved: boolean;
}

const BY_OPTIONS: LogOrigin = { isNew: false, group: '', trustsPeers: true, takesSaved: true };

export function guestOrigin(group: string): LogOrigin {
  return { isNew: false, group, trustsPeers: false, takesSaved: false };
}

export interface DurabilityOptions {
  readonly origin?: LogOrigin | undefined;
  readonly server: Parts;
  readonly module: WebAssembly.Module;
  /** In order: the acceptor's memory, the shards' and the consensus thread's. */
  readonly memories: readonly WebAssembly.Memory[];
  readonly engines: readonly Engine[];
  readonly snapshots: Pick<Snapshots, 'take' | 'load' | 'empty' | 'convertLast' | 'hasSaved'>;
  /** Keeps shards from moving to new memories (../spare-memory.ts) until called with false. */
  readonly holdMemories: (on: boolean) => Promise<void>;
  /** Whether the saved file is newer than the log. See ConsensusSettings. */
  readonly isSavedNewer: boolean;
  /** Set if the server is already running: the log then starts from its current data (consensus/succession.ts). */
  readonly successor?: ConsensusSettings['successor'];
  readonly fatal: (reason: string) => void;
  /** Called once if a group with fixed peers and no disks has lost its majority. A log that never had a leader has no keys. */
  readonly onLost: (hadLeader: boolean) => void;
}

function tailWriterOf(lane: LaneMemory, { isDiskless }: ConsensusSettings): TailWriter {
  const bell = new Doorbell(lane.words, lane.bell);
  return new TailWriter({
    tail: lane.tail,
    write: isDiskless ? undefined : writeNow,
    now: () => Date.now(),
    wake: () => bell.ring(),
  });
}

export class Durability {
  readonly replication: Replication;
  readonly tooSmall: TooSmall;
  readonly #consensus: Consensus;
  readonly #server: Parts;
  /** Resolves once peers can connect. */
  readonly #isListening: Promise<void>;
  readonly #logSnapshots: LogSnapshots;
  readonly #watch: ApplyWatch;
  #isAttached = true;
  readonly #unlisten: readonly (() => void)[];

  constructor(options: DurabilityOptions) {
    const { server, module, memories, engines, snapshots } = options;
    const { log } = server;
    const { current } = server.config;
    this.#server = server;
    const lane = reserveLane(logBufferBytes(current.maxmemory) / 4);
    const laneMemory = new LaneMemory(lane);
    const settings = settingsOf(current, { ...options, hasSaved: snapshots.hasSaved });
    const directory = join(current.dir, current.appenddirname);
    const watch = new ApplyWatch({ ports: server.ports, log, directory, elapsed: () => performance.now() });
    this.#watch = watch;
    const fatal = (reason: string) => options.fatal(watch.explain(reason));
    const post = (message: ToConsensus) => {
      watch.sent(message);
      this.#consensus.post(message);
    };
    const logSnapshots = new LogSnapshots({
      server,
      module,
      post,
      snapshots,
      holdMemories: options.holdMemories,
      doesNotFit: () => this.tooSmall.halt('snapshot'),
    });
    this.#logSnapshots = logSnapshots;
    this.tooSmall = new TooSmall({
      server,
      explain: (reason) => watch.explain(reason),
      haltLog: () => {
        post({ type: 'halt' });
        queueMicrotask(() => {
          logSnapshots.close();
          this.replication.halt();
        });
      },
    });
    this.replication = new Replication({
      server,
      lane: laneMemory,
      isAlone: !server.config.current.clusterEnabled,
      tail: lendsTail(settings) ? tailWriterOf(laneMemory, settings) : undefined,
      post,
      cut: (args) => logSnapshots.cut(args),
      // A spread would evaluate the lazy `args` and `words`.
      handler: (change) => localChange(Object.assign(change, { server })),
      units: server.loggedUnits,
      unloggedUnits: () => server.units.unlogged(),
      endForwarded: (withdraw) => server.routing.incoming.endAll(withdraw),
      genesis: (genesis) => {
        for (const { exports } of engines) exports.setHashKey(...genesis.hashKey);
      },
      level: (level) => {
        const problem = problemWithLogLevel(level, current);
        if (problem === undefined) useLevel(server, level);
        else fatal(problem);
        return problem === undefined;
      },
      log: ({ level, message, fields, isRemoval }: LogLine) => {
        // Leaving a group is routine, and the node says what follows from it (../place/watch.ts).
        if (isRemoval !== true || !server.groups.isPartitioned) log[level](message, fields);
      },
      fatal,
    });
    server.groups.answerPeers(this.replication.peers);
    answerKills(this.replication.peers, server);
    const { promise, resolve: listening } = Promise.withResolvers<void>();
    this.#isListening = promise;
    const shards = server.ports.map(({ engine }) => engine);
    if (current.clusterEnabled) for (const { exports } of shards) exports.countSlots();
    let isLost = false;
    let hadLeader = false;
    let isStarting = options.successor === undefined;
    const mayServe = (): boolean => {
      if (this.tooSmall.review()) return false;
      if (!isStarting) return true;
      const problem = misfitOf(shards, current.databases) ?? server.leaderless.misfit;
      if (problem === undefined) isStarting = false;
      else fatal(problem);
      return problem === undefined;
    };
    if (settings.leaderless !== undefined)
      server.leaderless.attach(post, () => this.replication.availability.stuckError);
    this.#consensus = new Consensus(
      { settings, module, memories, lane },
      {
        message: (message) => {
          watch.received(message);
          if (message.type === 'status' && message.snapshots.isDiskFull !== server.gate.isDiskFull && this.#isAttached)
            server.gate.set({ isDiskFull: message.snapshots.isDiskFull });
          hadLeader ||= message.type === 'status' && message.leader !== '';
          if (message.type === 'status' && message.outlook === 'lost' && settings.trustsPeers && !isLost) {
            isLost = true;
            options.onLost(hadLeader);
          }
          if (message.type === 'recovered' && !mayServe()) return;
          if (message.type === 'listening') listening();
          else if (message.type === 'register-replies') server.leaderless.take(message);
          else if (!logSnapshots.take(message)) this.replication.take(message);
        },
        failed: (error) => {
          log.bug('the consensus thread has failed', error);
          fatal(`the consensus thread has failed: ${error.message}`);
        },
      },
    );
    const { config } = server;
    this.#unlisten = [
      ...followSnapshotLimits(config, server.groups, post),
      ...followSecrets(server, post),
      ...TLS_OPTIONS.map((name) => config.on(name, () => this.reloadTls())),
      ...ANNOUNCED.map((name) => config.on(name, () => queueMicrotask(() => this.announce()))),
    ];
  }

  /** Whether nothing but writes is waiting for the log. */
  get isQuiet(): boolean {
    return this.#logSnapshots.isIdle && this.replication.isQuiet;
  }

  /** Adds the entry that has caused it, if there is one, to the reason for which the server ends. */
  explain(reason: string): string {
    return this.#watch.explain(reason);
  }

  /** Call before the shards' data is changed outside the log. Snapshots of it would pass for the log's. */
  endSnapshots(): void {
    this.#logSnapshots.close();
  }

  /** Closes the gate, and deletes all keys and other state that came from the log. */
  forget(): Promise<void> {
    return this.#logSnapshots.empty();
  }

  /** Disconnects the log from the server and its configuration. Requires `isQuiet` if the log was attached. */
  detach(): void {
    this.replication.detach();
    this.#isAttached = false;
    this.#server.gate.set({ isDiskFull: false });
    this.#server.loggedUnits.reset();
    this.#server.leaderless.detach();
    this.#logSnapshots.close();
    for (const end of this.#unlisten) end();
  }

  /** Announces this node's client address to its peers. Called after listening starts and when an option changes. */
  announce(): void {
    const { config, addresses, tlsAddresses } = this.#server;
    const listening = { addresses: addresses(), tlsAddresses: tlsAddresses() };
    const address = announcedAddress(config.current, ownAddress(config.current), listening);
    this.#consensus.post({ type: 'clients', address });
  }

  /** Makes this log's peer port pass the connections for `group` on to `guest`. */
  host(group: string, guest: Durability): void {
    const { port1, port2 } = new MessageChannel();
    this.#consensus.post({ type: 'guest-channel', group, port: port1 });
    guest.#consensus.post({ type: 'guest-channel', group, port: port2 });
  }

  /** Reloads the certificates for peer connections. If they are unusable, throws and keeps the old ones. */
  reloadTls(): void {
    const tls = nodeTlsOf(this.#server.config.current);
    if (tls !== undefined) this.#consensus.post({ type: 'tls', tls });
  }

  /**
   * Resolves when the server may accept clients. A standalone node has recovered all its data by then, or has halted.
   * A cluster node may need its peers for that, so it opens earlier: operators can inspect it, and requests for data get
   * a LOADING error (acceptor/scheduling/gate.ts).
   */
  async ready(isCluster: boolean): Promise<void> {
    await (isCluster ? this.#isListening : Promise.race([this.replication.recovered(), this.tooSmall.halted]));
  }

  /** Transfers leadership to a peer if possible, or gives back a read lease, so that no client waits for a timeout. */
  async handOver(): Promise<void> {
    if (this.replication.status?.role === 'follower') this.#consensus.post({ type: 'leaving' });
    const target = this.#transferTarget();
    if (target === undefined) return;
    await within(TRANSFER_MS, this.replication.administer({ action: 'transfer', target }));
  }

  unref(): void {
    this.#consensus.unref();
  }

  /** Syncs and closes the log. `keepsServing`: the server continues without it. */
  async stop(keepsServing = false): Promise<void> {
    await this.#consensus.stop(keepsServing);
    this.replication.end();
  }

  /** The connected voter with the longest log, if this node is the leader. */
  #transferTarget(): string | undefined {
    const { status } = this.replication;
    if (status?.role !== 'leader') return undefined;
    const others = status.peers.filter(({ id, isVoter, isConnected }) => id !== status.id && isVoter && isConnected);
    return others.sort((a, b) => b.matchIndex - a.matchIndex)[0]?.id;
  }
}

const LOCAL_CHANGES: Handlers<Parts> = {
  ...FUNCTION_CHANGE_HANDLERS,
  ...SCRIPT_CHANGE_HANDLERS,
  ...INDEX_CHANGE_HANDLERS,
  '_compare-and-set': compareAndSetChange,
  _group: ({ server, words }) => server.groups.applyLogged(words[0] as string),
};

const localChange: Handler<Parts> = (context) => (LOCAL_CHANGES[context.command.name] ?? spread)(context);

function settingsOf(
  config: Config,
  {
    hasSaved,
    isSavedNewer,
    successor,
    origin: { takesSaved, ...origin } = BY_OPTIONS,
  }: Pick<DurabilityOptions, 'isSavedNewer' | 'successor' | 'origin'> & { readonly hasSaved: boolean },
): ConsensusSettings {
  const peers = config.clusterEnabled ? parsePeers(config.peers) : [];
  return {
    id: config.nodeId === '' ? STANDALONE_ID : config.nodeId,
    clusterName: config.clusterName,
    isDiskless: isDiskless(config),
    isSoleCopy: config.replicas === 1 && origin.isNew,
    directory: join(config.dir, config.appenddirname),
    segmentBytes: config.logSegmentSize,
    cacheBytes: config.logCacheSize,
    bufferBytes: logBufferBytes(config.maxmemory),
    snapshotDirectory: join(config.dir, config.snapshotDirname),
    snapshots: {
      minBytes: config.autoAofRewriteMinSize,
      percentage: config.autoAofRewritePercentage,
      replayMs: config.logReplayTime,
      keepBytes: config.logKeepSize,
      chunkBytes: CHUNK_BYTES,
      sendBytesPerSecond: config.snapshotSendRate,
      compareMs: config.clusterCompareInterval * 1000,
    },
    // The nodes of a new cluster may have different saved files, so none of them seeds the cluster.
    hasSaved:
      hasSaved &&
      takesSaved &&
      !isDiskless(config) &&
      successor === undefined &&
      peers.length <= 1 &&
      !config.clusterJoin,
    isSavedNewer,
    successor,
    fsync: fsyncOf(config),
    peers,
    tls: nodeTlsOf(config),
    secrets: secretsOf(config),
    join: config.clusterJoin,
    ...origin,
    writeQuorum: config.writeQuorum,
    clientAddress: announcedAddress(config, ownAddress(config), { addresses: [], tlsAddresses: [] }),
    tickMs: config.clusterTick,
    writeTimeoutMs: config.clusterWriteTimeout,
    maxPendingBytes: config.clusterPendingMax,
    hasReadLeases: config.clusterReadLeases,
    stalenessMs: config.replicaMaxStaleness,
    shards: config.shards,
    acceptorRuns: config.dispatch !== 'ring',
    databases: config.databases,
    maxLevel: supportedLevel(config),
    // Without a log at startup, the shards keep that database. BGREWRITEAOF may still write one.
    leaderless: successor === undefined ? leaderlessOf(config) : undefined,
  };
}

function leaderlessOf(config: Config): ConsensusSettings['leaderless'] {
  const { leaderlessDatabase: database, leaderlessMaxmemory: maxBytes, dir, leaderlessDirname } = config;
  return database === NO_DATABASE ? undefined : { database, directory: join(dir, leaderlessDirname), maxBytes };
}

function nodeTlsOf(config: Config): ConsensusSettings['tls'] {
  return config.clusterEnabled && config.tlsCluster ? { ...readNodeTls(config) } : undefined;
}

/** This node's peer address, or '' if it has none. */
function ownAddress({ peers, nodeId }: Config): string {
  return peerAddressOf(peers, nodeId);
}
