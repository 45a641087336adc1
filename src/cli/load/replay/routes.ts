/** Chooses the connections for a replay's requests, and holds each until its pipeline has room. */
import { Fifo } from '../../../base/fifo.js';
import { MAX_LINE_BYTES } from '../plan/limits.js';
import type { Plan } from '../plan/plan.js';
import type { LinkPool } from '../worker/link-pool.js';
import type { LoadEngine } from '../worker/load-engine.js';

export type Links = Pick<LinkPool, 'links' | 'nodeCount'>;

export class Routes<J> {
  readonly #engine: LoadEngine;
  readonly #pool: Links;
  readonly #plan: Plan;
  readonly #queues: Fifo<J>[];
  /** Where a key is put to find its slot. */
  readonly #scratch: number;
  #turn = 0;

  constructor(engine: LoadEngine, pool: Links, plan: Plan) {
    this.#engine = engine;
    this.#pool = pool;
    this.#plan = plan;
    this.#queues = Array.from({ length: plan.connections }, () => new Fifo());
    this.#scratch = engine.exports.allocate(MAX_LINE_BYTES) >>> 0;
  }

  /** An open connection to the key's node, with room if there is one. Between two calls of `send` it prefers one. */
  choose(key: string): number {
    const { exports, bytes } = this.#engine;
    const { connections, pipeline, target } = this.#plan;
    const nodes = this.#pool.nodeCount;
    const node = target.cluster
      ? exports.nodeOfKey(this.#scratch, bytes.write(key, this.#scratch, key.length, 'latin1'))
      : 0;
    // Connections go to the nodes in turn.
    const count = Math.ceil((connections - node) / nodes);
    let chosen = node % connections;
    for (let i = 0; i < count; i++) {
      const link = node + ((this.#turn + i) % count) * nodes;
      if (exports.isReady(link) === 0) continue;
      chosen = link;
      if (exports.pending(link) + (this.#queues[link] as Fifo<J>).size < pipeline) break;
    }
    return chosen;
  }

  add(link: number, job: J): void {
    this.#queues[link]?.push(job);
  }

  /** Passes the requests that have room to `give`, and writes them. Those of a closed connection go to `giveUp`. */
  send(give: (link: number, job: J) => void, giveUp: (job: J) => void): void {
    const { exports } = this.#engine;
    this.#turn++;
    for (const [link, queue] of this.#queues.entries()) {
      if (queue.size === 0) continue;
      if (exports.isReady(link) === 0) {
        while (queue.size > 0) giveUp(queue.shift() as J);
        continue;
      }
      while (queue.size > 0 && exports.pending(link) < this.#plan.pipeline) give(link, queue.shift() as J);
      this.#pool.links[link]?.flush();
    }
  }
}
