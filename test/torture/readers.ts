/**
 * A client at each node that reads a counter often enough to get the node a read lease, and now and then another that
 * increments it. No read may return less than any client had seen before it was sent.
 */
import type { ClusterNode } from '../support/cluster/node.js';
import { ask } from '../support/cluster/retry.js';
import type { RawClient } from '../support/raw-client.js';
import { sleep } from '../support/wait.js';
import type { Subject } from './subject.js';

const READ_PAUSE_MS = 15;
const WRITE_PAUSE_MS = 300;

export class Readers {
  readonly #cluster: Subject;
  readonly #key: string;
  readonly #ended: Promise<unknown>;
  #isEnding = false;
  #seen = 0;
  #failure: Error | undefined;
  #leased = 0;

  constructor(cluster: Subject, prefix: string) {
    this.#cluster = cluster;
    this.#key = `${cluster.isPartitioned ? `{${prefix}}` : prefix}readers`;
    this.#ended = Promise.all(
      cluster.nodes.flatMap((node) => [this.#run(node, 'GET', READ_PAUSE_MS), this.#run(node, 'INCR', WRITE_PAUSE_MS)]),
    );
  }

  async #run(node: ClusterNode, command: string, pauseMs: number): Promise<void> {
    for (; !this.#isEnding; await sleep(WRITE_PAUSE_MS)) {
      const client = await node.open().catch(() => undefined);
      // Faults break connections.
      if (client !== undefined) await this.#use(node, client, command, pauseMs).catch(() => {});
      client?.close();
    }
  }

  async #use({ id }: ClusterNode, client: RawClient, command: string, pauseMs: number): Promise<void> {
    for (let sent = 0, isLeased = false; !this.#isEnding; await sleep(pauseMs)) {
      if (command === 'GET' && sent++ % 20 === 0)
        isLeased = String(await client.call('INFO', 'raft')).includes('raft_read_lease:1');
      const least = this.#seen;
      const value = Number(await client.call(command, this.#key));
      if (Number.isNaN(value)) continue;
      if (value < least) this.#failure ??= new Error(`${command} at node ${id} gave ${value}, after ${least} was seen`);
      this.#seen = Math.max(this.#seen, value);
      if (isLeased) this.#leased++;
    }
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#ended;
  }

  /** For a healed cluster. Returns about how many reads were answered by a node with a lease. */
  async verify(): Promise<number> {
    if (this.#failure !== undefined) throw this.#failure;
    await ask(this.#cluster.nodes[0] as ClusterNode, 'DEL', this.#key);
    return this.#leased;
  }
}
