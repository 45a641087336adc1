/**
 * Clients whose requests a server reads in a known order. They are in-process, because the system does not report two
 * sockets in the order in which they were written.
 */
import { InProcessClient } from '../../dist/acceptor/clients/in-process/client.js';
import { freePort } from './free-port.js';
import { UnitServer } from './unit-server.js';
import { waitFor } from './wait.js';

export type Requests = readonly (readonly (string | number)[])[];

export type Mode = NonNullable<Parameters<typeof UnitServer.start>[0]> & {
  /** The clients are on this node of three. */
  readonly role?: 'leader' | 'follower';
  /** The shards of each of the three, in place of `shards`. */
  readonly shardCounts?: readonly number[];
};

const ELECTION_MS = 60_000;

/** Sends the requests, and returns the last reply. An error becomes its text. */
export async function send(client: InProcessClient, requests: Requests): Promise<unknown> {
  const replies = requests.map((words) => client.call(words).catch((error: Error) => `-${error.message}`));
  return (await Promise.all(replies)).at(-1);
}

async function startThree({ role, shardCounts, ...options }: Mode): Promise<UnitServer[]> {
  const ids = ['a', 'b', 'c'];
  const ports = await Promise.all(ids.map(() => freePort()));
  const peers = ids.map((id, i) => `${id}=127.0.0.1:${ports[i]}`).join(',');
  const cluster = { clusterEnabled: true, peers, appendfsync: 'no' };
  const nodes = await Promise.all(
    ids.map((nodeId, i) =>
      UnitServer.start({ ...cluster, ...options, ...(shardCounts && { shards: shardCounts[i] }), nodeId }),
    ),
  );
  const logOf = ({ server }: UnitServer) => server.parts.replication();
  const hasRole = (node: UnitServer) => logOf(node)?.status?.role === role;
  await waitFor(() => nodes.every((node) => !node.server.parts.gate.isLoading) && nodes.some(hasRole), ELECTION_MS);
  return nodes.sort((a, b) => Number(hasRole(b)) - Number(hasRole(a)));
}

export class Racers {
  readonly node: UnitServer;
  /** For requests outside a race. */
  readonly control: InProcessClient;
  readonly #nodes: readonly UnitServer[];
  #clients: InProcessClient[] = [];

  private constructor(nodes: readonly UnitServer[]) {
    this.#nodes = nodes;
    this.node = nodes[0] as UnitServer;
    this.control = new InProcessClient(this.node.server.parts);
    // On a slow machine, a request could wait long enough to lose its place.
    this.node.server.parts.dispatcher.order.review = () => {};
  }

  static async start(mode: Mode): Promise<Racers> {
    const options = { ...mode, ioThreads: 1 };
    return new Racers(mode.role === undefined ? [await UnitServer.start(options)] : await startThree(options));
  }

  /** The group's leader, or the only node. */
  get leader(): UnitServer {
    return this.#nodes.find(({ server }) => server.parts.replication()?.status?.role === 'leader') ?? this.node;
  }

  client(number: number): InProcessClient {
    this.#clients[number] ??= new InProcessClient(this.node.server.parts);
    return this.#clients[number];
  }

  /** Sends each group of requests on a connection of its own, in one tick. Returns each one's last reply. */
  start(groups: readonly Requests[]): Promise<unknown>[] {
    return groups.map((group, i) => send(this.client(i), group));
  }

  /** Runs `race` while no slice ends, so that only a script's memory makes it long. */
  async frozen<T>(race: () => Promise<T>): Promise<T> {
    const now = performance.now();
    performance.now = () => now;
    try {
      return await race();
    } finally {
      Reflect.deleteProperty(performance, 'now');
    }
  }

  /** The next race has new connections. */
  disconnect(): void {
    for (const client of this.#clients) client?.close();
    this.#clients = [];
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close()));
  }
}
