/** A cluster node in its own process. It keeps its ports and folder across restarts. */
import { join } from 'node:path';
import { freePort } from '../free-port.js';
import { RawClient } from '../raw-client.js';
import { argumentsOf, type Options, ServerProcess } from '../server-process.js';
import { soon, waitFor } from '../wait.js';
import { withTick } from './tick.js';

/** A node that does not answer within this time counts as down. A busy machine must not be enough for that. */
export const ANSWER_MS = 10_000;

export interface NodePorts {
  readonly client: number;
  readonly memcached: number;
  readonly http: number;
  readonly peer: number;
}

/** Fields of INFO raft. */
export interface RaftInfo {
  readonly role: string;
  readonly term: number;
  readonly leader: string;
  /** The node has recovered and knows the leader. */
  readonly isReady: boolean;
  readonly commit: number;
  readonly applied: number;
}

export class ClusterNode {
  /** The `main` of new nodes. */
  static defaultMain: string | undefined;
  readonly id: string;
  readonly ports: NodePorts;
  readonly directory: string;
  /** Environment for later starts. */
  env: Readonly<Record<string, string>> = {};
  /** The entry point of another build, for later starts. */
  main = ClusterNode.defaultMain;
  /** The words before the options, such as `cache`, for later starts. */
  command: readonly string[] = [];
  #args: readonly string[] = [];
  #process: ServerProcess | undefined;
  #isStopped = false;
  /** Output of this node's earlier processes. */
  #earlier = '';

  private constructor(id: string, ports: NodePorts, directory: string) {
    this.id = id;
    this.ports = ports;
    this.directory = directory;
  }

  static async make(id: string, under: string): Promise<ClusterNode> {
    const ports = {
      client: await freePort(),
      memcached: await freePort(),
      http: await freePort(),
      peer: await freePort(),
    };
    return new ClusterNode(id, ports, join(under, id));
  }

  /** `peers` lists this node's real address and the proxy addresses of the others. */
  configure(peers: string, options: Options): void {
    const { client, memcached, http } = this.ports;
    const all = {
      port: client,
      bind: '127.0.0.1',
      'memcached-port': memcached,
      'memcached-udp-port': 0,
      'http-port': http,
      'cluster-enabled': 'yes',
      'node-id': this.id,
      peers,
      dir: this.directory,
      'log-segment-size': '1mb',
      ...options,
    };
    this.#args = argumentsOf(withTick('cluster-tick', all));
  }

  /** Overrides some options for later starts. */
  override(options: Options): void {
    this.#args = [...this.#args, ...argumentsOf(options)];
  }

  /** Starts the process without waiting for it to be ready. */
  start(): void {
    if (this.isRunning) throw new Error(`node ${this.id} is running`);
    this.#earlier = this.output;
    this.#process = new ServerProcess([...this.command, ...this.#args], this.env, undefined, this.main);
    this.#isStopped = false;
  }

  /** Starts a second process with some options overridden. The caller must kill it. */
  startAnother(options: Options): ServerProcess {
    return new ServerProcess([...this.command, ...this.#args, ...argumentsOf(options)], this.env);
  }

  ready(): Promise<void> {
    return this.process.ready();
  }

  get process(): ServerProcess {
    if (this.#process === undefined) throw new Error(`node ${this.id} was never started`);
    return this.#process;
  }

  get isRunning(): boolean {
    return this.#process !== undefined && !this.#process.hasExited;
  }

  /** Running and not suspended by SIGSTOP. */
  get isAwake(): boolean {
    return this.isRunning && !this.#isStopped;
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  /** Sends SIGTERM and waits for the exit. */
  async terminate(): Promise<void> {
    if (!this.isRunning) return;
    this.resume();
    this.process.signal('SIGTERM');
    await this.process.exited;
  }

  /** Suspends the process with SIGSTOP. Its connections stay open. */
  stop(): void {
    this.process.signal('SIGSTOP');
    this.#isStopped = true;
  }

  resume(): void {
    if (this.#isStopped && this.isRunning) this.process.signal('SIGCONT');
    this.#isStopped = false;
  }

  /** All output, including that of earlier processes. */
  get output(): string {
    return this.#process === undefined ? '' : `${this.#earlier}${this.#process.output}${this.#process.errors}`;
  }

  /** The exit status and the last line of output. */
  get ending(): string {
    const { exitCode, signalCode } = this.process.child;
    return `has ended (${signalCode ?? `code ${exitCode}`}): ${this.output.trimEnd().split('\n').at(-1)}`;
  }

  open(): Promise<RawClient> {
    return soon(RawClient.open(this.ports.client), ANSWER_MS);
  }

  /** Undefined if the node does not answer. */
  async raftInfo(): Promise<RaftInfo | undefined> {
    if (!this.isAwake) return undefined;
    let client: RawClient | undefined;
    try {
      client = await this.open();
      const text = String(await soon(client.call('INFO', 'raft'), ANSWER_MS));
      const field = (name: string) => new RegExp(`^raft_${name}:(.*?)\r?$`, 'm').exec(text)?.[1] ?? '';
      if (field('role') === '') return undefined;
      return {
        role: field('role'),
        term: Number(field('term')),
        leader: field('leader'),
        isReady: field('ready') === '1',
        commit: Number(field('commit_index')),
        applied: Number(field('applied_index')),
      };
    } catch {
      return undefined;
    } finally {
      client?.close();
    }
  }

  /** Waits for the process to exit by itself and returns its exit code. */
  async ended(): Promise<number | null> {
    await waitFor(() => !this.isRunning);
    return this.process.exited;
  }
}
