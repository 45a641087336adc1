/** The leaderless database in a cluster with `--join` and `--replicas all`. Faults are in leaderless-faults.test.ts. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LEADERLESS } from '../../support/cluster/leaderless.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { addressOf, clusterCommand } from '../../support/growing.js';
import { acceptorsAt, askLeaderless, bringUp, listedNodes, ONE_GROUP } from '../../support/leaderless-group.js';
import { expectRefusals } from '../../support/leaderless-refusals.js';
import { transfer } from '../../support/saving-servers.js';

const LONG = { timeout: 240_000 };
type Nodes = [ClusterNode, ClusterNode, ClusterNode, ClusterNode];

it('is founded with the cluster, is copied by the tools, and follows the members', LONG, async () => {
  const all = await listedNodes('abcd', { ...ONE_GROUP, 'enable-debug-command': 'yes' });
  const [a, b, c, d] = all.nodes as Nodes;
  await bringUp([a, b, c]);
  for (const node of [a, b, c]) expect(await acceptorsAt(node)).toBe('abc');
  expect((await clusterCommand(b, 'status')).text).toContain('database 15 is leaderless (Paxos): acceptors a ');
  expect(await ask(c, 'INFO', 'paxos')).toContain('paxos_status:ok');
  const client = await c.open();
  await expectRefusals(client).finally(() => client.close());

  await askLeaderless(a, 'SET', 'lock', 'mine', 'EX', 9000);
  await askLeaderless(b, 'HSET', 'hash', 'field', 'value');
  const digest = await ask(a, 'DEBUG', 'DIGEST');
  const url = `redis://${addressOf(b)}`;
  const [backup, file] = [join(d.directory, 'backup'), join(d.directory, 'export.rdb')];
  await transfer('backup', url, backup);
  await transfer('export', url, file);
  for (const [node, tool, source] of [
    [a, 'restore', backup],
    [c, 'import', file],
  ] as const) {
    expect(await ask(node, 'FLUSHALL')).toBe('OK');
    expect(await askLeaderless(b, 'DBSIZE')).toBe(0);
    await transfer(tool, source, url);
    expect(await ask(c, 'DEBUG', 'DIGEST')).toBe(digest);
  }

  for (const other of [-1, LEADERLESS - 1]) {
    d.override({ 'leaderless-database': other });
    d.start();
    expect(await d.ended()).toBe(1);
    expect(d.ending).toMatch(/can't join .*it has leaderless-database 15/);
  }
  d.override(ONE_GROUP);
  await bringUp([a, b, c, d]);
  expect((await clusterCommand(d, 'drain', 'a', '--timeout', '2m')).text).toContain('node a may be stopped');
  await Promise.all([a.kill(), b.kill()]);
  expect(await askLeaderless(d, 'GET', 'lock')).toBe('mine');
  expect(await acceptorsAt(d)).toBe('bcd');
});
