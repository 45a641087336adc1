/** Memory per key on one node. Values have 1 to 64 bytes, so that no size class of the allocator favours a database. */
import type { Cluster } from '../../test/support/cluster/cluster.js';
import type { ClusterNode } from '../../test/support/cluster/node.js';
import { waitFor } from '../../test/support/wait.js';
import type { Metrics } from '../support/metrics.js';
import type { RespClient } from '../support/resp-client.js';
import { connect, DATABASES, type Database } from './clients.js';
import type { Options } from './options.js';

const WINDOW = 500;
const VALUE_MAX = 64;
const CASES = [
  { id: 'plain', label: 'without an expiry', words: [] },
  { id: 'timer', label: 'with an expiry', words: ['EX', 86_400] },
] as const;

export async function measureMemory({ nodes }: Cluster, { keys }: Options, metrics: Metrics): Promise<void> {
  for (const database of DATABASES) {
    const client = await connect(nodes[0] as ClusterNode, database);
    for (const { id, label, words } of CASES) {
      await client.send('FLUSHDB');
      const before = await bytesWith(0, client, database);
      for (let from = 0; from < keys; from += WINDOW) {
        const set = (i: number) =>
          client.send('SET', `key:${`${i}`.padStart(12, '0')}`, 'x'.repeat(1 + (i % VALUE_MAX)), ...words);
        const replies = await Promise.all(
          Array.from({ length: Math.min(WINDOW, keys - from) }, (_, i) => set(from + i)),
        );
        const failure = replies.find((reply) => reply !== 'OK');
        if (failure !== undefined) throw new Error(`SET was answered with ${failure}`);
      }
      const bytes = ((await bytesWith(keys, client, database)) - before) / keys;
      metrics.add(
        { id: `memory/${id}`, group: 'Memory of a key of 16 B', label, unit: 'bytes' },
        database.name,
        0,
        bytes,
      );
    }
    await client.send('FLUSHDB');
    client.close();
  }
}

/** Waits until the node reports exactly this many keys, without tombstones. */
async function bytesWith(keys: number, client: RespClient, { name, number }: Database): Promise<number> {
  const count = async () =>
    Number(/keys=(\d+)/.exec((await client.info('keyspace')).get(`db${number}`) ?? '')?.[1] ?? 0);
  await waitFor(async () => (await count()) === keys);
  if (name === 'paxos') return Number((await client.info('paxos')).get('paxos_memory_bytes'));
  // A flush frees its keys in the background.
  let [last, used] = [-1, 0];
  await waitFor(async () => {
    [last, used] = [used, Number((await client.info('memory')).get('used_memory'))];
    return used === last;
  });
  return used;
}
