/** The leaderless database of a cluster with `--join`, while nodes come, go and fail. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LEADERLESS, servesLeaderless } from '../../support/cluster/leaderless.js';
import { emptyDisk, statusOf } from '../../support/cluster/lost-disk.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { verify } from '../../support/cluster/workload/verify.js';
import { Workload } from '../../support/cluster/workload/workload.js';
import { clusterCommand } from '../../support/growing.js';
import {
  acceptorsAt,
  askLeaderless,
  bringUp,
  listedNodes,
  ONE_GROUP,
  tryLeaderless,
} from '../../support/leaderless-group.js';
import { SEED } from '../../support/seed.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 1_200_000 };
const STEP_MS = 120_000;
/** Between two faults, the clients get at least this many answers. */
const ANSWERS = 40;
const DRAINED = 'This node is drained and may be stopped';
type Nodes = [ClusterNode, ClusterNode, ClusterNode, ClusterNode, ClusterNode];

const killAll = (nodes: readonly ClusterNode[]) => Promise.all(nodes.map((node) => node.kill()));
const logs = (node: ClusterNode, text: string) => waitFor(() => node.output.includes(text), STEP_MS);

it('stays linearizable from the founding on, until none of the first nodes is left', LONG, async () => {
  const all = await listedNodes('abcdef');
  const [a, b, c, d, e] = all.nodes as Nodes;
  const f = all.nodes[5] as ClusterNode;
  const workload = new Workload(all, {
    seed: SEED,
    prefix: '',
    clients: 6,
    keys: 2,
    pauseMs: 30,
    database: LEADERLESS,
  });
  onTestFinished(() => workload.end());
  const progress = (): Promise<void> => {
    const until = workload.counts.known + ANSWERS;
    return waitFor(() => workload.counts.known >= until, STEP_MS);
  };
  const upWith = (...nodes: ClusterNode[]): Promise<void> => bringUp(nodes).then(progress);

  await upWith(a, b);
  await upWith(a, b, c);
  await a.kill();
  await progress();
  // It joins while an acceptor is down.
  d.start();
  await progress();
  await upWith(a, b, c, d);

  await b.kill();
  emptyDisk(b);
  await upWith(a, b, c, d);

  // The node learns of its removal when it runs again, and joins anew without a restart.
  await c.kill();
  expect((await clusterCommand(a, 'remove', 'c')).text).toBe('done\n');
  await progress();
  c.start();
  await logs(c, 'it drops its log and joins again');
  await upWith(a, b, c, d);

  await killAll([a, b, c, d]);
  await upWith(a, b, c, d);
  for (const node of [a, b, c, d]) {
    await node.terminate();
    await upWith(a, b, c, d);
  }

  await upWith(d, e, f, a, b, c);
  await Promise.all(
    [a, b, c].map(async (node) => {
      expect((await clusterCommand(d, 'drain', node.id)).text).toContain('may be stopped');
      await node.kill();
      emptyDisk(node);
    }),
  );
  await progress();
  await workload.end();

  const nodes = [d, e, f];
  const { undecided, notes } = await verify(
    { nodes, settle: () => servesLeaderless(nodes), leader: async () => d },
    workload,
  );
  expect(undecided).toEqual([]);
  expect(notes).toBeGreaterThan(0);
});

