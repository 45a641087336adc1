/** A single server or a three-node cluster that can be restarted on its stored data. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '../../support/cluster/cluster.js';
import { type Options, type ServerProcess, startServer } from '../../support/server-process.js';

/** SIGTERM lets a server finish; SIGKILL does not. */
export type Ending = 'SIGTERM' | 'SIGKILL';

export interface Servers {
  /** Starts all servers and returns their client ports once they have recovered. */
  start(): Promise<readonly number[]>;
  stop(ending: Ending): Promise<void>;
  /** Kills any running server and removes all data. */
  end(): Promise<void>;
}

export class OneServer implements Servers {
  readonly #options: Options;
  readonly #directory = mkdtempSync(join(tmpdir(), 'ringshard-fuzz-'));
  #process: ServerProcess | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  async start(): Promise<readonly number[]> {
    this.#process = await startServer({ dir: this.#directory, ...this.#options });
    return [this.#process.port];
  }

  async stop(ending: Ending): Promise<void> {
    this.#process?.signal(ending);
    await this.#process?.exited;
  }

  async end(): Promise<void> {
    await this.#process?.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

const NODES = 3;
/** Long enough for writes to wait out an election, which can happen at any time on a busy machine. */
const WRITE_TIMEOUT_MS = 100_000;

export class ThreeNodes implements Servers {
  readonly #cluster: Cluster;

  private constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  static async make(options: Options): Promise<ThreeNodes> {
    return new ThreeNodes(await Cluster.make(NODES, { 'cluster-write-timeout': WRITE_TIMEOUT_MS, ...options }, false));
  }

  async start(): Promise<readonly number[]> {
    const { nodes } = this.#cluster;
    for (const node of nodes) node.start();
    await Promise.all(nodes.map((node) => node.ready()));
    await this.#cluster.settle();
    return nodes.map(({ ports }) => ports.client);
  }

  async stop(ending: Ending): Promise<void> {
    const running = this.#cluster.nodes.filter(({ isRunning }) => isRunning).map(({ process }) => process);
    for (const process of running) process.signal(ending);
    await Promise.all(running.map(({ exited }) => exited));
  }

  end(): Promise<void> {
    return this.#cluster.end();
  }
}
