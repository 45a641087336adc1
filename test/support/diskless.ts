/** A cluster of real processes with `cluster-storage memory`, which all have the same options. The caller must `end` it. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Link } from './cluster/link.js';
import { ANSWER_MS, ClusterNode } from './cluster/node.js';
import { ask, statusOf } from './groups.js';
import { addressOf } from './growing.js';
import type { Options } from './server-process.js';
import { sleep, waitFor } from './wait.js';

const DETOURS = join(import.meta.dirname, 'detours.cjs');
const TIMEOUT_MS = 90_000;
/** Dividing a group of three copies takes 40 s on an idle machine. */
const SETTLE_TIMEOUT_MS = 170_000;
const SLOTS_PER_BIN = 128;

/** One group with fixed `peers`, or a partitioned cluster with this many `replicas`. */
export type Shape = 'peers' | number;

export async function isReady(node: ClusterNode): Promise<boolean> {
  const response = await fetch(`http://127.0.0.1:${node.ports.http}/readyz`, {
    signal: AbortSignal.timeout(ANSWER_MS),
  }).catch(() => undefined);
  await response?.arrayBuffer().catch(() => {});
  return response?.ok === true;
}

export async function infoField(node: ClusterNode, section: string, name: string): Promise<string | undefined> {
  return new RegExp(`^${name}:(.*?)\r?$`, 'm').exec(String(await ask(node, 'INFO', section)))?.[1];
}

export const toleratedAt = async (node: ClusterNode) =>
  Number(await infoField(node, 'cluster', 'cluster_tolerated_failures'));

export class Diskless {
  readonly nodes: ClusterNode[] = [];
  /** Configured like the others, but in no list. */
  readonly spares: ClusterNode[] = [];
  /** The `node-id`s that differ from a node's `id`. */
  readonly #names = new Map<ClusterNode, string>();
  /** With proxies: one for each ordered pair of nodes and each port. */
  readonly links: Link[] = [];
  readonly directory = mkdtempSync(join(tmpdir(), 'ringshard-diskless-'));

  readonly shape: Shape;

  private constructor(shape: Shape) {
    this.shape = shape;
  }

  /** Does not start the nodes. */
  static async make(
    size: number,
    shape: Shape,
    options: Options = {},
    hasProxies = false,
    spares = 0,
  ): Promise<Diskless> {
    const cluster = new Diskless(shape);
    const { nodes, directory } = cluster;
    for (let i = 0; i < size + spares; i++) nodes.push(await ClusterNode.make('abcdefghi'[i] as string, directory));
    const peers = nodes.map(({ id, ports }) => `${id}=127.0.0.1:${ports.peer}`).join(',');
    for (const node of nodes) {
      const partitioned = {
        replicas: shape,
        join: nodes.slice(0, size).map(addressOf).join(','),
        'cluster-port': node.ports.peer,
      };
      const own = { 'cluster-storage': 'memory', shards: 1, ...(shape !== 'peers' && partitioned), ...options };
      mkdirSync(node.directory);
      node.configure(shape === 'peers' ? peers : '', own);
      if (hasProxies) await cluster.#addProxies(node);
    }
    cluster.spares.push(...nodes.splice(size));
    return cluster;
  }

  /** Gives all nodes a list of the present ones and of `stale`, also for their next start. */
  async setLists(stale: readonly ClusterNode[] = []): Promise<void> {
    const list = [...this.nodes, ...stale].map(addressOf).join(',');
    for (const node of this.nodes) {
      node.override({ join: list });
      if (node.isAwake) await ask(node, 'CONFIG', 'SET', 'join', list);
    }
  }

  /** Starts a spare node, under the name of the `replaced` one if there is any. */
  async grow(replaced?: ClusterNode): Promise<void> {
    const node = this.spares.shift() as ClusterNode;
    const nameOf = (one: ClusterNode) => this.#names.get(one) ?? one.id;
    const names = [nameOf(replaced ?? node), nameOf(node)] as const;
    this.#names.set(node, names[0]).set(replaced ?? node, names[1]);
    node.override({ 'node-id': names[0] });
    this.nodes.push(node);
    await this.setLists();
    node.start();
  }

