/** An idle group stops appending to its log. Expiry and the followers' clocks work all the same. */
import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { RawClient } from '../../support/raw-client.js';
import { SystemClock } from '../../support/system-clock.js';
import { sleep, waitFor } from '../../support/wait.js';

const HOUR = 3600;
/** Longer than the interval of tick entries. */
const QUIET_MS = 1500;

async function call(node: ClusterNode, ...words: readonly (string | number)[]): Promise<unknown> {
  const client = await RawClient.open(node.ports.client);
  try {
    await client.call('READONLY');
    return await client.call(...words);
  } finally {
    client.close();
  }
}

async function untilLogRests(node: ClusterNode): Promise<void> {
  await waitFor(async () => {
    const before = await node.raftInfo();
    await sleep(QUIET_MS);
    return before !== undefined && before.commit === (await node.raftInfo())?.commit;
  });
}

it('rests, gives a restarted follower the time, and expires keys and fields under a new leader', async () => {
  const clock = new SystemClock(0);
  onTestFinished(() => clock.remove());
  const cluster = await Cluster.make(3, { shards: 2, 'cluster-write-timeout': 20_000 }, false);
  onTestFinished(() => cluster.end());
  for (const node of cluster.nodes) {
    node.env = clock.env;
    node.start();
  }
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  await cluster.settle();
  const leader = await cluster.leader();
  const others = cluster.others(leader.id);
  const follower = others[0] as ClusterNode;
  await call(leader, 'SET', 'key', 1, 'EX', HOUR);
  await call(leader, 'HSETEX', 'hash', 'EX', HOUR, 'FIELDS', 1, 'field', 1);
  await untilLogRests(leader);

  await follower.kill();
  const killedAt = Date.now();
  follower.start();
  await follower.ready();
  await cluster.settle();
  const [seconds, micros] = (await call(follower, 'TIME')) as string[];
  expect(Number(seconds) * 1000 + Number(micros) / 1000).toBeGreaterThan(killedAt);

  await leader.kill();
  await untilLogRests(await cluster.leader());
  clock.set(2 * HOUR * 1000);
  for (const node of others) await waitFor(async () => (await call(node, 'DBSIZE')) === 0);
});
