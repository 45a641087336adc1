/** Starts a second process on a node's folder, as in a rolling update. It must not write while the first is alive. */
import type { Cluster } from '../support/cluster/cluster.js';
import type { Fault } from '../support/cluster/faults.js';
import { freePort } from '../support/free-port.js';
import type { Random } from '../support/random.js';
import type { ServerProcess } from '../support/server-process.js';

export class SecondProcess implements Fault {
  readonly name = 'a second process';
  readonly #running: ServerProcess[] = [];

  async begin({ nodes }: Cluster, random: Random): Promise<string> {
    const node = random.pick(nodes);
    const options = { port: await freePort(), 'memcached-port': 0, 'http-port': 0 };
    this.#running.push(node.startAnother(options));
    return `${this.name}: ${node.id}`;
  }

  async end(): Promise<void> {
    await Promise.all(this.#running.splice(0).map((process) => process.kill()));
  }
}
