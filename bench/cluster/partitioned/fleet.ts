/** A partitioned cluster, started as an operator would: a founder, and nodes that join it. */
import type { GroupDocument, GroupsDocument } from '../../../src/coordinator/partition/document.js';
import { waitFor } from '../../../test/support/wait.js';
import { withClient } from '../../support/resp-client.js';
import { type RunningServer, ringshardCommand, startServer } from '../../support/servers.js';

/** Generous: it only catches hangs. */
export const LIMIT_MS = 600_000;
const SLOT_BINS = 128;
const NODE = ['--shards', '1', '--http-port', '0', '--dir', '{dir}'];

/** The peer of a cluster's nodes: one server with a log. */
export function singleCommand(options: readonly string[] = []) {
  return ringshardCommand('single', [...NODE, '--appendonly', 'yes', '--appendfsync', 'always', ...options]);
}

export class Fleet {
  readonly nodes: RunningServer[] = [];
  readonly #options: readonly string[];

  private constructor(options: readonly string[]) {
    this.#options = options;
  }

  /** Runs `use` on `size` nodes, once they all serve. Each key is on one node, unless `options` has `--replicas`. */
  static async with<T>(size: number, options: readonly string[], use: (fleet: Fleet) => Promise<T>): Promise<T> {
    const fleet = new Fleet(options);
    try {
      while (fleet.nodes.length < size) await fleet.add();
      return await use(fleet);
    } finally {
      await Promise.all(fleet.nodes.map((node) => node.stop()));
    }
  }

  get port(): number {
    return (this.nodes[0] as RunningServer).port;
  }

  get pids(): number[] {
    return this.nodes.map(({ pid }) => pid);
  }

  async add(): Promise<void> {
    const name = `n${this.nodes.length + 1}`;
    const role = this.nodes.length === 0 ? ['--replicas', '1'] : ['--join', `127.0.0.1:${this.port}`];
    const peer = ['--node-id', name, '--cluster-port', '{port2}'];
    this.nodes.push(await startServer(ringshardCommand(name, [...NODE, ...peer, ...role, ...this.#options])));
    await this.until(({ groups }) =>
      groups.some(({ nodes }) => nodes.some((one) => one.name === name && one.role !== 'learner')),
    );
  }

  /** Waits until every group has its share of the slots, give or take a bin. */
  spread(): Promise<void> {
    const isEven = ({ bins, isMoving }: GroupDocument, _: number, { length }: readonly GroupDocument[]): boolean =>
      !isMoving && Math.abs(bins.filter((bin) => bin < SLOT_BINS).length - SLOT_BINS / length) < 2;
    return this.until(({ groups, isSeating }) => !isSeating && groups.every(isEven));
  }

  /** Waits until the founder's status satisfies `holds`. */
  until(holds: (status: GroupsDocument) => boolean): Promise<void> {
    return withClient(this.port, (client) =>
      waitFor(async () => {
        const reply = await client.send('GROUP', 'STATUS');
        const isMet = typeof reply === 'string' && holds(JSON.parse(reply));
        if (!isMet) await new Promise((resolve) => setTimeout(resolve, 50));
        return isMet;
      }, LIMIT_MS),
    );
  }

  async status(): Promise<GroupsDocument> {
    return JSON.parse(String(await withClient(this.port, (client) => client.send('GROUP', 'STATUS'))));
  }
}
