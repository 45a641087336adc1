/** Feature levels with real processes. A node capped at level 10 stands for release 0.5.0. */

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
import type { Options } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 180_000;
const SEED = 20261225;
const OLD: Options = { 'max-feature-level': 10 };
const EARLIER_HELLO = join(import.meta.dirname, '../../support/cluster/earlier-hello.cjs');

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

  const workload = new Workload(cluster, {
    seed: SEED,
    prefix: 'up:',
    clients: 4,
    keys: 2,
    pauseMs: 20,
    hasGroups: true,
  });
  servers.later(() => workload.end());
  await restart(a);
  await restart(b);
  await waitFor(async () => (await ask(a, 'RAFT', 'TRANSFER', 'a')) === 'OK', TIMEOUT_MS);
  const status = async () => statusText(JSON.parse(String(await ask(a, 'RAFT', 'STATUS'))));
  await waitFor(async () => (await status()).includes('feature level 10, a higher one waits for: c\n'));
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

  const tooOld = 'but node d supports only level 10: upgrade that node';
  start(late, [...nodes, late], { ...OLD, 'cluster-join': 'yes' });
  await waitFor(() => late.output.includes(tooOld), TIMEOUT_MS);
  expect(await ask(b, 'RAFT', 'ADD', 'd', `127.0.0.1:${late.ports.peer}`)).toContain(tooOld);
});

it('a node before 0.5.0 is refused with the step to take, and keeps its data', { timeout: TIMEOUT_MS }, async () => {
  const cluster = await Cluster.start(3, OLD, false);
  servers.later(() => cluster.end());
  const leader = await cluster.leader();
  const [old] = cluster.others(leader.id) as [ClusterNode];
  const restart = async (env: Record<string, string>) => {
    await old.terminate();
    old.env = env;
    old.start();
    await old.ready();
  };
  await ask(leader, 'SET', 'before', 1);
  await restart({ NODE_OPTIONS: `--require ${JSON.stringify(EARLIER_HELLO)}` });
  const refusal = `node ${old.id} runs a release before 0.5.0: upgrade all nodes to 0.5.0 first`;
  await waitFor(() => old.output.includes(refusal) && leader.output.includes(refusal), TIMEOUT_MS);
  expect(await ask(leader, 'SET', 'meanwhile', 2)).toBe('OK');
  const client = await old.open();
  servers.later(() => client.close());
  expect(await client.call('GET', 'before')).toMatch(/^-LOADING/);
  await restart({});
  await cluster.settle();
  expect(await ask(old, 'MGET', 'before', 'meanwhile')).toEqual(['1', '2']);
});

it('refuses max-feature-level below 10, and names the step', async () => {
  await expect(servers.start({ 'max-feature-level': 9 })).rejects.toThrow('remove the option on release 0.5.0');
});

/** `RELEASED_MAIN=<its dist/main.js>` and `-t` run this with a release itself: 0f55244 for 7, 261ea48 for 8. */
it('a single node raises its level before it serves, and never lowers it', { timeout: TIMEOUT_MS }, async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const logged = { dir, appendonly: 'yes', 'log-segment-size': '1mb' };
  const tooNew = `the data is at feature level ${NEWEST_LEVEL}, but max-feature-level is 10`;

  let server = await servers.start({ ...logged, ...OLD, appendonly: 'no' });
  let client = await servers.open(server);
  expect(await client.call('INFO', 'server')).toContain('\nfeature_level:10\r');
  expect(await client.call('CONFIG', 'SET', 'appendonly', 'yes')).toBe('OK');
  await waitFor(async () => /raft_snapshot_index:[1-9]/.test(String(await client.call('INFO', 'raft'))));
  expect(await client.call('INFO', 'server')).toContain('\nfeature_level:10\r');
  server.signal('SIGTERM');
  await server.exited;

  server = await servers.start(logged);
  client = await servers.open(server);
  expect(await client.call('INFO', 'server')).toContain(`\nfeature_level:${NEWEST_LEVEL}\r`);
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
