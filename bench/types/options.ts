/** The command line of bench:types. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const PARTS = [
  ...(['small', 'large', 'memory', 'delete', 'shards', 'save'] as const),
  ...(['ordered-small', 'ordered-large', 'ranges', 'queue', 'ordered-memory'] as const),
  ...(['bloom', 'json', 'json-long'] as const),
];

const WORKLOADS = [
  ...(['GET', 'SET', 'HSET', 'HGET', 'HMGET', 'SISMEMBER', 'SADD', 'SPOP', 'COPY', 'MSETNX', 'SMOVE'] as const),
  ...(['LPUSH', 'RPUSH', 'LPOP', 'RPOP', 'ZADD', 'ZADD-update', 'ZPOPMIN', 'ZINCRBY', 'XADD'] as const),
  ...(['ZRANK', 'LINDEX', 'LRANGE-100', 'LRANGE-300', 'LRANGE-600', 'ZRANGE-100', 'XRANGE-100', 'BRPOP'] as const),
  ...(['DEL', 'BGSAVE', 'hash', 'set', 'small-hashes', 'expiring', 'zset', 'list', 'stream', 'pending'] as const),
  ...(['BF.ADD', 'BF.EXISTS'] as const),
  ...(['JSON.GET', 'JSON.SET', 'JSON.NUMINCRBY'] as const),
  ...(['JSON.NUMINCRBY-nested', 'JSON.NUMINCRBY-wide', 'JSON.NUMINCRBY-long'] as const),
];

export type WorkloadName = (typeof WORKLOADS)[number];

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:types',
    about:
      'Hashes, sets and the ordered types (lists, sorted sets, streams) against Redis, Valkey and their targets: throughput on small keys and on one large key, ranges, a queue, memory, DEL, commands over several shards, and saves. Also Bloom filters against SADD, JSON documents against strings, and the wait beside long JSON commands.',
    example: '--only ordered-large --workloads ZRANK,LINDEX --no-redis',
  },
  {
    only: { kind: 'names', help: 'parts', of: PARTS },
    workloads: {
      kind: 'names',
      help: 'workloads within the parts (lower case: memory); a pop also runs its push',
      of: WORKLOADS,
    },
    rounds: {
      kind: 'whole',
      help: 'rounds; delete has at most 3, json-long 2, memory and save have 1',
      default: 5,
      smoke: 1,
    },
    requests: {
      kind: 'whole',
      help: 'requests per run; at most a fifth without a pipeline',
      default: 200_000,
      smoke: 1000,
    },
    elements: {
      kind: 'whole',
      help: 'elements in a data set; delete takes 10 times as many, save 11 times',
      default: 1_000_000,
      smoke: 2000,
    },
    shards: { kind: 'whole', help: 'shards, except in the part shards', default: 1 },
    baseline: {
      kind: 'text',
      value: '<directory>',
      help: 'a built checkout to compare COPY and json-long with',
    },
    floor: { kind: 'flag', help: 'in large and ordered-large, also measure a server that only sends canned replies' },
    redis: { kind: 'unless', help: 'do not measure Redis and Valkey' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;