  async drain(node: ClusterNode): Promise<void> {
    const from = node.output.length;
    await ask(this.others(node)[0] as ClusterNode, 'GROUP', 'DRAIN', this.#names.get(node) ?? node.id);
    await waitFor(() => node.output.includes('drained and may be stopped', from), 2 * TIMEOUT_MS);
  }

  /** Stops a node, and leaves the lists as they are. */
  async remove(node: ClusterNode): Promise<void> {
    await node.terminate();
    this.spares.push(...this.nodes.splice(this.nodes.indexOf(node), 1));
  }

  async #addProxies(from: ClusterNode): Promise<void> {
    const detours: string[] = [];
    for (const { id, ports } of this.others(from)) {
      for (const port of [ports.client, ports.peer]) {
        const link = await Link.open(from.id, id, port);
        this.links.push(link);
        detours.push(`${port}:${link.port}`);
      }
    }
    from.env = { ...from.env, NODE_OPTIONS: `--require=${DETOURS}`, DETOURS: detours.join(',') };
  }

  others(...nodes: readonly ClusterNode[]): ClusterNode[] {
    return this.nodes.filter((node) => !nodes.includes(node));
  }

  /** The links between these nodes and all others. */
  around(...nodes: readonly ClusterNode[]): Link[] {
    const isInside = (id: string) => nodes.some((node) => node.id === id);
    return this.links.filter(({ from, to }) => isInside(from) !== isInside(to));
  }

  async restart(...nodes: readonly ClusterNode[]): Promise<void> {
    await Promise.all(nodes.map((node) => node.kill()));
    for (const node of nodes) node.start();
  }

  /** Clears all links, wakes and starts all nodes, and waits until they are ready. */
  async heal(): Promise<this> {
    for (const link of this.links) link.clear();
    for (const node of this.nodes) {
      node.resume();
      if (!node.isRunning) node.start();
    }
    await this.ready();
    return this;
  }

  /** Waits until the nodes are ready at the same time, and each can reach every key. */
  async ready(nodes: readonly ClusterNode[] = this.nodes): Promise<void> {
    const serves = async (node: ClusterNode) => {
      if (!node.isRunning) throw new Error(`node ${node.id} ${node.ending}`);
      return (
        (await isReady(node)) &&
        ask(node, 'DBSIZE').then(
          () => true,
          () => false,
        )
      );
    };
    await waitFor(async () => (await Promise.all(nodes.map(serves))).every(Boolean), TIMEOUT_MS);
  }

  /** Waits until every node votes, and the groups have shares of the slots that differ by at most `bins`. */
  async settle(nodes: readonly ClusterNode[] = this.nodes, bins = 3): Promise<this> {
    const shape = this.shape;
    const isSettled = async (node: ClusterNode) => {
      if (shape === 'peers') {
        const info = String(await ask(node, 'INFO', 'raft'));
        return info.includes('raft_ready:1') && !/role[:=]learner|connected=0/.test(info);
      }
      const { groups, isSeating } = await statusOf(node);
      // A cluster that has shrunk to one group goes on listing the others.
      const owners = groups.filter(({ slots }) => slots.length !== 0);
      const voters = (nodes.length > shape ? groups : owners).map((group) =>
        group.nodes.filter((one) => one.role !== 'learner' && one.isConnected),
      );
      const shares = (nodes.length > shape ? groups : owners).map(({ slots }) =>
        slots.reduce((sum, [first, last]) => sum + last + 1 - first, 0),
      );
      return (
        !isSeating &&
        groups.every(({ isUp, isMoving }) => isUp && !isMoving) &&
        voters.every(({ length }) => length === Math.min(shape, nodes.length)) &&
        new Set(voters.flat().map(({ clientAddress }) => clientAddress)).size === nodes.length &&
        Math.max(...shares) - Math.min(...shares) <= bins * SLOTS_PER_BIN
      );
    };
    await waitFor(async () => {
      await sleep(50);
      return (await Promise.all(nodes.map((node) => isSettled(node).catch(() => false)))).every(Boolean);
    }, SETTLE_TIMEOUT_MS);
    return this;
  }

  /** The first node that leads a group. */
  async leader(): Promise<ClusterNode> {
    let leader: ClusterNode | undefined;
    await waitFor(async () => {
      const infos = await Promise.all(this.nodes.map((node) => node.raftInfo()));
      leader = this.nodes.find((_, i) => infos[i]?.role === 'leader');
      return leader !== undefined;
    }, TIMEOUT_MS);
    return leader as ClusterNode;
  }

  outputs(): string {
    return [...this.nodes, ...this.spares].map(({ id, output }) => `--- node ${id}\n${output}`).join('\n');
  }

  async end(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    for (const link of this.links) link.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
