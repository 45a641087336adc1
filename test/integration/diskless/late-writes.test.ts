/** A forwarded write that has been answered with an error never runs after a later one. */
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { slotOf } from '../../../src/base/slots.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, statusOf } from '../../support/groups.js';
import { sleep, waitFor } from '../../support/wait.js';
import { KEYS, LONG, runAll, startCluster, type Three } from './support.js';

/** Long enough for a late write to run. A slow machine can only hide one. */
const LATE_MS = 1500;

async function keyLedBy(node: ClusterNode): Promise<string> {
  const { groups, group } = await statusOf(node);
  const { slots = [] } = groups.find(({ id }) => id === group) ?? {};
  return KEYS.find((key) =>
    slots.some(([first, last]) => slotOf(Buffer.from(key)) >= first && slotOf(Buffer.from(key)) <= last),
  ) as string;
}

it.each([
  ['a write', (key: string) => ['SET', key, 'old']],
  ['a script', (key: string) => ['EVAL', "redis.call('SET', KEYS[1], 'old')", '1', key]],
  ['an invalidation', () => ['CACHE.INVALIDATE', 'tag']],
])('%s that a proxy keeps beyond the end of its link', LONG, async (_, wordsFor) => {
  const cluster = await startCluster(3, 1, {}, true);
  const [a, b, c] = cluster.nodes as Three;
  const key = await keyLedBy(c);
  const client = await a.open();
  onTestFinished(() => client.close());
  await client.call(...wordsFor(key));
  const links = cluster.links.filter(({ from, to }) => from === a.id && to === c.id);
  for (const link of links) link.hold({ outlastsResets: true });
  expect(await client.call(...wordsFor(key))).toMatch(/^-(UNKNOWNOUTCOME|CLUSTERDOWN)/);
  await runAll(b, [['CACHE.SET', key, 'new', 'TAGS', 'tag']]);
  await cluster.heal();
  await sleep(LATE_MS);
  expect(await runAll(a, [['GET', key]])).toEqual(['new']);
});

it('canary: such a proxy does deliver the write of a client that has given up', LONG, async () => {
  const cluster = await startCluster(2, 1, {}, true);
  const link = cluster.links[0] as (typeof cluster.links)[0];
  const [a] = cluster.nodes as Three;
  const before = link.connections;
  link.hold({ outlastsResets: true });
  const socket = connect(link.port, '127.0.0.1');
  socket.write('SET late old\r\n');
  await waitFor(() => link.connections > before);
  await sleep(100);
  socket.resetAndDestroy();
  await sleep(100);
  link.clear();
  await waitFor(async () => (await runAll(a, [['GET', 'late']]))[0] === 'old');
});

it('a write that waits in the socket of a frozen leader', LONG, async () => {
  // No timeout plays a part.
  const cluster = await startCluster(4, 3, { 'cluster-write-timeout': 600_000, 'cluster-tick': 100 });
  const [a, , c] = cluster.nodes as Three;
  await waitFor(async () => (await c.raftInfo())?.role === 'leader');
  const key = await keyLedBy(c);
  const client = await a.open();
  onTestFinished(() => client.close());
  await client.call('SET', key, 'first');
  c.stop();
  expect(await client.call('SET', key, 'old')).toMatch(/^-UNKNOWNOUTCOME/);
  await runAll(a, [['SET', key, 'new']]);
  await cluster.heal();
  await sleep(LATE_MS);
  expect(await ask(a, 'GET', key)).toBe('new');
});