it('lets no drained node go that is still an acceptor', LONG, async () => {
  const { nodes } = await listedNodes('abcd');
  const [a, b, c, d] = nodes as Nodes;
  await bringUp(nodes);
  await askLeaderless(c, 'SET', 'key', 'kept');
  await waitFor(async () => (await statusOf(c)).paxos?.registers === 1);
  // Without half of the registers the acceptors cannot change, although the Raft group can.
  await killAll([a, b]);
  for (const node of [a, b]) {
    rmSync(join(node.directory, 'leaderlessdir'), { recursive: true });
    node.start();
  }
  await waitFor(async () => (await ask(c, 'GROUP', 'DRAIN', 'd')) === 'OK', STEP_MS);
  await waitFor(async () => (await statusOf(c)).nodes.length === 3, STEP_MS);
  const says = (text: string, ...args: string[]): Promise<void> =>
    waitFor(async () => {
      const result = await clusterCommand(c, ...args, '--timeout', '2s');
      expect(result.code, result.text).not.toBe(0);
      return result.text.includes(text);
    }, STEP_MS);
  await says('most acceptors have lost their files', 'wait');
  await says('not drained within 2s: the leaderless database is being copied', 'drain', 'd');
  expect(d.output).not.toContain(DRAINED);

  await waitFor(async () => (await ask(c, 'RAFT', 'TRANSFER', 'c')) === 'OK', STEP_MS);
  expect((await clusterCommand(c, 'recover')).text).toBe('done\n');
  await logs(d, DRAINED);
  await waitFor(async () => /^-CLUSTERDOWN .*this node was removed/.test(String(await tryLeaderless(d, 'GET', 'key'))));
  await bringUp([a, b, c]);
  expect([await acceptorsAt(a), await askLeaderless(a, 'GET', 'key')]).toEqual(['abc', 'kept']);
});

it('is not served by a second cluster', LONG, async () => {
  const { nodes } = await listedNodes('abc');
  const [a, b, c] = nodes as Nodes;
  await bringUp(nodes);
  await askLeaderless(a, 'SET', 'lock', 'first');
  await killAll(nodes);
  [a, b].forEach(emptyDisk);
  await bringUp([a, b]);
  c.start();
  await logs(b, 'second cluster');
  for (const words of [['SET', 'lock', 'second', 'NX'], ['GET', 'lock'], ['DBSIZE']])
    expect(await tryLeaderless(b, ...words)).toMatch(/^-CLUSTERDOWN .*second cluster/);
});

it('is turned on by a rolling restart, and then never off', LONG, async () => {
  const { nodes } = await listedNodes('abc', { replicas: 'all' });
  const [a, b, c] = nodes as Nodes;
  await bringUp(nodes);
  for (const node of nodes) {
    await node.terminate();
    node.override(ONE_GROUP);
    await bringUp(nodes);
    if (node === a) expect(await tryLeaderless(a, 'SET', 'key', 'early')).toMatch(/^-CLUSTERDOWN .*when all nodes are/);
  }
  expect([await askLeaderless(a, 'SET', 'key', 'late'), await acceptorsAt(b)]).toEqual(['OK', 'abc']);
  await c.terminate();
  c.override({ 'leaderless-database': -1, replicas: 3 });
  c.start();
  expect(await c.ended()).toBe(1);
  expect(c.output).toContain('database 15 of this data is leaderless');
});

it('hides no key that a node without the option has written before its removal', LONG, async () => {
  const { nodes } = await listedNodes('abcd', { replicas: 'all' });
  const [a, b, c, d] = nodes as Nodes;
  await bringUp(nodes);
  for (const node of [a, b, c]) {
    await node.terminate();
    node.override(ONE_GROUP);
    await bringUp(nodes);
  }
  expect(await askLeaderless(d, 'SET', 'key', 'ordinary')).toBe('OK');
  expect((await clusterCommand(a, 'drain', 'd', '--timeout', '2m')).text).toContain('node d may be stopped');
  await d.terminate();
  expect(await tryLeaderless(a, 'GET', 'key')).toMatch(/^-CLUSTERDOWN .*has ordinary keys/);
  expect(await ask(a, 'FLUSHALL')).toBe('OK');
  expect(await askLeaderless(b, 'SET', 'key', 'leaderless', 'NX')).toBe('OK');
});

it('is refused in a cluster that was founded with a number of replicas', LONG, async () => {
  const { nodes } = await listedNodes('abc', { replicas: 2 });
  const [a, b, c] = nodes as Nodes;
  await bringUp([a, b]);
  await b.terminate();
  for (const node of [c, b]) {
    node.override(ONE_GROUP);
    node.start();
    expect(await node.ended()).toBe(1);
  }
  expect(c.output).toContain('it has no leaderless-database');
  expect(b.output).toContain('leaderless-database needs replicas all, but this cluster was founded with replicas 2');
});
