/** Restarts the nodes of a `ringshard cache --join` in turn, while programs use it. It has room, so it must lose no key. */
import { expect, onTestFailed } from 'vitest';
import { makeCluster } from '../../integration/diskless/support.js';
import { Child } from '../../support/child.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { type Diskless, infoField } from '../../support/diskless.js';
import { pathOf } from '../../support/frameworks.js';
import type { Options } from '../../support/server-process.js';
import { soon, waitFor } from '../../support/wait.js';
import { closing } from '../library.js';
import { startBalancer } from './balancer.js';

const OPTIONS = {
  maxmemory: '64mb',
  'shutdown-timeout': 200,
  'cluster-write-timeout': 60_000,
  'cluster-tick': 100,
};
const HANG_MS = 120_000;

/** Another Python on the PATH would not see Debian's packages. */
export const PYTHON = '/usr/bin/python3';
/** BullMQ, Sidekiq and cacheops all ask for this. */
export const NO_EVICTION = { 'maxmemory-policy': 'noeviction' };
export const ONE_COPY = { count: 3, replicas: 1 };
/** The second takes about twice as long. */
export const SHAPES = [ONE_COPY, { count: 4, replicas: 3 }];

export const fixture = (name: string): string => pathOf(`test/fixtures/sites/${name}`);

/** What follows `word` on the lines that the programs have printed. */
export const printed = (programs: readonly Child[], word: string): string[] =>
  programs.flatMap(({ output }) => output.match(new RegExp(`(?<=^${word} ).*(?=\n)`, 'gm')) ?? []);

export class Rolling {
  readonly cluster: Diskless;
  /** The balancer's. */
  port = 0;
  #listed: readonly ClusterNode[];
  readonly #running = new Set<Child>();

  private constructor(cluster: Diskless) {
    this.cluster = cluster;
    this.#listed = cluster.nodes;
  }

  static async start({ count, replicas }: typeof ONE_COPY, options: Options = {}): Promise<Rolling> {
    const cluster = await makeCluster(count, replicas, { ...OPTIONS, ...options });
    const rolling = new Rolling(cluster);
    onTestFailed(() =>
      console.log(`${[...rolling.#running].map(({ errors }) => errors).join('')}\n${cluster.outputs()}`),
    );
    for (const node of cluster.nodes) node.command = ['cache'];
    await (await cluster.heal()).settle();
    rolling.port = await startBalancer(() => rolling.#listed);
    return rolling;
  }

  /** The program must print no error, and run until `stop`. */
  run(file: string, ...args: (string | number)[]): Child {
    const program = new Child(file, args.map(String), { env: { PYTHONDONTWRITEBYTECODE: '1' } });
    this.#running.add(program);
    return closing(program, () => program.kill());
  }

  async stop(programs: readonly Child[]): Promise<void> {
    for (const program of programs) program.signal('SIGTERM');
    for (const program of programs) {
      expect([await soon(program.exited, HANG_MS, 'the end of a program'), program.errors]).toEqual([0, '']);
      this.#running.delete(program);
    }
  }

  /** Fails as soon as a program does. */
  until(condition: () => boolean | Promise<boolean>): Promise<void> {
    return waitFor(() => {
      const failed = [...this.#running].filter(({ hasExited, errors }) => hasExited || errors !== '');
      expect(failed.map(({ text }) => text.slice(-2000))).toEqual([]);
      return condition();
    }, HANG_MS);
  }

  /** Waits until each of the programs has printed further lines that begin with `word`. */
  async advance(programs: readonly Child[], word: string, lines: number): Promise<void> {
    const counts = () => programs.map((program) => printed([program], word).length);
    const before = counts();
    await this.until(() => counts().every((count, i) => count >= (before[i] as number) + lines));
  }

  /** As docs/guide/sites.md advises, a node leaves the balancer before it stops. Its connections stay. */
  unlist(node: ClusterNode): void {
    this.#listed = this.cluster.others(node);
  }

  /** `work` waits for progress. It is called before the node stops, while it is away, and when it has its share again. */
  async restart(
    node: ClusterNode,
    work: () => Promise<void>,
    beforeStop?: (node: ClusterNode) => Promise<void>,
  ): Promise<void> {
    const { cluster } = this;
    this.unlist(node);
    await work();
    await beforeStop?.(node);
    await node.terminate();
    await work();
    await cluster.heal();
    this.#listed = cluster.nodes;
    await cluster.settle(cluster.nodes, 16);
    await work();
  }

  /** The requests that the nodes have split since they started. Without any, a test shows nothing about several slots. */
  async splits(): Promise<number> {
    const counts = this.cluster.nodes.map((node) => infoField(node, 'cluster', 'cluster_cross_slot_splits'));
    return (await Promise.all(counts)).reduce((sum, count) => sum + Number(count), 0);
  }
}
