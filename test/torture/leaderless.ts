/** A round's clients in the leaderless database, beside those of the Raft database. */
import { servesLeaderless } from '../support/cluster/leaderless.js';
import { verify } from '../support/cluster/workload/verify.js';
import { Workload, type WorkloadOptions } from '../support/cluster/workload/workload.js';
import { Fencing } from './fencing.js';
import type { Subject } from './subject.js';

export class LeaderlessClients {
  readonly #cluster: Subject;
  readonly #workload: Workload;
  readonly #fencing: Fencing;

  /** Starts the clients. `options` names the database. */
  constructor(cluster: Subject, options: WorkloadOptions) {
    this.#cluster = cluster;
    this.#workload = new Workload(cluster, options);
    this.#fencing = new Fencing(cluster, options);
  }

  async end(): Promise<void> {
    await Promise.all([this.#workload.end(), this.#fencing.end()]);
  }

  /** Throws on a violation. */
  async verify() {
    await servesLeaderless(this.#cluster.nodes);
    return { ...(await verify(this.#cluster, this.#workload)), tokens: await this.#fencing.verify() };
  }
}
