/** No lease outlives a suspend of its machine, during which the monotonic clock stands still. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless, infoField } from '../../support/diskless.js';
import { ask } from '../../support/groups.js';
import { request } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 240_000 };
const PRELOAD = new URL('../../support/suspend.mjs', import.meta.url);
const KEYS = Array.from({ length: 20 }, (_, i) => `key:${i}`);

async function start(shape: 'peers' | 1, options = {}) {
  const cluster = await Diskless.make(3, shape, { 'cluster-tick': 100, ...options }, true);
  onTestFinished(() => cluster.end());
  const setMissed = ({ id }: ClusterNode, ms: number) => {
    writeFileSync(join(cluster.directory, 'next'), `${ms}`);
    renameSync(join(cluster.directory, 'next'), join(cluster.directory, `missed-${id}`));
  };
  for (const node of cluster.nodes) {
    setMissed(node, 0);
    const SUSPEND_FILE = join(cluster.directory, `missed-${node.id}`);
    node.env = { ...node.env, NODE_OPTIONS: `${node.env.NODE_OPTIONS} --import=${PRELOAD}`, SUSPEND_FILE };
  }
  await (await cluster.heal()).settle();
  const write = (node: ClusterNode, value: string) =>
    waitFor(() => ask(node, 'MSET', ...KEYS.flatMap((key) => [key, value])).then(Boolean, () => false), LONG.timeout);
  return { cluster, setMissed, write };
}

it.each([
  ['a leader', 'peers'],
  ['a follower', 'peers'],
  ['a node with the only copy', 1],
] as const)('%s serves no old value when it wakes', LONG, async (role, shape) => {
  const { cluster, setMissed, write } = await start(shape, { 'cluster-write-timeout': 1000 });
  const leader = await cluster.leader();
  const sleeper = role === 'a follower' ? (cluster.others(leader)[0] as ClusterNode) : leader;
  const writer = cluster.others(sleeper)[0] as ClusterNode;
  await write(writer, 'old');
  const reader = await sleeper.open();
  await waitFor(async () => {
    for (const key of KEYS) await reader.call('GET', key);
    return role !== 'a follower' || (await infoField(sleeper, 'raft', 'raft_read_lease')) === '1';
  }, LONG.timeout);

  sleeper.stop();
  const since = performance.now();
  for (const link of cluster.around(sleeper)) link.hold();
  await write(writer, 'new');
  for (const key of KEYS) reader.send(request('GET', key));
  setMissed(sleeper, Math.floor(performance.now() - since));
  sleeper.resume();
  expect((await reader.replies(KEYS.length)).map(String)).not.toContain('old');
  reader.close();
});
