/** Makes a node's wall clock jump. It stays wrong until the next jump. */
import type { Cluster } from '../support/cluster/cluster.js';
import type { Fault } from '../support/cluster/faults.js';
import type { Random } from '../support/random.js';
import { SystemClock } from '../support/system-clock.js';

const HOUR_MS = 3_600_000;
/** A node measures the size of a jump between two readings of its clocks. */
const MEASURING_MS = 1000;

export class ClockFault implements Fault {
  readonly name = 'clock jumps';
  readonly #clocks: ReadonlyMap<string, SystemClock>;
  /** The extremes of the offsets so far. */
  #least = 0;
  #most = 0;

  /** Construct before the nodes start. */
  constructor({ nodes }: Cluster) {
    this.#clocks = new Map(nodes.map(({ id }) => [id, new SystemClock()]));
    for (const node of nodes) node.env = (this.#clocks.get(node.id) as SystemClock).env;
  }

  /** How far expiry times may have moved: the log's time follows the most advanced clock that a leader has had. */
  get skewMs(): number {
    return this.#most === this.#least ? 0 : this.#most - this.#least + MEASURING_MS;
  }

  async begin({ nodes }: Cluster, random: Random): Promise<string> {
    const { id } = random.pick(nodes);
    const ms = random.between(-HOUR_MS, HOUR_MS);
    this.#least = Math.min(this.#least, ms);
    this.#most = Math.max(this.#most, ms);
    this.#clocks.get(id)?.set(ms);
    return `${this.name}: ${id} is ${Math.round(ms / 1000)} s off`;
  }

  /** Call after all nodes have exited. */
  remove(): void {
    for (const clock of this.#clocks.values()) clock.remove();
  }
}
