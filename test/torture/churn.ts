/** An operator who drains nodes, stops them and starts them again, one at a time. */
import type { GroupNodeDocument, GroupsDocument } from '../../src/acceptor/groups/document.js';
import type { ClusterNode } from '../support/cluster/node.js';
import { ask, statusOf } from '../support/groups.js';
import type { Random } from '../support/random.js';
import { soon } from '../support/wait.js';

const ANSWER_MS = 2000;
const OUTSIDE_MAX = 2;

export interface ChurnCounts {
  joins: number;
  drains: number;
}

export class Churn {
  readonly #all: readonly ClusterNode[];
  /** So many nodes always stay. */
  readonly #least: number;
  readonly #counts: ChurnCounts;
  /** Drained and stopped. */
  readonly #outside = new Set<ClusterNode>();
  #change: { readonly node: ClusterNode; readonly type: keyof ChurnCounts } | undefined;

  constructor(all: readonly ClusterNode[], replicas: number, counts: ChurnCounts) {
    this.#all = all;
    this.#least = Math.max(replicas, all.length - OUTSIDE_MAX);
    this.#counts = counts;
  }

  /** The nodes that should be running. */
  get inside(): ClusterNode[] {
    return this.#all.filter((node) => !this.#outside.has(node));
  }

  /** What has been begun and has not ended, or ''. */
  get pending(): string {
    return this.#change === undefined ? '' : `node ${this.#change.node.id} ${this.#change.type}`;
  }

  begin(random: Random): void {
    const { inside } = this;
    const drains = inside.length > this.#least && (this.#outside.size === 0 || random.chance(0.5));
    const node = random.pick(drains ? inside : [...this.#outside]);
    this.#change = { node, type: drains ? 'drains' : 'joins' };
    if (this.#outside.delete(node)) node.start();
  }

  /** Takes the pending change a step further. Rejects if a node does not answer or refuses. */
  async advance(): Promise<void> {
    if (this.#change === undefined) return;
    const { node, type } = this.#change;
    const others = this.inside.filter((one) => one !== node);
    const views = await soon(Promise.all(others.map(statusOf)), ANSWER_MS);
    const listed = views.map((view) => listingOf(node, view));
    if (type === 'joins') {
      if (listed.includes(undefined)) return;
    } else if (listed.some((one) => one !== undefined)) {
      // A node that is restarted after it has left joins anew, and is drained again.
      if (!listed.some((one) => one?.isDraining))
        await soon(ask(others[0] as ClusterNode, 'GROUP', 'DRAIN', node.id), ANSWER_MS);
      return;
    } else if (!(await this.#stop(node))) return;
    this.#counts[type]++;
    this.#change = undefined;
  }

  /** Stops a node that says it may be stopped. One that has missed its own drain joins again instead. */
  async #stop(node: ClusterNode): Promise<boolean> {
    if (!node.isAwake || !node.process.output.includes('This node is drained')) return false;
    this.#outside.add(node);
    await node.kill();
    return true;
  }
}

function listingOf({ id }: ClusterNode, { groups }: GroupsDocument): GroupNodeDocument | undefined {
  return groups.flatMap(({ nodes }) => nodes).find(({ name }) => name === id);
}
