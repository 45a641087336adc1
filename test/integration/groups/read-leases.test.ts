/** A follower with a read lease asks nobody, so only its log tells it that a bin has left or arrived. */
import { expect, it, onTestFinished } from 'vitest';
import { ask } from '../../support/cluster/retry.js';
import { Groups, tagIn } from '../../support/groups.js';
import { sleep, waitFor } from '../../support/wait.js';

const MOVING = 5;
/** A bin for each group, whose reads keep its followers' leases. */
const STAYING = [6, 7];

it('holders in both groups see each write of a key that moves back and forth', async () => {
  const all = await Groups.start(2, { replicas: 3, isUnspread: true, options: { shards: 1, appendfsync: 'no' } });
  onTestFinished(() => all.end());
  await all.move(0, 1, [STAYING[1]]);
  const key = tagIn(MOVING);
  const holders = new Set<string>();
  const outdated: string[] = [];
  let [seen, isOver] = [0, false];

  const readers = all.groups.flatMap(({ nodes }, group) =>
    nodes.map(async (node) => {
      const [client, own] = [await node.open(), tagIn(STAYING[group])];
      for (; !isOver; await sleep(5)) {
        const least = seen;
        // An error reply is NaN, and a missing key 0.
        const value = Number(await client.call('GET', key));
        if (value < least) outdated.push(`${node.id}: ${value} after ${least}`);
        if (value > seen) seen = value;
        for (let i = 0; i < 4; i++) await client.call('GET', own);
        holders[String(await client.call('INFO', 'raft')).includes('raft_read_lease:1') ? 'add' : 'delete'](node.id);
      }
      client.close();
    }),
  );
  const writers = all.groups.map(async ({ nodes }) => {
    for (; !isOver; await sleep(200)) {
      const value = Number(await ask(nodes[0], 'INCR', key));
      if (value > seen) seen = value;
    }
  });
  try {
    for (const from of [0, 1, 0, 1]) {
      await waitFor(() => all.groups[from].nodes.some(({ id }) => holders.has(id)), 120_000);
      await all.move(from, 1 - from, [MOVING]);
      const before = seen;
      await waitFor(() => seen > before + 2);
    }
  } finally {
    isOver = true;
    await Promise.all([...readers, ...writers]);
  }
  expect(outdated).toEqual([]);
}, 300_000);
