/** Clients wait on any node, and each element goes to one of them. */
import { expect, it } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { names } from '../../support/values.js';
import { block, consume } from '../../support/waiters.js';

const { cluster, open } = useCluster(3, { shards: 4, 'cluster-write-timeout': 60_000 });

it('delivers each element once, also when the leader dies', { timeout: 120_000 }, async () => {
  const leader = await cluster().leader();
  const followers = cluster().others(leader.id) as [ClusterNode, ClusterNode];
  const sleeper = await block(await open(followers[0]), await open(followers[0]), 'BZPOPMIN later 0');
  // Its node's death must not leave a waiter behind that swallows an element.
  await block(await open(leader), await open(leader), 'BZPOPMIN later 0');

  const elements = names('e', 120);
  const taken: string[] = [];
  const consumers = followers.flatMap((node) =>
    [['a'], ['a'], ['d', 'a']].map(async (keys) =>
      consume(await open(node), ['BLPOP', ...keys, 0.05], taken, () => taken.length >= elements.length),
    ),
  );
  const producer = await open(followers[1]);
  for (let i = 0; i < elements.length; i += 4) {
    expect(await producer.call('RPUSH', i % 8 ? 'a' : 'd', ...elements.slice(i, i + 4))).toBeTypeOf('number');
    if (i === 60) await leader.kill();
  }
  await Promise.all(consumers);
  expect(taken.sort()).toEqual(elements.sort());
  await producer.call('ZADD', 'later', 1, 'm');
  expect(await sleeper()).toEqual(['later', 'm', '1']);
});
