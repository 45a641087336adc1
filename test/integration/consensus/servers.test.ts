/** Whole servers as nodes of a cluster. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { runProgram } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 120_000;
const servers = useServers();

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), 'ringshard-nodes-'));
  servers.later(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** Returns a function that starts or restarts one of three nodes by id. */
async function prepare() {
  const path = directory();
  const ports = await Promise.all(['a', 'b', 'c'].map(async (id) => [id, await freePort()] as const));
  const peers = ports.map(([id, port]) => `${id}=127.0.0.1:${port}`).join(',');
  return (id: string) =>
    servers.start({
      'cluster-enabled': 'yes',
      'node-id': id,
      peers,
      dir: join(path, id),
      maxmemory: '64mb',
    });
}

describe('clustered servers', { timeout: TIMEOUT_MS }, () => {
  it('hold the same data, including a node restarted after a kill', async () => {
    const begin = await prepare();
    const [a, b, c] = await Promise.all([begin('a'), begin('b'), begin('c')]);
    const clients = await Promise.all([a, b, c].map((server) => servers.open(server)));
    for (const [i, client] of clients.entries()) {
      await waitFor(async () => (await client.call('SET', `key${i}`, 'x'.repeat(100_000 * i))) === 'OK');
    }
    await c.kill();
    await waitFor(async () => (await clients[0]?.call('SET', 'late', 'y')) === 'OK');
    const again = await servers.open(await begin('c'));
    await waitFor(async () => (await again.call('GET', 'late')) === 'y');
    for (let i = 0; i < 3; i++) expect(await again.call('STRLEN', `key${i}`)).toBe(100_000 * i);
  });

  it('forward published messages in order, exactly once', async () => {
    const begin = await prepare();
    const nodes = await Promise.all([begin('a'), begin('b'), begin('c')]);
    const listeners = await Promise.all(nodes.map((server) => servers.open(server)));
    for (const listener of listeners) {
      await listener.call('SUBSCRIBE', 'news');
      await listener.call('SSUBSCRIBE', 'shard');
    }
    const publisher = await servers.open(nodes[0]);
    const heard = () => Promise.all(listeners.map((listener) => listener.replies(1)));
    // A successful WAIT shows that all nodes are connected.
    await waitFor(async () => (await publisher.call('WAIT', '2', '1000')) === 2);
    for (let i = 0; i < 20; i++) expect(await publisher.call('PUBLISH', 'news', `message ${i} \0`)).toBe(1);
    expect(await publisher.call('SPUBLISH', 'shard', '')).toBe(1);
    for (let i = 0; i < 20; i++) {
      for (const [message] of await heard()) expect(String((message as Buffer[])[2])).toBe(`message ${i} \0`);
    }
    for (const [message] of await heard()) expect((message as Buffer[]).map(String)).toEqual(['smessage', 'shard', '']);
  });

  it.each([
    ['b=127.0.0.1:1', 'this node, a, is not among them'],
    ['a=127.0.0.1', "'127.0.0.1' is no address of node a: host:port"],
  ])('do not start with peers %s', async (peers, problem) => {
    const options = ['--cluster-enabled', 'yes', '--node-id', 'a', '--peers', peers, '--dir', directory()];
    const ports = ['--port', '0', '--http-port', '0', '--memcached-port', '0', '--shards', '1', '--maxmemory', '64mb'];
    const { code, output, errors } = await runProgram([...options, ...ports]);
    expect(code).toBe(2);
    expect(output + errors).toContain(problem);
  });
});
