/** With real threads, no read of several shards sees part of a logged write, on the leader or on a follower. */
import { expect, it } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useServers } from '../../support/servers.js';
import { names } from '../../support/values.js';

const KEYS = names('key', 16);
/** Enough bytes of missing keys to have the request divided. */
const PADDING = names('x'.repeat(1000), 40);
const ROUNDS = 40;
const servers = useServers();

it('reads see all of an MSET or DEL, or none of it', async () => {
  const cluster = await Cluster.make(2, { shards: 4, 'cluster-write-timeout': 60_000 }, false);
  servers.later(() => cluster.end());
  cluster.nodes[0]?.override({ dispatch: 'ring' });
  await cluster.heal();
  await cluster.settle();
  const open = async (node: ClusterNode) => {
    const client = await node.open();
    servers.later(() => client.close());
    return client;
  };
  let isReading = true;
  const writers = [...cluster.nodes, ...cluster.nodes].map(async (node) => {
    const client = await open(node);
    for (let i = 0; isReading; i++) {
      await client.call('MSET', ...KEYS.flatMap((key) => [key, i]));
      await client.call('DEL', ...KEYS);
    }
  });
  /** For each read, the number of keys that it found with the first one's value, or what a torn read was. */
  const counts = new Set<number | string>();
  const read = async (node: ClusterNode, mode: string, words: readonly string[]) => {
    const client = await open(node);
    await client.call(mode);
    for (let i = 0; i < ROUNDS; i++) {
      const reply = await client.call(...words);
      // A slow machine may cause an election, and so errors.
      const count = Array.isArray(reply) ? reply.filter((value) => value === reply[0]).length : reply;
      if (typeof count !== 'number') continue;
      const isWhole = count % KEYS.length === 0;
      counts.add(isWhole ? count : `${node.id} ${mode} ${words[0]} with ${words.length - 1} keys: ${reply}`);
    }
  };
  const reads = [['MGET', ...KEYS], ['EXISTS', ...KEYS], ['EXISTS', ...KEYS, ...PADDING], ['DBSIZE']];
  await Promise.all(
    cluster.nodes.flatMap((node) =>
      ['READONLY', 'READWRITE'].flatMap((mode) => reads.map((words) => read(node, mode, words))),
    ),
  );
  isReading = false;
  await Promise.all(writers);
  expect(counts).toEqual(new Set([0, KEYS.length]));
}, 60_000);
