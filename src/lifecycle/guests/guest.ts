/** One guest: a server without ports, which has this node's copy of another node's group. */
import { randomBytes } from 'node:crypto';
import type { Connection } from '../../acceptor/connection/connection.js';
import { type Config, LiveConfig } from '../../config/index.js';
import type { ClusterMap, GroupId } from '../../coordinator/partition/protocol/map.js';
import type { Incarnation } from '../../coordinator/partition/roster/incarnation.js';
import { CONN_AUTHENTICATED } from '../../engine/layout/connection.js';
import type { Durability } from '../durability/durability.js';
import type { Place } from '../place/place-file.js';
import { Server, type ServerOptions } from '../server.js';
import { guestDirectory } from './files.js';

const OK = Buffer.from('+OK\r\n');
/** Nobody logs in at a guest. Connections come from its host with their user. */
const UNKNOWN_PASSWORD = randomBytes(20).toString('hex');
/** A guest whose group has had no leader for this long can't be expected to catch up. */
const LEADERLESS_MS = 10_000;
/** The log's cache is mostly for a leader's lagging peers. */
const CACHE_DIVISOR = 4;
const MIB = 1024 ** 2;

/** A guest has its host's options, and follows CONFIG SET. */
function optionsOf(host: Config, group: GroupId, { name, peers }: Place): Config {
  return {
    ...host,
    dir: guestDirectory(host, group),
    logCacheSize: Math.max(MIB, Math.floor(host.logCacheSize / CACHE_DIVISOR)),
    ...{ nodeId: name, peers, clusterJoin: true, join: '', save: [], diskCache: 0 },
    ...{ requirepass: UNKNOWN_PASSWORD, masterauth: host.masterauth || host.requirepass, user: [], aclfile: '' },
  };
}

function tell(from: Server, to: Server): void {
  const { map } = from.parts.groups;
  if (map !== undefined) to.parts.groups.hear(map);
}

export class Guest {
  readonly group: GroupId;
  readonly server: Server;
  readonly #place: Place;
  readonly #host: Server;
  readonly #unfollow: () => void;
  /** The host's log, whose thread has the peer port. It changes when the host changes groups. */
  #hostLog: Durability | undefined;
  /** The version of the host's options that it has. */
  #version = -1;
  /** The guest's map when it was last told the host's. A snapshot may replace the guest's map with an older one. */
  #toldMap: ClusterMap | undefined;

  static async start(group: GroupId, place: Place, host: Server, options: ServerOptions): Promise<Guest> {
    const { incarnation } = host.parts.groups.standing;
    const server = await Server.start({
      config: new LiveConfig(optionsOf(host.parts.config.current, group, place)),
      log: options.log.child({ guestOf: group }),
      ...(options.checked === true && { checked: true }),
      deferral: options.deferral,
      onEnd: (...how) => options.onEnd?.(...how),
      guestOf: { group, host },
    });
    server.unref();
    return new Guest(group, place, server, host, incarnation);
  }

  private constructor(
    group: GroupId,
    place: Place,
    server: Server,
    host: Server,
    incarnation: Incarnation | undefined,
  ) {
    this.group = group;
    this.#place = place;
    this.server = server;
    this.#host = host;
    const { groups, notifications, pubsub } = server.parts;
    // While a guest leads, cluster clients subscribe at its host. The plain ones get the events through a feed.
    notifications.audience = () => (groups.leads ? host.parts.pubsub.clusterClients : pubsub);
    groups.standing.keeper = host.parts.groups.standing.keeper;
    if (incarnation !== undefined) groups.standing.serveFor(incarnation);
    groups.onChange(() => tell(server, host));
    this.#unfollow = host.parts.groups.onChange(() => tell(host, server));
  }

  /** Called periodically. */
  follow(): void {
    const host = this.#host;
    const { groups, log } = this.server.parts;
    if (host.durability !== this.#hostLog) host.durability?.host(this.group, this.server.durability as Durability);
    this.#hostLog = host.durability;
    const { current, version } = host.parts.config;
    const hasChanged = version !== this.#version;
    this.#version = version;
    if (hasChanged) this.#follow(optionsOf(current, this.group, this.#place));
    log.level = host.parts.log.level;
    if (groups.map !== this.#toldMap) tell(host, this.server);
    this.#toldMap = groups.map;
    groups.gossip.copy(host.parts.groups.gossip);
    groups.isInformed = !groups.leads && host.parts.groups.isPartitioned && !host.parts.gate.isLoading;
  }

  #follow(options: Config): void {
    const { config, log } = this.server.parts;
    try {
      config.follow(options);
    } catch (error) {
      log.warning(`A guest keeps its old options: ${(error as Error).message}`, { action: 'repeat CONFIG SET' });
    }
  }

  /** Takes over an idle connection of the host, with its user. */
  admit(connection: Connection): void {
    const { access, acceptor } = this.server.parts;
    const own = this.#host.listeners.handOver(connection, this.server.listeners);
    if (connection.user !== undefined) access.attach(own, connection.user);
    acceptor.records.setFlag(own, CONN_AUTHENTICATED, true);
    own.sendBytes(OK, 0, OK.length);
  }

  /** Whether it counts towards its group's quorum, or waiting for that is of no use. */
  get hasCaughtUp(): boolean {
    const { cluster, gate, elapsed, since } = this.server.parts;
    const { id, leader = '', peers = [] } = cluster.status ?? {};
    if (leader === '') return elapsed() - since > LEADERLESS_MS;
    return !gate.isLoading && !peers.some((peer) => peer.id === id && peer.isNominee);
  }

  async stop(): Promise<void> {
    this.#unfollow();
    await this.server.stop({ saves: false, isForced: true, isHurried: true });
  }
}
