/**
 * A cluster of real processes, with a proxy for each direction between two nodes. The caller must `end` it. The nodes
 * are also killed when this process exits.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Options } from '../server-process.js';
import { pollPause, waitFor } from '../wait.js';
import { Link } from './link.js';
import { ClusterNode, type RaftInfo } from './node.js';

/** Generous, because the machine may be busy. */
const TIMEOUT_MS = 60_000;

const IDS = ['a', 'b', 'c', 'd', 'e'];

export class Cluster {
  readonly nodes: readonly ClusterNode[];
  readonly links: readonly Link[];
  readonly directory: string;

  private constructor(nodes: readonly ClusterNode[], links: readonly Link[], directory: string) {
    this.nodes = nodes;
    this.links = links;
    this.directory = directory;
  }

  /**
   * Creates the nodes without starting them. Without proxies there are no links, and nodes connect directly. `suffix`
   * follows each node's letter.
   */
  static async make(size = 3, options: Options = {}, hasProxies = true, suffix = ''): Promise<Cluster> {
    const directory = mkdtempSync(join(tmpdir(), 'ringshard-cluster-'));
    const ids = IDS.slice(0, size).map((id) => id + suffix);
    const nodes = await Promise.all(ids.map((id) => ClusterNode.make(id, directory)));
    const pairs = nodes.flatMap((from) => nodes.filter((to) => hasProxies && to !== from).map((to) => ({ from, to })));
    const links = await Promise.all(pairs.map(({ from, to }) => Link.open(from.id, to.id, to.ports.peer)));
    for (const node of nodes) {
      const portOf = ({ id, ports }: ClusterNode) =>
        links.find((link) => link.from === node.id && link.to === id)?.port ?? ports.peer;
      mkdirSync(node.directory);
      node.configure(nodes.map((one) => `${one.id}=127.0.0.1:${portOf(one)}`).join(','), options);
    }
    return new Cluster(nodes, links, directory);
  }

  /** Starts all nodes, and waits until they serve. */
  static async start(size = 3, options: Options = {}, hasProxies = true, suffix = ''): Promise<Cluster> {
    return (await Cluster.make(size, options, hasProxies, suffix)).begin();
  }

  /** The second half of `start`. Ends the cluster if it fails. */
  async begin(): Promise<this> {
    try {
      for (const node of this.nodes) node.start();
      await Promise.all(this.nodes.map((node) => node.ready()));
      await this.settle();
      return this;
    } catch (error) {
      await this.end();
      throw error;
    }
  }

  node(id: string): ClusterNode {
    const found = this.nodes.find((node) => node.id === id);
    if (found === undefined) throw new Error(`there is no node ${id}`);
    return found;
  }

  others(...ids: readonly string[]): ClusterNode[] {
    return this.nodes.filter(({ id }) => !ids.includes(id));
  }

  /** Waits until a majority agrees on leader and term, and that node considers itself the leader. */
  async leader(): Promise<ClusterNode> {
    let leader: string | undefined;
    await waitFor(async () => {
      leader = agreedLeader(await this.#raftInfos(), this.nodes.length);
      return leader !== undefined;
    }, TIMEOUT_MS);
    return this.node(leader as string);
  }

  async #raftInfos(): Promise<Map<string, RaftInfo>> {
    const results = await Promise.all(this.nodes.map(async (node) => [node.id, await node.raftInfo()] as const));
    return new Map(results.filter((result): result is [string, RaftInfo] => result[1] !== undefined));
  }

  /** The links from any node in `from` to any node in `to`. */
  between(from: readonly string[], to: readonly string[]): Link[] {
    return this.links.filter((link) => from.includes(link.from) && to.includes(link.to));
  }

  /** The links between these nodes and all others, in both directions. */
  around(...ids: readonly string[]): Link[] {
    const rest = this.others(...ids).map(({ id }) => id);
    return [...this.between(ids, rest), ...this.between(rest, ids)];
  }

  /** Gives links, by default all, a round-trip time and a bandwidth in Mbit/s. */
  distance(roundTripMs: number, megabits = Number.POSITIVE_INFINITY, links = this.links): void {
    for (const link of links) link.distance(roundTripMs, megabits);
  }

  /** A one-way cut: no message of `from` reaches `to`, while those of `to` still arrive. */
  cut(from: readonly string[], to: readonly string[]): void {
    for (const link of this.between(from, to)) link.hold();
  }

  /** Clears all links, wakes and starts all nodes, and waits until they serve. */
  async heal(): Promise<void> {
    for (const link of this.links) link.clear();
    for (const node of this.nodes) {
      node.resume();
      if (!node.isRunning) node.start();
    }
    await Promise.all(this.nodes.map((node) => node.ready()));
  }

  /**
   * Waits until all nodes follow one leader and have applied every committed entry. Fails only if no node makes
   * progress for TIMEOUT_MS.
   */
  async settle(): Promise<void> {
    let last: ReadonlyMap<string, RaftInfo> = new Map();
    let applied = 0;
    const beganAt = Date.now();
    let progressAt = beganAt;
    while (!isSettled(last, this.nodes.length)) {
      last = await this.#raftInfos();
      const sum = [...last.values()].reduce((total, info) => total + info.applied, 0);
      if (sum > applied) progressAt = Date.now();
      applied = Math.max(applied, sum);
      if (Date.now() > progressAt + TIMEOUT_MS) throw new Error(`the nodes do not agree: ${this.#describe(last)}`);
      await pollPause(beganAt);
    }
  }

  #describe(infos: ReadonlyMap<string, RaftInfo>): string {
    const ended = this.nodes.filter((node) => !node.isRunning);
    return [JSON.stringify([...infos]), ...ended.map((node) => `node ${node.id} ${node.ending}`)].join('; ');
  }

  /** The nodes' output, for failure reports. */
  outputs(): string {
    return this.nodes.map(({ id, output }) => `--- node ${id}\n${output}`).join('\n');
  }

  /** Kills the nodes, calls `before`, then removes their folders. */
  async end(before = (): void => {}): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    for (const link of this.links) link.close();
    before();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Whether all `size` nodes follow one leader and have applied every committed entry. */
function isSettled(nodes: ReadonlyMap<string, RaftInfo>, size: number): boolean {
  if (nodes.size < size || agreedLeader(nodes, size) === undefined) return false;
  const infos = [...nodes.values()];
  const commit = Math.max(...infos.map((info) => info.commit));
  return infos.every((info) => info.isReady && info.applied === commit && info.leader === infos[0]?.leader);
}

/** The leader of the newest known term, if a majority of the `size` nodes agrees. */
function agreedLeader(infos: ReadonlyMap<string, RaftInfo>, size: number): string | undefined {
  const term = Math.max(...[...infos.values()].map((info) => info.term));
  const newest = [...infos.values()].filter((info) => info.term === term && info.leader !== '');
  const leader = newest[0]?.leader;
  if (leader === undefined || infos.get(leader)?.role !== 'leader') return undefined;
  return newest.length * 2 > size ? leader : undefined;
}
