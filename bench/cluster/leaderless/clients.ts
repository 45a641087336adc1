/** The two databases, and closed-loop clients in them. */
import { LEADERLESS } from '../../../test/support/cluster/leaderless.js';
import type { ClusterNode } from '../../../test/support/cluster/node.js';
import { RespClient } from '../../support/resp-client.js';
import type { Options } from '../options.js';

export const DATABASES = [
  { name: 'raft', number: 0 },
  { name: 'paxos', number: LEADERLESS },
] as const;

export type Database = (typeof DATABASES)[number];

/** One operation of client number `index`. Returns whether it has succeeded. */
export type Step = (client: RespClient, index: number, turn: number) => Promise<boolean>;

export interface Loops {
  readonly perSecond: number;
  readonly p99Us: number | undefined;
  /** The least served client's operations, as a percentage of the average. */
  readonly leastShare: number;
  readonly errors: number;
}

export async function connect(node: ClusterNode, { number }: Database): Promise<RespClient> {
  const client = await RespClient.connect(node.ports.client);
  await client.send('SELECT', number);
  return client;
}

/** Runs `count` clients, spread evenly over the nodes. Counts the operations that begin after the warm-up. */
export async function runLoops(
  nodes: readonly ClusterNode[],
  database: Database,
  count: number,
  { seconds, warmup }: Options,
  step: Step,
): Promise<Loops> {
  const nodeOf = (i: number) => nodes[i % nodes.length] as ClusterNode;
  const clients = await Promise.all(Array.from({ length: count }, (_, i) => connect(nodeOf(i), database)));
  const start = performance.now() + 1000 * warmup;
  const latencies: number[] = [];
  let errors = 0;
  const loop = async (client: RespClient, index: number): Promise<number> => {
    let done = 0;
    for (let turn = 0, since = performance.now(); since < start + 1000 * seconds; turn++) {
      const isDone = await step(client, index, turn);
      const now = performance.now();
      if (!isDone) errors++;
      else if (since >= start && latencies.push(1000 * (now - since))) done++;
      since = now;
    }
    return done;
  };
  try {
    const least = Math.min(...(await Promise.all(clients.map(loop))));
    return {
      perSecond: latencies.length / seconds,
      p99Us: Float64Array.from(latencies).sort()[Math.floor(latencies.length * 0.99)],
      leastShare: (100 * least * count) / Math.max(latencies.length, 1),
      errors,
    };
  } finally {
    for (const client of clients) client.close();
  }
}
