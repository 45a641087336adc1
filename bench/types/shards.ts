/** CPU time of commands whose two keys are on different shards. */
import { shardOfSlot, slotOf } from '../support/built.js';
import { buildCommands } from '../support/contestants.js';
import { compare, type Workload } from './compare.js';
import type { Context } from './context.js';
import { elementName, ONE, storeStrings, stringKey, VALUE } from './data.js';

const SHARDS = 4;
const SOURCES = 1000;

/** Returns `key` and a key on another shard. */
function pairOf(key: string): [string, string] {
  const shardOf = (name: string): number => shardOfSlot(slotOf(Buffer.from(name)), SHARDS);
  let n = 0;
  while (shardOf(`${n}:${key}`) === shardOf(key)) n++;
  return [key, `${n}:${key}`];
}

const FRESH = { reply: ONE, isFresh: true, peerShare: 0 };
const WORKLOADS: readonly Workload[] = [
  {
    name: 'COPY',
    fill: (server) => storeStrings(server, SOURCES),
    request: (random) => ['COPY', ...pairOf(stringKey(random.below(SOURCES))), 'REPLACE'],
    reply: ONE,
    peerShare: 0.2,
  },
  { name: 'MSETNX', request: (_, i) => ['MSETNX', ...pairOf(`new:${i}`).flatMap((key) => [key, VALUE])], ...FRESH },
  // Supplies the members that SMOVE takes, and shows the cost of a command on one shard.
  { name: 'SADD', request: (_, i) => ['SADD', `set:${i % SOURCES}`, elementName(i, 16)], ...FRESH },
  {
    name: 'SMOVE',
    needs: 'SADD',
    request: (_, i) => ['SMOVE', ...pairOf(`set:${i % SOURCES}`), elementName(i, 16)],
    ...FRESH,
  },
];

export async function measureShards(context: Context): Promise<void> {
  const { requests } = context.options;
  const title = `Keys on two of ${SHARDS} shards (SADD: on one)`;
  await compare(context, buildCommands(context, SHARDS), {
    id: 'shards',
    title,
    workloads: WORKLOADS,
    pipelined: requests / 5,
    single: requests / 10,
  });
}
