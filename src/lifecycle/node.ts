/** A server, with its place in a cluster and its guests. */
import { Host } from './guests/host.js';
import { Placement } from './place/placement.js';
import { PlaceWatch } from './place/watch.js';
import { Server, type ServerOptions } from './server.js';

export type NodeOptions = Omit<ServerOptions, 'placement' | 'guests' | 'guestOf'>;

export class Node {
  server!: Server;
  readonly #options: NodeOptions;
  readonly #host: Host;
  #placement: Placement | undefined;
  #watch: PlaceWatch | undefined;
  #isClosed = false;

  /** Resolves once the server listens and has a place, however long the cluster takes to give it one. */
  static async start(options: NodeOptions): Promise<Node> {
    const node = new Node(options);
    await node.#start();
    return node;
  }

  private constructor(options: NodeOptions) {
    this.#options = options;
    this.#host = new Host({
      ...options,
      onEnd: (exitCode, reason) => void this.#end(exitCode, reason && `one of its guests has ended: ${reason}`),
    });
  }

  async #start(): Promise<void> {
    const { config, log, isFresh, onEnd } = this.#options;
    config.on('loglevel', (level) => {
      log.level = level;
    });
    const placement = await this.#openPlacement(isFresh !== true || config.current.clusterEnabled);
    if (placement !== undefined) config.settle({ clusterEnabled: true });
    const ended: ServerOptions['onEnd'] = (...how) => {
      void this.#close();
      onEnd?.(...how);
    };
    try {
      this.server = await Server.start({ ...this.#options, placement, guests: this.#host, onEnd: ended });
    } catch (error) {
      placement?.close();
      throw error;
    }
    if (!config.current.clusterEnabled) return;
    this.#watchPlace();
    this.#host.attach(this.server);
  }

  async #openPlacement(mayRemember: boolean): Promise<Placement | undefined> {
    const { config, log } = this.#options;
    this.#placement = await Placement.open(config.current, log, mayRemember);
    if (this.#isClosed) this.#placement?.close();
    return this.#placement;
  }

  #watchPlace(): void {
    if (this.#isClosed) return;
    this.#watch = new PlaceWatch(this.server.parts, this.#placement?.place, () => void this.#changeGroups());
  }

  async #changeGroups(): Promise<void> {
    this.#options.log.notice('This node is no longer in its group: it drops its log and joins again');
    try {
      await this.server.changeGroups(() => this.#openPlacement(true) as Promise<Placement>);
      this.#watchPlace();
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
    await this.#watch?.close();
  }

  /** Resolves to the reason if the data could not be saved. */
  async stop(): Promise<string | undefined> {
    const [, problem] = await Promise.all([this.#close(), this.server.stop({ isForced: true })]);
    return problem;
  }
}
