/** A client at each node that sends mixed pipelines during the faults (pipeline-order.ts). */
import type { ClusterNode } from '../support/cluster/node.js';
import { ask } from '../support/cluster/retry.js';
import { Random } from '../support/random.js';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { sleep } from '../support/wait.js';
import { PipelineOrder } from './pipeline-order.js';
import type { Subject } from './subject.js';

const KEYS = 4;
const STEPS_MAX = 24;
const PAUSE_MS = 100;

export class Pipelines {
  readonly #cluster: Subject;
  readonly #keys: string[][] = [];
  readonly #ended: Promise<unknown>;
  #isEnding = false;
  #failure: Error | undefined;
  #checked = 0;

  constructor(cluster: Subject, { seed, prefix }: { readonly seed: number; readonly prefix: string }) {
    this.#cluster = cluster;
    this.#ended = Promise.all(cluster.nodes.map((node, i) => this.#run(node, prefix, new Random(seed + i))));
  }

  async #run(node: ClusterNode, prefix: string, random: Random): Promise<void> {
    for (; !this.#isEnding; await sleep(PAUSE_MS)) {
      const client = await node.open().catch(() => undefined);
      if (client === undefined) continue;
      // A lost connection's requests may still run, so each one has keys of its own.
      const name = `${this.#cluster.isPartitioned ? `{${prefix}}` : prefix}pipeline:${this.#keys.length}`;
      const keys = Array.from({ length: KEYS }, (_, i) => `${name}:${i}`);
      this.#keys.push(keys);
      await this.#use(client, new PipelineOrder(keys), random).catch((error: Error) => {
        this.#failure ??= new Error(`a pipeline at node ${node.id}: ${error.message}`);
      });
      client.close();
    }
  }

  async #use(client: RawClient, order: PipelineOrder, random: Random): Promise<void> {
    for (; !this.#isEnding; await sleep(PAUSE_MS)) {
      const steps = Array.from({ length: random.between(2, STEPS_MAX) }, () => order.draw(random));
      client.send(Buffer.concat(steps.flatMap(({ commands }) => commands.map((words) => request(...words)))));
      for (const step of steps) {
        const replies = await client.replies(step.commands.length).catch((error: Error) => {
          if (!client.isClosed) throw new Error(`no reply to ${step.commands.join('; ')}: ${error.message}`);
        });
        if (replies === undefined) return;
        if (order.check(step, plain(replies.at(-1)))) this.#checked++;
      }
    }
  }

  /** Waits for the replies to all that has been sent. */
  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#ended;
  }

  /** For a healed cluster. Returns the number of requests that have succeeded. */
  async verify(): Promise<number> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#keys.length !== 0) await ask(this.#cluster.nodes[0] as ClusterNode, 'DEL', ...this.#keys.flat());
    return this.#checked;
  }
}
