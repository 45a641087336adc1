/** Data stored by earlier releases must load completely: snapshot plus log, log alone, dump.rdb, and a cluster. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Cluster } from '../support/cluster/cluster.js';
import { ask } from '../support/cluster/retry.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';
import { contentsOf } from './contents.js';
import { storeAll } from './store.js';

const ARCHIVES = join(import.meta.dirname, 'stored/');
const servers = useServers();

describe.each(readdirSync(ARCHIVES).filter((name) => name.endsWith('.tar.gz')))('%s', (archive) => {
  let folder = '';
  let expected = '';

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'ringshard-stored-'));
    execFileSync('tar', ['xzf', join(ARCHIVES, archive), '-C', folder]);
    expected = readFileSync(join(folder, 'expected.txt'), 'utf8');
    return () => rmSync(folder, { recursive: true, force: true });
  });

  it.each([
    ['log', 4],
    ['log', 3],
    ['entries', 4],
    ['entries', 1],
  ])('%s with %i shards', async (kind, shards) => {
    const dir = join(folder, `${kind}-${shards}`);
    cpSync(join(folder, kind), dir, { recursive: true });
    const server = await servers.start({ dir, appendonly: 'yes', shards });
    expect(await contentsOf(server.port)).toBe(expected);
  });

  it('dump.rdb', async () => {
    const dir = join(folder, 'dump');
    mkdirSync(dir);
    cpSync(join(folder, 'log/dump.rdb'), join(dir, 'dump.rdb'));
    const server = await servers.start({ dir, shards: 2 });
    expect(await contentsOf(server.port)).toBe(expected);
  });

  it('cluster', async () => {
    const cluster = await Cluster.make(3, { shards: 2 }, false);
    servers.later(() => cluster.end());
    for (const { id, directory } of cluster.nodes) cpSync(join(folder, 'cluster', id), directory, { recursive: true });
    await cluster.heal();
    await cluster.settle();
    for (const node of cluster.nodes) expect(await contentsOf(node.ports.client), node.id).toBe(expected);
  });

  it('cluster that has lost a node', async () => {
    const cluster = await Cluster.make(3, { shards: 2 }, false);
    servers.later(() => cluster.end());
    const left = cluster.nodes.slice(1);
    for (const node of left) {
      cpSync(join(folder, 'cluster', node.id), node.directory, { recursive: true });
      node.start();
    }
    for (const node of left) {
      await node.ready();
      await waitFor(async () => (await ask(node, 'DEL', 'none')) === 0);
      expect(await ask(node, 'INFO', 'server')).toMatch(/\nfeature_level:1\d/);
      expect(await contentsOf(node.ports.client), node.id).toBe(expected);
    }
  });
});

it('the next archive can be written', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-stored-'));
  servers.later(() => rmSync(folder, { recursive: true, force: true }));
  await storeAll(folder);
  expect(readdirSync(folder).sort()).toEqual(['cluster', 'entries', 'expected.txt', 'log']);
  expect(readdirSync(join(folder, 'log'))).toContain('dump.rdb');
  expect(readdirSync(join(folder, 'log/snapshotdir')).filter((name) => name.endsWith('.rdb'))).toHaveLength(1);
});
