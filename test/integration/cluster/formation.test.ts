/** Three real processes form a cluster that serves writes and reads on any node. */
import { expect, it } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';

const { cluster, open } = useCluster(3, { shards: 2 });

it('has one leader, and a write on any node is visible on all', async () => {
  const { nodes } = cluster();
  const leader = await cluster().leader();
  expect(nodes).toContain(leader);
  for (const writer of nodes) {
    const key = `from-${writer.id}`;
    expect(await ask(writer, 'SET', key, writer.id)).toBe('OK');
    for (const reader of nodes) expect(await ask(reader, 'GET', key)).toBe(writer.id);
  }
});

it('answers a pipeline of writes and reads in order, at any node', async () => {
  for (const node of cluster().nodes) {
    const client = await open(node);
    await client.call('DEL', 'n', 'text');
    const got = [];
    for (let i = 1; i <= 100; i++) {
      client.send(`INCR n\r\nGET n\r\nSET text ${i}\r\nGET text\r\n`);
      got.push(i, `${i}`, 'OK', `${i}`);
    }
    const replies = await client.replies(400);
    expect(replies.map((reply) => (Buffer.isBuffer(reply) ? reply.toString() : reply))).toEqual(got);
  }
});

it('counts changes of the leader at every node', async () => {
  const { nodes } = cluster();
  const electionsOf = async (node: ClusterNode) => {
    const info = String(await ask(node, 'INFO', 'raft'));
    return { term: Number(/raft_term:(\d+)/.exec(info)?.[1]), count: Number(/raft_elections:(\d+)/.exec(info)?.[1]) };
  };
  const leader = await cluster().leader();
  const before = await Promise.all(nodes.map(electionsOf));
  const [heir] = cluster().others(leader.id) as [ClusterNode];
  expect(await ask(heir, 'CLUSTER', 'FAILOVER')).toBe('OK');
  await cluster().settle();
  const after = await Promise.all(nodes.map(electionsOf));
  for (const [i, { term, count }] of after.entries()) {
    expect(term).toBeGreaterThan(before[i]?.term as number);
    expect(count).toBeGreaterThan(before[i]?.count as number);
  }
});

it('keeps an acknowledged write, and takes new ones, when the leader is killed', async () => {
  const leader = await cluster().leader();
  const [one, other] = cluster().others(leader.id) as [ClusterNode, ClusterNode];
  expect(await ask(leader, 'SET', 'before', 'kept')).toBe('OK');
  await leader.kill();
  await expect.poll(() => ask(one, 'SET', 'after', 'taken')).toBe('OK');
  expect(await ask(other, 'MGET', 'before', 'after')).toEqual(['kept', 'taken']);
});
