/** Makes a node's wall clock jump. It stays wrong until the next jump. */
import type { Cluster } from '../support/cluster/cluster.js';
import type { Fault } from '../support/cluster/faults.js';
import type { Random } from '../support/random.js';
import { SystemClock } from '../support/system-clock.js';

const HOUR_MS = 3_600_000;
/** The largest difference between two clocks. */
export const SKEW_MAX_MS = 2 * HOUR_MS;

export class ClockFault implements Fault {
  readonly name = 'clock jumps';
  readonly #clocks: ReadonlyMap<string, SystemClock>;

  /** Construct before the nodes start. */
  constructor({ nodes }: Cluster) {
    this.#clocks = new Map(nodes.map(({ id }) => [id, new SystemClock()]));
    for (const node of nodes) node.env = (this.#clocks.get(node.id) as SystemClock).env;
  }

  async begin({ nodes }: Cluster, random: Random): Promise<string> {
    const { id } = random.pick(nodes);
    const ms = random.between(-HOUR_MS, HOUR_MS);
    this.#clocks.get(id)?.set(ms);
    return `${this.name}: ${id} is ${Math.round(ms / 1000)} s off`;
  }

  /** Call after all nodes have exited. */
  remove(): void {
    for (const clock of this.#clocks.values()) clock.remove();
  }
}
