/** Throughput of single-key commands on hashes and sets. */

import { floorCommand } from '../support/floor.js';
import { countText } from '../support/format.js';
import type { Random } from '../support/requests.js';
import { compare, type Workload } from './compare.js';
import type { Context } from './context.js';
import { elementName, type Fill, ONE, SMALL, store, storeStrings, stringKey, VALUE, VALUE_REPLY } from './data.js';

const FIELD_BYTES = 16;
const MEMBER_BYTES = VALUE.length;
const HMGET_FIELDS = 10;

export function getWorkload(keys: number): Workload {
  return {
    name: 'GET',
    fill: (server) => storeStrings(server, keys),
    request: (random) => ['GET', stringKey(random.below(keys))],
    reply: VALUE_REPLY,
    canned: VALUE_REPLY,
  };
}

function collectionWorkloads(keys: number, size: number): Workload[] {
  const hashes: Fill = (server) => store(server, { prefix: 'hash:', keys, size, nameBytes: FIELD_BYTES, value: VALUE });
  const key = (prefix: string, random: Random): string => prefix + random.below(keys);
  const fields = (count: number, random: Random): string[] => {
    const first = random.below(size);
    // Distinct, and far apart in the order of insertion.
    const stride = Math.ceil(size / count);
    return Array.from({ length: count }, (_, i) => elementName((first + i * stride) % size, FIELD_BYTES));
  };
  return [
    {
      name: 'HSET',
      fill: hashes,
      request: (random) => ['HSET', key('hash:', random), ...fields(1, random), VALUE],
      reply: ':0\r\n',
    },
    {
      name: 'HGET',
      fill: hashes,
      request: (random) => ['HGET', key('hash:', random), ...fields(1, random)],
      reply: VALUE_REPLY,
      canned: VALUE_REPLY,
    },
    {
      name: 'HMGET',
      fill: hashes,
      request: (random) => ['HMGET', key('hash:', random), ...fields(HMGET_FIELDS, random)],
      reply: `*${HMGET_FIELDS}\r\n${VALUE_REPLY.repeat(HMGET_FIELDS)}`,
    },
    {
      name: 'SISMEMBER',
      fill: (server) => store(server, { prefix: 'set:', keys, size, nameBytes: MEMBER_BYTES }),
      request: (random) => ['SISMEMBER', key('set:', random), elementName(random.below(size), MEMBER_BYTES)],
      reply: ONE,
      canned: ONE,
    },
    {
      name: 'SADD',
      fill: (server) => store(server, { prefix: 'pool:', keys, size, nameBytes: MEMBER_BYTES }),
      request: (random, serial) => ['SADD', key('pool:', random), elementName(size + serial, MEMBER_BYTES)],
      reply: ONE,
      canned: ONE,
      isFresh: true,
    },
    // Draws the same keys as SADD, so every set returns to `size` members and none runs dry.
    {
      name: 'SPOP',
      needs: 'SADD',
      request: (random) => ['SPOP', key('pool:', random)],
      reply: { type: '$', bytes: VALUE_REPLY.length },
    },
  ];
}

export async function measureCollections(context: Context, id: 'small' | 'large'): Promise<void> {
  const { elements, requests } = context.options;
  const size = id === 'small' ? SMALL : elements;
  const keys = Math.ceil(elements / size);
  const title = `${countText(keys, 'key')} of ${countText(size, 'element')}`;
  const workloads = [getWorkload(elements), ...collectionWorkloads(keys, size)];
  const floor = context.options.floor && id === 'large' ? [floorCommand(workloads)] : [];
  const servers = [...context.contestants, ...floor];
  await compare(context, servers, { id, title, workloads, pipelined: requests, single: requests / 5 });
}
