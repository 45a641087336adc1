/** An operator who drains nodes, starts them again and replaces dead ones, one at a time. */
import { rmSync } from 'node:fs';
import type { GroupNodeDocument, GroupsDocument } from '../../src/coordinator/partition/document.js';
import type { ClusterNode } from '../support/cluster/node.js';
import { ask, statusOf } from '../support/groups.js';
import type { Random } from '../support/random.js';
import { soon } from '../support/wait.js';

const ANSWER_MS = 2000;
const OUTSIDE_MAX = 2;
/** A new node that comes while the dead one's group has no leader begins a group. The dead one is then drained. */
const REPLACE_MS = 30_000;

export interface ChurnCounts {
  joins: number;
  drains: number;
  replacements: number;
}

export class Churn {
  readonly #all: readonly ClusterNode[];
  /** So many nodes always stay. */
  readonly #least: number;
  readonly #counts: ChurnCounts;
  /** Drained or replaced, and stopped. */
  readonly #outside = new Set<ClusterNode>();
  #change: { readonly node: ClusterNode; readonly type: keyof ChurnCounts } | undefined;
  /** The node that a replacement has killed. */
  #dead: { readonly node: ClusterNode; readonly since: number } | undefined;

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
    if (this.#change === undefined) return '';
    const { node, type } = this.#change;
    return `node ${node.id} ${type === 'replacements' ? 'replaces another' : type}`;
  }

  begin(random: Random): void {
    const { inside } = this;
    const drains = inside.length > this.#least && (this.#outside.size === 0 || random.chance(0.5));
    const node = random.pick(drains ? inside : [...this.#outside]);
    this.#change = { node, type: drains ? 'drains' : 'joins' };
    if (this.#outside.delete(node)) node.start();
  }

  /** Kills a node for good, and starts one without data. Every group must be able to lose a voter. */
  async replace(random: Random): Promise<void> {
    const [dead, node] = [random.pick(this.inside), random.pick([...this.#outside])];
    this.#change = { node, type: 'replacements' };
    this.#dead = { node: dead, since: Date.now() };
    this.#outside.add(dead);
    await dead.kill();
    rmSync(node.directory, { recursive: true });
    this.#outside.delete(node);
    node.start();
  }

  /** Takes the pending change a step further. Rejects if a node does not answer or refuses. */
  async advance(): Promise<void> {
    if (this.#change === undefined) return;
    const { node, type } = this.#change;
    const others = this.inside.filter((one) => one !== node);
    const views = await soon(Promise.all(others.map(statusOf)), ANSWER_MS);
    const listed = views.map((view) => listingOf(node, view));
    if (type !== 'drains') {
      if (listed.includes(undefined) || !(await this.#isDeadGone(views, node))) return;
    } else if (listed.some((one) => one !== undefined)) {
      // A node that is restarted after it has left joins anew, and is drained again.
      if (!listed.some((one) => one?.isDraining))
        await soon(ask(others[0] as ClusterNode, 'GROUP', 'DRAIN', node.id), ANSWER_MS);
      return;
    } else if (!(await this.#stop(node))) return;
    this.#counts[type]++;
    this.#change = undefined;
  }

  async #isDeadGone(views: readonly GroupsDocument[], asked: ClusterNode): Promise<boolean> {
    const dead = this.#dead;
    if (dead !== undefined && views.some((view) => listingOf(dead.node, view) !== undefined)) {
      // A group without keys may have had no other voter.
      const lost = views[0]?.groups.find(
        ({ bins, nodes }) => bins.length === 0 && nodes[0]?.name === dead.node.id && nodes.length === 1,
      );
      const words = lost === undefined ? ['DRAIN', dead.node.id] : ['FORGET', lost.id];
      if (Date.now() > dead.since + REPLACE_MS) await soon(ask(asked, 'GROUP', ...words), ANSWER_MS);
      return false;
    }
    this.#dead = undefined;
    return true;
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
