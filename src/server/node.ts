/**
 * A server over its whole life. A node of a partitioned cluster changes groups by starting a new `Server` in the same
 * process, on the same ports and with an empty log. Its guests go on meanwhile.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Config, LiveConfig } from '../config/index.js';
import { peerAddressOf } from '../config/peers.js';
import { hostPortOf } from '../message/client-address.js';
import { Host } from './guests/host.js';
import { Placement } from './place/placement.js';
import { PlaceWatch } from './place/watch.js';
import { Server, type ServerOptions } from './server.js';

/** Time for cluster clients to be sent elsewhere before their connections close. */
const GRACE_MS = 500;

export interface NodeOptions extends Omit<ServerOptions, 'placement' | 'guests' | 'guestOf'> {
  /** Called with each server once it has started, and with undefined when the node begins to replace it. */
  readonly onServer?: (server: Server | undefined) => void;
}

export class Node {
  /** While the node changes groups, this one has stopped. */
  server!: Server;
  config: LiveConfig;
  readonly #options: NodeOptions;
  readonly #host: Host;
  #placement: Placement | undefined;
  #watch: PlaceWatch | undefined;
  #changing: Promise<void> | undefined;
  /** The server is stopping, but not the node. */
  #isReplacing = false;
  #isClosed = false;

  /** Resolves once the server listens and has a place, however long the cluster takes to give it one. */
  static async start(options: NodeOptions): Promise<Node> {
    const node = new Node(options);
    await node.#start();
    return node;
  }

  private constructor(options: NodeOptions) {
    this.#options = options;
    this.config = options.config;
    this.#host = new Host({ ...options, onEnd: (...how) => void this.#endWithGuest(...how) });
  }

  async #endWithGuest(exitCode: number, reason?: string): Promise<void> {
    if (this.#isClosed) return;
    await this.stop();
    this.#options.onEnd?.(exitCode, reason && `one of its guests has ended: ${reason}`);
  }

  async #start(): Promise<void> {
    const { log, isFresh, onServer, onEnd } = this.#options;
    const { config } = this;
    config.on('loglevel', (level) => {
      log.level = level;
    });
    const placement = await Placement.open(config.current, log, isFresh !== true || config.current.clusterEnabled);
    this.#placement = placement;
    if (this.#isClosed) placement?.close();
    if (placement !== undefined) config.settle({ clusterEnabled: true });
    const ended: ServerOptions['onEnd'] = (...how) => {
      void this.#close();
      onEnd?.(...how);
    };
    const host = this.#host;
    const guests: ServerOptions['guests'] = {
      review: () => host.review(),
      reloadTls: () => host.reloadTls(),
      stop: async () => (this.#isReplacing ? undefined : host.stop()),
    };
    try {
      this.server = await Server.start({ ...this.#options, config, placement, guests, onEnd: ended });
    } catch (error) {
      placement?.close();
      throw error;
    }
    if (config.current.clusterEnabled && !this.#isClosed) {
      this.#watch = new PlaceWatch(this.server.parts, placement?.place, () => this.#changeGroups());
      host.attach(this.server);
    }
    onServer?.(this.server);
  }

  #changeGroups(): void {
    this.#changing = this.#restart().catch(({ message }: Error) => {
      if (this.#isClosed) return;
      this.#isClosed = true;
      this.#options.onEnd?.(1, message);
    });
  }

  async #restart(): Promise<void> {
    const { log, onServer } = this.#options;
    const { server } = this;
    log.notice('This node is no longer in its group: it drops its log and joins again');
    await after(GRACE_MS);
    if (this.#isClosed || server.isStopping) return;
    const ports = portsOf(server, this.config.current);
    onServer?.(undefined);
    this.#isReplacing = true;
    await server.stop({ saves: false, isForced: true, isHurried: true });
    this.#isReplacing = false;
    if (this.#isClosed) return;
    this.config = this.config.renewed();
    this.config.settle(ports);
    await this.#start();
  }

  async #close(): Promise<void> {
    this.#isClosed = true;
    this.#placement?.close();
    await this.#watch?.close();
  }

  /** Stops for good, even while changing groups. Resolves to the reason if the data could not be saved. */
  async stop(): Promise<string | undefined> {
    const closed = this.#close();
    if (this.#changing !== undefined) await this.#changing;
    const [problem] = await Promise.all([this.server.stop({ isForced: true }), this.#host.stop(), closed]);
    return problem;
  }
}

/** The ports that the system may have chosen. Clients and other nodes know them by now. */
function portsOf({ listeners, httpAddresses, httpsAddresses }: Server, config: Config): Partial<Config> {
  return {
    port: listeners.addresses[0]?.port ?? config.port,
    tlsPort: listeners.tlsAddresses[0]?.port ?? config.tlsPort,
    memcachedPort: listeners.memcachedAddresses[0]?.port ?? config.memcachedPort,
    memcachedTlsPort: listeners.memcachedTlsAddresses[0]?.port ?? config.memcachedTlsPort,
    clusterPort: hostPortOf(peerAddressOf(config.peers, config.nodeId)).port,
    httpPort: httpAddresses[0]?.port ?? config.httpPort,
    httpTlsPort: httpsAddresses[0]?.port ?? config.httpTlsPort,
  };
}
