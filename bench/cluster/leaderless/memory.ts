/** Memory per key on one node. Values have 1 to 64 bytes, so that no size class of the allocator favours a database. */
import type { Cluster } from '../../../test/support/cluster/cluster.js';
import { waitFor } from '../../../test/support/wait.js';
import type { Metrics } from '../../support/metrics.js';
import type { RespClient } from '../../support/resp-client.js';
import type { Options } from '../options.js';
import { connect, DATABASES, type Database } from './clients.js';

const WINDOW = 500;
const VALUE_MAX = 64;
/** A register has a mark for each node that has changed it. */
const CASES = [
  { id: 'plain', label: 'without an expiry', words: [], writers: 1 },
  { id: 'timer', label: 'with an expiry', words: ['EX', 86_400], writers: 1 },
  { id: 'marks', label: 'without an expiry, changed at all three nodes', words: [], writers: 3 },
] as const;

export async function measureMemory({ nodes }: Cluster, { keys }: Options, metrics: Metrics): Promise<void> {
  const group = 'Memory of a key of 16 B';
  for (const database of DATABASES) {
    const clients = await Promise.all(nodes.map((node) => connect(node, database)));
    const first = clients[0] as RespClient;
    for (const [done, one] of CASES.entries()) {
      const before = await bytesWith(done * keys, first, database);
      // The last writer is the node that is measured, so it has every change.
      for (let i = one.writers - 1; i >= 0; i--) await fill(clients[i] as RespClient, keys, one, String(i));
      const bytes = ((await bytesWith((done + 1) * keys, first, database)) - before) / keys;
      metrics.add({ id: `memory/${one.id}`, group, label: one.label, unit: 'bytes' }, database.name, 0, bytes);
    }
    for (const client of clients) client.close();
  }
}

async function fill(
  client: RespClient,
  keys: number,
  { id, words }: (typeof CASES)[number],
  digit: string,
): Promise<void> {
  const set = (i: number) =>
    client.send('SET', `${id}:${`${i}`.padStart(10, '0')}`, digit.repeat(1 + (i % VALUE_MAX)), ...words);
  for (let from = 0; from < keys; from += WINDOW) {
    const replies = await Promise.all(Array.from({ length: Math.min(WINDOW, keys - from) }, (_, i) => set(from + i)));
    const failure = replies.find((reply) => reply !== 'OK');
    if (failure !== undefined) throw new Error(`SET was answered with ${failure}`);
  }
}

/** Waits until the node reports this many keys: its status lags behind. */
async function bytesWith(keys: number, client: RespClient, { name, number }: Database): Promise<number> {
  const count = async () =>
    Number(/keys=(\d+)/.exec((await client.info('keyspace')).get(`db${number}`) ?? '')?.[1] ?? 0);
  await waitFor(async () => (await count()) === keys);
  const [section, field] = name === 'paxos' ? ['paxos', 'paxos_memory_bytes'] : ['memory', 'used_memory'];
  return Number((await client.info(section)).get(field));
}
