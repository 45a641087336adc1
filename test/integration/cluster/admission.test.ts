/** Writes that store more than their request, when other nodes write too and messages take time. */
import { expect, it } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import { pipeline, times } from '../../support/admission.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { waitFor } from '../../support/wait.js';

const GREW = expect.stringMatching(/^-OOM .* has grown/);
const { cluster, open } = useCluster(3, { shards: 1, maxmemory: '200mb', 'cluster-write-timeout': 60_000 });

it('all nodes refuse the same copies of a key that has grown while they were on their way', async () => {
  const leader = await cluster().leader();
  const [follower] = cluster().others(leader.id) as [ClusterNode];
  const [near, far, other] = [await open(leader), await open(follower), await open(follower)];
  cluster().cut([follower.id], [leader.id]);
  const copies = pipeline(far, [...times(70, 'BITOP NOT a% much'), ...times(70, 'BITOP NOT b% little')]);
  const transaction = pipeline(other, ['MULTI', ...times(70, 'BITOP NOT c% much'), 'EXEC']);
  const watcher = await open(follower);
  await waitFor(async () => /^(?=.*cmd=exec)(?=.*cmd=bitop)/s.test(String(await watcher.call('CLIENT', 'LIST'))));
  await pipeline(near, [`SETRANGE much ${8 * MIB} x`, 'SETRANGE little 100000 x']);
  await cluster().heal();
  const replies = await copies;
  expect(replies.slice(5)).toEqual([...Array(65).fill(GREW), ...Array(70).fill(100_001)]);
  expect((await transaction).at(-1)).toEqual(GREW);
  const keys = 2 + replies.filter((reply) => typeof reply === 'number').length;
  for (const node of cluster().nodes) expect(await (await open(node)).call('DBSIZE')).toBe(keys);
  expect(await far.call('BITOP', 'NOT', 'a69', 'much')).toBe(8 * MIB + 1);
});
