/** A group whose nodes run in the test's process. The test sets its bin states itself, so requests are never routed. */
import type { BinData, BinExport } from '../../dist/coordinator/partition/bin-data.js';
import { BIN_OWNED, BINS } from '../../src/engine/layout/bins.js';
import { freePort } from './free-port.js';
import { plain, type RawClient, request, type Word } from './raw-client.js';
import { TextClient } from './text-client.js';
import { UnitServer } from './unit-server.js';
import { waitFor } from './wait.js';

export const ALL_BINS: readonly number[] = Array.from({ length: BINS }, (_, bin) => bin);

export class BinNodes {
  readonly nodes: UnitServer[];
  readonly #clients: RawClient[];

  private constructor(nodes: UnitServer[], clients: RawClient[]) {
    this.nodes = nodes;
    this.#clients = clients;
  }

  /** Starts a node for each number of shards. */
  static async start(shards: readonly number[], options: object = {}): Promise<BinNodes> {
    const ports = await Promise.all(shards.map(() => freePort()));
    const peers = ports.map((port, i) => `n${i}=127.0.0.1:${port}`).join(',');
    const common = { clusterEnabled: true, peers, enableDebugCommand: 'yes', appendfsync: 'no', ...options } as const;
    const nodes = await Promise.all(
      shards.map(async (count, i) =>
        UnitServer.start({ ...common, shards: count, nodeId: `n${i}`, memcachedPort: await freePort() }),
      ),
    );
    const group = new BinNodes(nodes, await Promise.all(nodes.map((node) => node.open())));
    for (const i of nodes.keys()) await waitFor(async () => (await group.call(['DEL', 'k'], i)) === 0);
    return group;
  }

  get parts(): UnitServer['server']['parts'] {
    return (this.nodes[0] as UnitServer).server.parts;
  }

  get data(): BinData {
    return this.parts.groups.data;
  }

  call(words: readonly Word[], node = 0): Promise<unknown> {
    return (this.#clients[node] as RawClient).callWith(words);
  }

  /** Sends requests at once, on a connection of their own. */
  async pipeline(requests: readonly (readonly Word[])[], node = 0): Promise<unknown[]> {
    const client = await (this.nodes[node] as UnitServer).open();
    client.send(Buffer.concat(requests.map((words) => request(...words))));
    return (await client.replies(requests.length).finally(() => client.close())).map(plain);
  }

  async memcached(requests: string, count = 1): Promise<string> {
    const client = await TextClient.open(Number(this.parts.config.current.memcachedPort));
    return client.ask(requests, count).finally(() => client.close());
  }

  /** Gives `bins` a state, and the others `rest`. No write may be in flight. */
  async setStates(bins: readonly number[], state: number, token = 0, rest: number = BIN_OWNED): Promise<void> {
    const states = Uint8Array.from(ALL_BINS, (bin) => (bins.includes(bin) ? state : rest));
    for (const [i, { server }] of this.nodes.entries()) {
      await this.call(['DBSIZE'], i);
      await server.parts.groups.data.setStates(states, token, false);
    }
  }

  /** Makes all bins owned and empty. */
  async reset(): Promise<void> {
    await this.setStates([], BIN_OWNED);
    await this.call(['FLUSHALL']);
  }

  /** The digest of each node's visible keys. */
  digests(): Promise<unknown[]> {
    return Promise.all(this.nodes.map((_, i) => this.call(['DEBUG', 'DIGEST'], i)));
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.close()));
  }
}

/** The chunks until the export has none left. */
export async function chunksOf(source: BinExport): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for (let chunk = await source.next(); chunk !== undefined; chunk = await source.next()) chunks.push(chunk);
  return chunks;
}
