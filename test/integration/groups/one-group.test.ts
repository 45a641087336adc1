/** With `replicas all` a cluster stays one group, in which keys mix freely. */
import { afterEach, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless, infoField } from '../../support/diskless.js';
import { ask, statusOf } from '../../support/groups.js';
import { addressOf, clusterCommand, Growing, untilStatus } from '../../support/growing.js';

const LONG = { timeout: 240_000 };
const all = new Growing();
afterEach(() => all.end());

/** Waits until there is one group, in which just these nodes vote. */
const untilVoters = (node: ClusterNode, names: string): Promise<void> =>
  untilStatus(node, ({ groups }) => {
    const voters = groups.map(({ nodes }) => nodes.map(({ name, role }) => (role === 'learner' ? '+' : name)).sort());
    return voters.join(' ') === names;
  });

/** `todo` and `doing` are in different slots. The script may be repeated after a change of leader. */
async function expectKeysToMix(node: ClusterNode): Promise<void> {
  const script = "redis.call('RENAME', 'todo', 'doing') return redis.call('RPOPLPUSH', 'doing', 'todo')";
  await expect.poll(() => ask(node, 'EVAL', script, '0').catch(String)).toBe('job');
}

it('grows beyond five nodes, loses its leader, and shrinks', LONG, async () => {
  onTestFailed(() => console.log(all.outputs()));
  const a = await all.start('a', { replicas: 'all' });
  await Promise.all([...'bcde'].map((name) => all.start(name, { join: addressOf(a) })));
  const f = await all.start('f', { join: addressOf(a) });
  await untilVoters(f, 'a,b,c,d,e,f');
  expect((await clusterCommand(f, 'wait', '--settled', '--timeout', '90s')).text).toContain('1 group, 6 nodes');
  await ask(a, 'RPUSH', 'todo', 'job');
  expect((await clusterCommand(f, 'status')).text).toMatch(/each on all nodes.*however many nodes join/s);
  expect(await statusOf(f)).toMatchObject({ replicas: 6, isOneGroup: true });
  expect(await infoField(f, 'cluster', 'cluster_replicas')).toBe('all');
  await expect.poll(() => ask(f, 'CONFIG', 'GET', 'replicas')).toEqual(['replicas', 'all']);

  await a.kill();
  await expectKeysToMix(f);
  for (const name of 'ab') await expect.poll(() => ask(f, 'GROUP', 'DRAIN', name).catch(String)).toContain('OK');
  await untilVoters(f, 'c,d,e,f');
  await expectKeysToMix(f);
});

it('keeps its keys without disks when a node restarts', LONG, async () => {
  const cluster = await Diskless.make(4, 4, { replicas: 'all' }, false, 1);
  onTestFinished(() => cluster.end());
  onTestFailed(() => console.log(cluster.outputs()));
  await cluster.heal();
  const leader = await cluster.leader();
  await ask(leader, 'RPUSH', 'todo', 'job');
  await cluster.grow();
  await untilVoters(leader, 'a,b,c,d,e');
  await cluster.restart(leader);
  await untilVoters(leader, 'a,b,c,d,e');
  await expectKeysToMix(leader);
});

it('comes from a cluster with peers by spread, and takes no further group', LONG, async () => {
  const nodes: ClusterNode[] = [];
  for (const size of [2, 1]) {
    const cluster = await Cluster.start(size, { shards: 1 }, false);
    onTestFinished(() => cluster.end());
    nodes.push(await cluster.leader());
  }
  const [member, stranger] = nodes as [ClusterNode, ClusterNode];
  expect((await clusterCommand(member, 'spread', '--replicas', 'all')).code).toBe(0);
  await untilStatus(member, ({ isOneGroup }) => isOneGroup === true);
  await expect(ask(stranger, 'GROUP', 'MEET', addressOf(member))).rejects.toThrow('stays one group');
});

it('warns a node that asks for it in a cluster that was founded otherwise', LONG, async () => {
  const x = await all.start('x', { replicas: 2 });
  const y = await all.start('y', { replicas: 'all', join: addressOf(x) });
  await expect.poll(() => y.output).toContain("'replicas all' has no effect: this cluster was founded with replicas 2");
  expect(await ask(y, 'CONFIG', 'GET', 'replicas')).toEqual(['replicas', '2']);
});
