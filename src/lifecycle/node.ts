/** A server, with its place in a cluster and its guests. */
import { isDiskless } from '../config/index.js';
import { refuseStoredCluster } from './durability/stored-data.js';
import type { Host } from './guests/host.js';
import { needsPlace } from './place/place-file.js';
import type { Placement } from './place/placement.js';
import type { RosterService } from './place/roster.js';
import type { PlaceWatch } from './place/watch.js';
import { Server, type ServerOptions } from './server.js';

export type NodeOptions = Omit<ServerOptions, 'placement' | 'guests' | 'guestOf'>;

export class Node {
  server!: Server;
  readonly #options: NodeOptions;
  /** Undefined outside a cluster. */
  #host: Host | undefined;
  #placement: Placement | undefined;
  #watch: PlaceWatch | undefined;
  #roster: RosterService | undefined;
  #isChanging = true;
  #isClosed = false;

  /** Resolves once the server listens and has a place, however long the cluster takes to give it one. */
  static async start(options: NodeOptions): Promise<Node> {
    const node = new Node(options);
    await node.#start();
    return node;
  }

  private constructor(options: NodeOptions) {
    this.#options = options;
  }

  async #start(): Promise<void> {
    const { config, log, isFresh, onEnd } = this.#options;
    config.on('loglevel', (level) => {
      log.level = level;
    });
    const hasList = config.current.join !== '';
    config.on('join', (list) => {
      if ((list !== '') !== hasList)
        throw new Error('only a node that was started with a list can change it, to another list');
    });
    if (isDiskless(config.current)) refuseStoredCluster(config.current);
    const placement = await this.#openPlacement(isFresh !== true || config.current.clusterEnabled);
    if (placement !== undefined) config.settle({ clusterEnabled: true });
    const code = config.current.clusterEnabled ? await import('./cluster-code.js') : undefined;
    const guestEnded: ServerOptions['onEnd'] = (exitCode, reason) =>
      void this.#end(exitCode, reason && `one of its guests has ended: ${reason}`);
    this.#host = code && new code.Host({ ...this.#options, onEnd: guestEnded });
    const ended: ServerOptions['onEnd'] = (...how) => {
      void this.#close();
      onEnd?.(...how);
    };
    try {
      this.server = await Server.start({ ...this.#options, placement, guests: this.#host, onEnd: ended });
    } catch (error) {
      await this.#close();
      throw error;
    }
    if (code === undefined) return;
    this.#watchPlace(code);
    this.#host?.attach(this.server);
  }

  async #openPlacement(mayRemember: boolean): Promise<Placement | undefined> {
    const { config, log } = this.#options;
    if (!needsPlace(config.current, mayRemember && !isDiskless(config.current))) return undefined;
    const { Placement } = await import('./cluster-code.js');
    if (!isDiskless(config.current)) this.#placement = await Placement.open(config.current, log);
    else {
      const { RosterService } = await import('./place/roster.js');
      const options = { guests: () => this.#host?.servers ?? [], onEnded: () => this.#reviewIncarnation() };
      this.#placement = Placement.withoutDisk((server) => {
        this.#roster ??= new RosterService(server, options);
        return this.#roster;
      });
    }
    if (this.#isClosed) this.#placement?.close();
    return this.#placement;
  }

  #watchPlace({ PlaceWatch }: typeof import('./cluster-code.js')): void {
    if (this.#isClosed) return;
    this.#watch = new PlaceWatch(this.server.parts, this.#placement?.place, () => {
      this.#options.log.notice('This node is no longer in its group: it drops its log and joins again');
      void this.#changeGroups();
    });
    this.#isChanging = false;
    this.#reviewIncarnation();
  }

  /** The guests of an incarnation that has ended go by themselves (guests/host.ts). */
  #reviewIncarnation(): void {
    if (!this.#isChanging && this.server.parts.groups.standing.incarnation?.hasEnded === true)
      void this.#changeGroups();
  }

  async #changeGroups(): Promise<void> {
    if (this.#isChanging) return;
    this.#isChanging = true;
    try {
      await this.#watch?.close();
      const code = await import('./cluster-code.js');
      this.#placement?.close();
      await this.server.changeGroups(() => this.#openPlacement(true) as Promise<Placement>);
      this.#watchPlace(code);
    } catch (error) {
      if (!this.server.isStopping) await this.#end(1, (error as Error).message);
    }
  }

  async #end(exitCode: number, reason: string | undefined): Promise<void> {
    if (this.#isClosed) return;
    await this.stop();
    this.#options.onEnd?.(exitCode, reason);
  }

  async #close(): Promise<void> {
    this.#isClosed = true;
    this.#placement?.close();
    this.#roster?.close();
    await this.#watch?.close();
  }

  /** Resolves to the reason if the data could not be saved. */
  async stop(): Promise<string | undefined> {
    const stopped = this.server.stop({ isForced: true });
    // Handing over needs the lease.
    if (this.#roster !== undefined) await stopped;
    const [, problem] = await Promise.all([this.#close(), stopped]);
    return problem;
  }
}
