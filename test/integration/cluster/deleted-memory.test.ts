import { expect, it } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import { pipeline } from '../../support/admission.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { waitFor } from '../../support/wait.js';

const { cluster, open } = useCluster(3, { shards: 1, maxmemory: '16mb', 'cluster-write-timeout': 60_000 });

it.each([
  ['SET', ['SET new v']],
  ['a transaction', ['MULTI', 'SET new v', 'EXEC']],
  ['a script', ["return redis.call('set', 'new', 'v')"]],
])('a follower accepts %s after a deletion that it has not heard of', async (_, write) => {
  const leader = await cluster().leader();
  const [follower] = cluster().others(leader.id) as [ClusterNode];
  const [near, far] = [await open(leader), await open(follower)];
  for (const key of ['a', 'b']) await near.call('SETRANGE', key, 9 * MIB, 'x');
  await waitFor(async () => String(await far.call('SET', 'new', 'v')).startsWith('-OOM'));
  cluster().cut([follower.id], [leader.id]);
  expect(await near.call('DEL', 'a', 'b')).toBe(2);
  const replies = pipeline(far, write);
  await cluster().heal();
  expect((await replies).flat().at(-1)).toBe('OK');
});
