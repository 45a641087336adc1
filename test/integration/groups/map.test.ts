/** How groups find each other and keep their state. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import { ask, Groups, statusOf } from '../../support/groups.js';
import { addressOf, untilStatus } from '../../support/growing.js';

let cluster: Groups;
beforeAll(async () => {
  cluster = await Groups.start(2, { isUnspread: true });
});
afterAll(() => cluster?.end());

test('a group keeps its bins through a replay of its log and through a snapshot', async () => {
  await cluster.move(0, 1, [1, 2, 5, 130]);
  const [first, second] = [await cluster.leader(0), await cluster.leader(1)];
  await ask(second, 'RAFT', 'SNAPSHOT');
  await cluster.move(1, 0, [2]);
  for (const node of cluster.nodes) await node.kill();
  second.start();
  await cluster.groups[1]?.settle();
  const { groups, group } = await statusOf(second);
  expect(groups.find(({ id }) => id === group)).toMatchObject({
    slots: [
      [128, 255],
      [640, 767],
    ],
    databases: [3],
  });
  first.start();
  await cluster.groups[0]?.settle();
  expect((await statusOf(first)).groups.map(({ bins }) => bins.length).sort()).toEqual([188, 3]);
});

test.each([
  [['SPREAD', '3'], 'already part of a partitioned cluster'],
  [['SPREAD', '6'], 'the number of replicas is 1 to 5, or all'],
  [['MEET', 'nowhere'], 'host:port'],
  [['MOVE', '00000000', '7'], 'there is no other group 00000000'],
  [['MOVE', '00000000', '191'], 'bins are numbered from 0 to 190'],
  [['IMPORT', '__proto__', '1', '9', '1'], '8 hexadecimal digits'],
  [['IMPORT', '00000000', '1', '9', '7'], 'has other claims to these bins'],
  [['GOSSIP', '', '{"claims":[]}'], 'this is no map of a cluster'],
  [['LINK', 'other'], 'this node is in another cluster'],
])('GROUP %j is refused', async (words, error) => {
  await expect(ask(await cluster.leader(0), 'GROUP', ...words)).rejects.toThrow(error);
});

test('a transaction that began before the first move is aborted, not refused', async () => {
  const [old, added] = await Promise.all([Cluster.start(1, {}, false, '8'), Cluster.start(1, {}, false, '9')]);
  onTestFinished(() => Promise.all([old.end(), added.end()]).then(() => {}));
  const node = await old.leader();
  await ask(node, 'GROUP', 'SPREAD', '1');
  await untilStatus(node, ({ groups }) => groups[0]?.nodes.length === 1);
  const client = await node.open();
  onTestFinished(() => client.close());
  await client.call('WATCH', 'key', 'other');
  await ask(await added.leader(), 'GROUP', 'MEET', addressOf(node));
  await untilStatus(node, ({ groups }) => groups.length === 2);
  await ask(node, 'GROUP', 'MOVE', (await statusOf(await added.leader())).group, '0');
  await client.call('MULTI');
  await client.call('SET', 'key', 'value');
  expect(await client.call('EXEC')).toBeNull();
});
