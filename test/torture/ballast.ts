/** Writes large filler values to force log compaction, so that nodes that were down need a snapshot. */

import type { Cluster } from '../support/cluster/cluster.js';
import { RawClient } from '../support/raw-client.js';
import { sleep, soon } from '../support/wait.js';

const VALUE = 'x'.repeat(50_000);
const KEYS = 5;
const PAUSE_MS = 15;
const TIMEOUT_MS = 2000;

export class Ballast {
  readonly #cluster: Pick<Cluster, 'nodes'>;
  readonly #ended: Promise<void>;
  #isEnding = false;

  constructor(cluster: Pick<Cluster, 'nodes'>) {
    this.#cluster = cluster;
    this.#ended = this.#write();
  }

  async #write(): Promise<void> {
    for (let turn = 0; !this.#isEnding; turn++) {
      const node = this.#cluster.nodes[turn % this.#cluster.nodes.length];
      let client: RawClient | undefined;
      try {
        if (node?.isAwake !== true) continue;
        client = await soon(RawClient.open(node.ports.client), TIMEOUT_MS);
        for (let i = 0; !this.#isEnding; i++) {
          const answer = await soon(client.call('SET', `ballast:${i % KEYS}`, VALUE), TIMEOUT_MS);
          if (answer !== 'OK') break;
          await sleep(PAUSE_MS);
        }
      } catch {
        // Try the next node.
      } finally {
        client?.close();
        await sleep(PAUSE_MS);
      }
    }
  }

  end(): Promise<void> {
    this.#isEnding = true;
    return this.#ended;
  }
}
