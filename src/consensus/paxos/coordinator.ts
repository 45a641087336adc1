/**
 * On the Raft leader, leads the configuration to the group's membership: first a joint one, then a walk that rewrites
 * every key to a majority of the new voters, then those alone.
 */
import { type Configuration, isJoint } from './configuration.js';
import { planChange, planHandOver, type Wanted } from './plan.js';
import type { Proposer } from './proposer.js';
import type { Shared } from './shared.js';
import { Walk } from './walk.js';

export class Coordinator<Command, Reply> {
  readonly #shared: Shared<Command, Reply>;
  readonly #proposer: Proposer<Command, Reply>;
  /** The stores of the nodes that have asked for a seat in this epoch. */
  readonly applicants = new Map<string, number>();
  #transfer: Walk<Command, Reply> | undefined;

  constructor(shared: Shared<Command, Reply>, proposer: Proposer<Command, Reply>) {
    this.#shared = shared;
    this.#proposer = proposer;
  }

  get dueAt(): number {
    return this.#transfer?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the configuration to propose, if there is one. */
  lead(wanted: Wanted): Configuration | undefined {
    const { configuration, number } = this.#shared.seat;
    const change = planChange(configuration, wanted, this.applicants);
    if (change !== undefined || !isJoint(configuration) || number === 0) return change;
    // A voter answers the walk only in this epoch. From then on, it accepts nothing from the last one.
    this.#transfer ??= new Walk(this.#shared, this.#proposer, [], () => true);
    return this.#transfer.isDone ? planHandOver(configuration, wanted, this.#transfer.highest) : undefined;
  }

  work(): void {
    this.#transfer?.work();
  }

  /** The epoch or the leader has changed. */
  stop(): void {
    this.#transfer?.stop();
    this.#transfer = undefined;
    this.applicants.clear();
  }
}
