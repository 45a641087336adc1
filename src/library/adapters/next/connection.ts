/** The wrapper's connection: to the server in the URL, and after its failure to another node of its cluster. */
import type { RedisClient } from '../client.js';

interface Address {
  readonly host: string;
  readonly port: number;
}

interface Client {
  /** Read again for each attempt to connect. */
  readonly options: Address & { socketTimeout?: number };
  readonly stream: { readonly remoteAddress?: string | undefined };
  call(...words: string[]): Promise<unknown>;
  on(event: 'error' | 'ready' | 'reconnecting', listener: (error?: Error) => void): void;
  duplicate(options: object): Client;
  disconnect(): void;
}

export type Ioredis = new (url: string, options: object) => Client;

/** A node that is silent for this much longer than a command may wait is left. */
const SILENCE_MS = 5000;

const ignore = (): void => {};

/** Empty for a single server. Also behind a proxy or mapped ports, where the addresses may be those of other servers. */
async function otherNodes(client: Client): Promise<Address[]> {
  const [hosts, port] = [[client.options.host, client.stream.remoteAddress], client.options.port];
  // A connection that has asked for the nodes gets redirections from then on.
  const asker = client.duplicate({ retryStrategy: null, socketTimeout: SILENCE_MS });
  asker.on('error', ignore);
  const text = String(await asker.call('CLUSTER', 'NODES').catch(() => ''));
  asker.disconnect();
  const nodes = Array.from(text.matchAll(/^\w+ (\S+):(\d+)@/gm), ([, host = '', n]) => ({ host, port: Number(n) }));
  const others = nodes.filter((node) => node.port !== port || !hosts.includes(node.host));
  return others.length < nodes.length ? others : [];
}

/** Otherwise a process whose node is down could not tell the others of its revalidations. */
function followCluster(client: Client, timeoutMs: number): void {
  const given = { host: client.options.host, port: client.options.port };
  let addresses = [given];
  let attempts = 0;
  client.on('ready', async () => {
    const { host, port } = client.options;
    const others = await otherNodes(client);
    if (others.length === 0) return;
    [addresses, attempts] = [[...others, given, { host, port }], 0];
    client.options.socketTimeout = timeoutMs + SILENCE_MS;
  });
  client.on('reconnecting', () => Object.assign(client.options, addresses[attempts++ % addresses.length]));
}

/** A command fails with its connection, and says why. Attempts to connect are not reported by themselves. */
export function connect(Redis: Ioredis, url: string, timeoutMs: number): RedisClient {
  const client = new Redis(url, { maxRetriesPerRequest: 0, retryStrategy: (n: number) => Math.min(n * 50, 500) });
  followCluster(client, timeoutMs);
  let cause: Error | undefined;
  const remember = (error?: Error): void => {
    cause = error;
  };
  client.on('error', remember);
  client.on('ready', remember);
  const explain = (error: Error): never => {
    if (error.name !== 'MaxRetriesPerRequestError') throw error;
    throw new Error(`no connection to the cache server: ${cause?.message || 'closed'}`, { cause });
  };
  return { call: (...words: string[]) => client.call(...words).catch(explain) };
}
