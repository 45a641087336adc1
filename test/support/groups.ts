/** A partitioned cluster of real processes, put together with GROUP SPREAD and GROUP MEET. The caller must `end` it. */

import { slotOfText } from '../../src/base/slots.js';
import type { GroupsDocument } from '../../src/coordinator/partition/document.js';
import { binOf } from '../../src/coordinator/partition/protocol/map.js';
import { BINS } from '../../src/engine/layout/bins.js';
import { Cluster } from './cluster/cluster.js';
import type { ClusterNode } from './cluster/node.js';
import type { Options } from './server-process.js';
import { waitFor } from './wait.js';

const TIMEOUT_MS = 60_000;
const ALL_BINS = Array.from({ length: BINS }, (_, bin) => bin);

export interface GroupsOptions {
  readonly replicas?: number;
  readonly options?: Options;
  /** Puts proxies between the nodes of each group, for faults. */
  readonly hasProxies?: boolean;
  /** Leaves all bins with the first group. Otherwise bin `b` is in group `b % count`. */
  readonly isUnspread?: boolean;
  /** Called for each group before its nodes start. */
  readonly prepare?: (group: Cluster, position: number) => Promise<void>;
}

export function binOfKey(key: string): number {
  return binOf(0, slotOfText(key));
}

/** A hash tag, with its braces, whose keys are in `bin`. */
export function tagIn(bin: number): string {
  for (let i = 0; ; i++) if (binOfKey(String(i)) === bin) return `{${i}}`;
}

/** Runs one command on a connection of its own. An error reply rejects. */
export async function ask(node: ClusterNode, ...words: string[]): Promise<unknown> {
  const client = await node.open();
  try {
    const reply = await client.call(...words);
    if (typeof reply === 'string' && reply.startsWith('-')) throw new Error(reply.slice(1));
    return reply;
  } finally {
    client.close();
  }
}

export async function statusOf(node: ClusterNode): Promise<GroupsDocument> {
  return JSON.parse(String(await ask(node, 'GROUP', 'STATUS')));
}

/** Waits until no move is going on, every group is up, and all nodes know the same owners. */
export async function settleMoves(nodes: readonly ClusterNode[]): Promise<void> {
  const ownersOf = ({ groups }: GroupsDocument) => JSON.stringify(groups.map(({ bins }) => bins));
  const isCalm = ({ groups }: GroupsDocument) => groups.every(({ isUp, isMoving }) => isUp && !isMoving);
  await waitFor(async () => {
    const all = await Promise.all(nodes.map(statusOf)).catch(() => []);
    return new Set(all.map(ownersOf)).size === 1 && all.every(isCalm);
  }, TIMEOUT_MS);
}

/** Repeats a handshake that has timed out, because no option extends its two seconds. */
function meet(node: ClusterNode, other: ClusterNode): Promise<void> {
  const again = (error: Error) => (error.message.endsWith('no answer') ? false : Promise.reject(error));
  return waitFor(() => ask(node, 'GROUP', 'MEET', `127.0.0.1:${other.ports.client}`).then(() => true, again));
}

export class Groups {
  /** Nodes are named a1, b1, ... in the first group, a2, b2, ... in the second. */
  readonly groups: Cluster[] = [];
  readonly ids: string[] = [];

  static async start(count: number, how: GroupsOptions = {}): Promise<Groups> {
    const { replicas = 1, options = {}, hasProxies = false, isUnspread = false } = how;
    const all = new Groups();
    try {
      const started = await Promise.allSettled(
        Array.from({ length: count }, async (_, i) => {
          const group = await Cluster.make(replicas, { 'cluster-balance': 'no', ...options }, hasProxies, `${i + 1}`);
          all.groups[i] = group;
          await how.prepare?.(group, i);
          await group.heal();
          await group.settle();
        }),
      );
      for (const result of started) if (result.status === 'rejected') throw result.reason;
      await all.#unite(replicas);
      for (let to = 1; to < count && !isUnspread; to++) {
        await all.move(
          0,
          to,
          ALL_BINS.filter((bin) => bin % count === to),
        );
      }
      return all;
    } catch (error) {
      await all.end();
      throw error;
    }
  }

  get nodes(): ClusterNode[] {
    return this.groups.flatMap(({ nodes }) => nodes);
  }

  leader(group: number): Promise<ClusterNode> {
    return (this.groups[group] as Cluster).leader();
  }

  async #unite(replicas: number): Promise<void> {
    const first = await this.leader(0);
    for (const i of this.groups.keys()) {
      const leader = await this.leader(i);
      if (i === 0) await ask(leader, 'GROUP', 'SPREAD', `${replicas}`);
      else await meet(leader, first);
      const { group } = await statusOf(leader);
      this.ids.push(group);
      await this.until(({ groups }) => groups.some(({ id, nodes }) => id === group && nodes.length !== 0), [leader]);
    }
    await this.until(({ groups }) => groups.flatMap(({ nodes }) => nodes).length === this.nodes.length);
  }

  /** Waits until the status of each of `nodes` satisfies `holds`. */
  async until(holds: (status: GroupsDocument) => boolean, nodes = this.nodes): Promise<void> {
    for (const node of nodes.filter(({ isAwake }) => isAwake)) {
      await waitFor(() => statusOf(node).then(holds, () => false), TIMEOUT_MS);
    }
  }

  settle(): Promise<void> {
    return settleMoves(this.nodes);
  }

  /** Moves bins between groups, given by their positions. Resolves when all running nodes know the new owner. */
  async move(from: number, to: number, bins: readonly number[]): Promise<void> {
    const leader = await this.leader(from);
    const target = this.ids[to] as string;
    const number = Number(await ask(leader, 'GROUP', 'MOVE', target, ...bins.map(String)));
    const find = ({ moves }: GroupsDocument) =>
      moves.find((one) => one.from === this.ids[from] && one.number === number);
    await this.until((status) => (find(status)?.endMs ?? 0) !== 0, [leader]);
    const { error } = find(await statusOf(leader)) ?? {};
    if (error !== '') throw new Error(`the move has failed: ${error}`);
    await this.until(({ groups }) => groups.some(({ id, bins: own }) => id === target && own.includes(bins[0] ?? 0)));
  }

  outputs(): string {
    return this.groups.map((group) => group.outputs()).join('\n');
  }

  /** Kills the nodes, and calls `before` for each group before it removes that group's folders. */
  async end(before = (_: Cluster): void => {}): Promise<void> {
    await Promise.all(this.groups.map((group) => group.end(() => before(group))));
  }
}
