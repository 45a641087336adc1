/** Throughput of single-key commands: hashes and sets against Redis, strings against another build. */
import { countText } from '../support/format.js';
import type { Random } from '../support/requests.js';
import { withServers } from '../support/servers.js';
import { compare, type Workload } from './compare.js';
import { buildCommands, type Context } from './context.js';
import { elementName, OK, ONE, SMALL, store, storeStrings, stringKey, VALUE, VALUE_REPLY } from './data.js';

const FIELD_BYTES = 16;
const MEMBER_BYTES = VALUE.length;
const HMGET_FIELDS = 10;

function getWorkload(keys: number): Workload {
  return { name: 'GET', request: (random) => ['GET', stringKey(random.below(keys))], reply: VALUE_REPLY };
}

function collectionWorkloads(keys: number, size: number): Workload[] {
  const key = (prefix: string, random: Random): string => prefix + random.below(keys);
  const fields = (count: number, random: Random): string[] => {
    const first = random.below(size);
    // Distinct, and far apart in the order of insertion.
    const stride = Math.ceil(size / count);
    return Array.from({ length: count }, (_, i) => elementName((first + i * stride) % size, FIELD_BYTES));
  };
  return [
    { name: 'HSET', request: (random) => ['HSET', key('hash:', random), ...fields(1, random), VALUE], reply: ':0\r\n' },
    { name: 'HGET', request: (random) => ['HGET', key('hash:', random), ...fields(1, random)], reply: VALUE_REPLY },
    {
      name: 'HMGET',
      request: (random) => ['HMGET', key('hash:', random), ...fields(HMGET_FIELDS, random)],
      reply: `*${HMGET_FIELDS}\r\n${VALUE_REPLY.repeat(HMGET_FIELDS)}`,
    },
    {
      name: 'SISMEMBER',
      request: (random) => ['SISMEMBER', key('set:', random), elementName(random.below(size), MEMBER_BYTES)],
      reply: ONE,
    },
    {
      name: 'SADD',
      request: (random, serial) => ['SADD', key('pool:', random), elementName(size + serial, MEMBER_BYTES)],
      reply: ONE,
      isFresh: true,
    },
    // Draws the same keys as SADD, so every set returns to `size` members and none runs dry.
    {
      name: 'SPOP',
      request: (random) => ['SPOP', key('pool:', random)],
      reply: { type: '$', bytes: VALUE_REPLY.length },
    },
  ];
}

export async function measureCollections(context: Context, id: 'small' | 'large'): Promise<void> {
  const { elements, requests } = context.options;
  const size = id === 'small' ? SMALL : elements;
  const keys = Math.ceil(elements / size);
  await withServers(context.contestants, async (servers) => {
    const fill = servers.map(async (server) => {
      await storeStrings(server, elements);
      await store(server, { prefix: 'hash:', keys, size, nameBytes: FIELD_BYTES, value: VALUE });
      for (const prefix of ['set:', 'pool:']) await store(server, { prefix, keys, size, nameBytes: MEMBER_BYTES });
    });
    await Promise.all(fill);
    const title = `${countText(keys, 'key')} of ${countText(size, 'element')}`;
    const workloads = [getWorkload(elements), ...collectionWorkloads(keys, size)];
    await compare(context, servers, { id, title, workloads, pipelined: requests, single: requests / 10 });
  });
}

export async function measureStrings(context: Context): Promise<void> {
  const { elements, requests } = context.options;
  const workloads: Workload[] = [
    getWorkload(elements),
    { name: 'SET', request: (random) => ['SET', stringKey(random.below(elements)), VALUE], reply: OK },
  ];
  for (const shards of [1, 4]) {
    await withServers(buildCommands(context, shards), async (servers) => {
      for (const server of servers) await storeStrings(server, elements);
      const id = `strings-${shards}`;
      const title = `Strings, ${countText(shards, 'shard')}`;
      await compare(context, servers, { id, title, workloads, pipelined: requests, single: requests / 10 });
    });
  }
}
