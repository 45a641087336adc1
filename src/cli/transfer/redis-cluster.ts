/** A node of a Redis Cluster shows only its own keys, so a copy must visit every master. */
import type { Address } from './address.js';
import type { Link } from './link.js';

const SLOTS = 16_384;

interface Master {
  readonly address: Address;
  readonly isMyself: boolean;
  /** As CLUSTER NODES shows them: `0-5460`, `7`, or in brackets for a slot that is moving. */
  readonly slots: readonly string[];
}

/** `server` is that section of INFO. Valkey has another name for the mode, and any node of ringshard gives all keys. */
export function isRedisClusterNode(server: ReadonlyMap<string, string>): boolean {
  return (server.get('redis_mode') ?? server.get('server_mode')) === 'cluster' && !server.has('ringshard_version');
}

/** The masters that have slots. They get the login of `address`, which `link` leads to, and TLS if it has that. */
export async function mastersOf(link: Link, address: Address): Promise<Master[]> {
  const lines = String(await link.call('CLUSTER', 'NODES')).split('\n');
  return lines.flatMap((line) => {
    const [, endpoint = '', flags = '', , , , , , ...slots] = line.trim().split(' ');
    if (!flags.includes('master') || slots.length === 0) return [];
    const [, host = '', port] = /^(.*):(\d+)@/.exec(endpoint) ?? [];
    const isMyself = flags.includes('myself');
    return { address: isMyself ? address : { ...address, host, port: Number(port) }, isMyself, slots };
  });
}

/** Describes which master has which slots, by their own word. Rejects unless they have all, and none is moving. */
export async function layoutOf(links: readonly Link[], address: Address): Promise<string> {
  const own = await Promise.all(
    links.map(async (link) => (await mastersOf(link, address)).find(({ isMyself }) => isMyself)?.slots ?? []),
  );
  const ranges = own.flat();
  if (ranges.some((range) => range.startsWith('[')))
    throw new Error('slots of the Redis Cluster are moving, so keys could be missed: wait for the end of that');
  const count = ranges.reduce((sum, range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return sum + last - first + 1;
  }, 0);
  if (count !== SLOTS) throw new Error(`the masters of the Redis Cluster have ${count} of ${SLOTS} slots`);
  return own.join(' ');
}
