/** Feature levels with real processes. A node capped at level 1 stands for an older release. */

import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFailed } from 'vitest';
import { statusText } from '../../../src/cli/cluster/show.js';
import { NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { Cluster } from '../../support/cluster/cluster.js';
import { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { QUICK_FAILOVER } from '../../support/cluster/tick.js';
import { verify } from '../../support/cluster/workload/verify.js';
import { Workload } from '../../support/cluster/workload/workload.js';
import { ifThorough } from '../../support/seed.js';
import type { Options } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 180_000;
const SEED = 20261225;
const OLD: Options = { 'max-feature-level': 1 };
const REFUSED = /^-FEATURELEVEL 'hset' needs feature level 2, but level 1 is in effect/;

const servers = useServers();

function start(node: ClusterNode, nodes: readonly ClusterNode[], options: Options = {}): void {
  const peers = nodes.map(({ id, ports }) => `${id}=127.0.0.1:${ports.peer}`).join(',');
  mkdirSync(node.directory, { recursive: true });
  node.configure(peers, { ...QUICK_FAILOVER, shards: 2, 'cluster-write-timeout': 1500, ...options });
  node.start();
}

async function isAtNewest(node: ClusterNode): Promise<boolean> {
  return String(await ask(node, 'INFO', 'server')).includes(`\nfeature_level:${NEWEST_LEVEL}\r`);
}

it('a cluster is upgraded node by node under load, and then refuses old nodes', { timeout: TIMEOUT_MS }, async () => {
  const cluster = await Cluster.make(3, {}, false);
  const { nodes } = cluster;
  const [a, b, c] = nodes as [ClusterNode, ClusterNode, ClusterNode];
  const late = await ClusterNode.make('d', cluster.directory);
  servers.later(() => cluster.end());
  servers.later(() => late.kill());
  onTestFailed(() => console.error(cluster.outputs(), late.output));
  const restart = async (node: ClusterNode, options?: Options) => {
    await node.terminate();
    start(node, nodes, options);
    await node.ready();
  };
  for (const node of nodes) start(node, nodes, OLD);
  await cluster.settle();

  const workload = new Workload(cluster, { seed: SEED, prefix: 'up:', clients: 4, keys: 2, pauseMs: 20 });
  servers.later(() => workload.end());
  await restart(a);
  await restart(b);
  await waitFor(async () => (await ask(a, 'RAFT', 'TRANSFER', 'a')) === 'OK', TIMEOUT_MS);
  for (const node of nodes) expect(await ask(node, 'HSET', 'h', 'early', 'v')).toMatch(REFUSED);
  expect(await ask(a, 'EVAL', `return redis.call('EXISTS', 'early')`, 0)).toBe(0);
  expect(await ask(a, 'EVAL', `return redis.call('INCR', 'early')`, 0)).toMatch(/^-FEATURELEVEL .* level 4/);
  const overHttp = await fetch(`http://127.0.0.1:${a.ports.http}/v1/commands`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(['SMOVE', 'from', 'to', 'member']),
  });
  expect(await overHttp.json()).toMatchObject({ error: { code: 'FEATURELEVEL' } });
  const status = async () => statusText(JSON.parse(String(await ask(a, 'RAFT', 'STATUS'))));
  await waitFor(async () => (await status()).includes('feature level 1, a higher one waits for: c\n'));
  await restart(c);
  for (const node of nodes) {
    await waitFor(() => isAtNewest(node), TIMEOUT_MS);
    await ask(node, 'HSET', 'h', node.id, 'v');
  }
  for (const node of nodes) expect(await ask(node, 'HLEN', 'h')).toBe(3);
  await workload.end();
  const { undecided, counts } = await verify(cluster, workload);
  expect(undecided).toEqual([]);
  expect(counts.known).toBeGreaterThan(0);

  const tooOld = 'but node d supports only level 1: upgrade that node';
  start(late, [...nodes, late], { ...OLD, 'cluster-join': 'yes' });
  await waitFor(() => late.output.includes(tooOld), TIMEOUT_MS);
  expect(await ask(b, 'RAFT', 'ADD', 'd', `127.0.0.1:${late.ports.peer}`)).toContain(tooOld);
});

/** `RELEASED_MAIN=<its dist/main.js>` and `-t` run this with a release itself: 0f55244 for 7, 261ea48 for 8. */
it.each([7, ...ifThorough(8)])(
  'scripts go on at every node during an upgrade from level %i',
  { timeout: TIMEOUT_MS },
  async (level) => {
    const cluster = await Cluster.make(3, {}, false);
    const { nodes } = cluster;
    servers.later(() => cluster.end());
    onTestFailed(() => console.error(cluster.outputs()));
    for (const node of nodes) {
      node.main = process.env.RELEASED_MAIN;
      start(node, nodes, node.main === undefined ? { 'max-feature-level': level } : {});
    }
    await cluster.settle();
    const workload = new Workload(cluster, {
      seed: SEED,
      prefix: 'up:',
      clients: 6,
      keys: 2,
      pauseMs: 10,
      hasGroups: true,
    });
    servers.later(() => workload.end());
    const store = (node: ClusterNode) => ask(node, 'EVAL', `return redis.call('SET', 'size', redis.call('DBSIZE'))`, 0);
    const goOn = async () => {
      const { length } = workload.noted;
      await waitFor(() => workload.noted.length > length + 5, TIMEOUT_MS);
    };
    for (const node of nodes) {
      await goOn();
      expect(await store(nodes[0] as ClusterNode)).toMatch(level === 7 ? /not allowed in a script that writes/ : 'OK');
      await node.terminate();
      node.main = undefined;
      start(node, nodes);
      await node.ready();
    }
    for (const node of nodes) {
      await waitFor(() => isAtNewest(node), TIMEOUT_MS);
      expect(await store(node)).toBe('OK');
      // No later start has to run the old scripts.
      await waitFor(async () => /raft_snapshot_index:[1-9]/.test(String(await ask(node, 'INFO', 'raft'))), TIMEOUT_MS);
    }
    await goOn();
    await workload.end();
    expect((await verify(cluster, workload)).undecided).toEqual([]);
  },
);

it('a single node raises its level before it serves, and never lowers it', { timeout: TIMEOUT_MS }, async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const logged = { dir, appendonly: 'yes', 'log-segment-size': '1mb' };
  const tooNew = `the data is at feature level ${NEWEST_LEVEL}, but max-feature-level is 1`;

  let server = await servers.start({ ...logged, ...OLD, appendonly: 'no' });
  let client = await servers.open(server);
  expect(await client.call('HSET', 'h', 'f', 'v')).toMatch(REFUSED);
  expect(await client.call('CONFIG', 'SET', 'appendonly', 'yes')).toBe('OK');
  await waitFor(async () => /raft_snapshot_index:[1-9]/.test(String(await client.call('INFO', 'raft'))));
  expect(await client.call('HSET', 'h', 'f', 'v')).toMatch(REFUSED);
  server.signal('SIGTERM');
  await server.exited;

  server = await servers.start(logged);
  client = await servers.open(server);
  expect(await client.call('HLEN', 'h')).toBe(0);
  expect(server.output).toContain('the feature level was raised');
  await server.kill();
  await expect(servers.start({ ...logged, ...OLD })).rejects.toThrow(tooNew);

  // From here on the level comes from a snapshot, which a refused start must leave in place.
  server = await servers.start(logged);
  expect(await (await servers.open(server)).call('RAFT', 'SNAPSHOT')).toBe('OK');
  await server.kill();
  const snapshots = () => readdirSync(join(dir, 'snapshotdir')).filter((name) => name.endsWith('.rdb'));
  const before = snapshots();
  await expect(servers.start({ ...logged, ...OLD })).rejects.toThrow(tooNew);
  expect(snapshots()).toEqual(before);
  server = await servers.start(logged);
  expect(await (await servers.open(server)).call('HSET', 'h', 'f', 'v')).toBe(1);
  expect(server.output).not.toContain('the feature level was raised');
});
