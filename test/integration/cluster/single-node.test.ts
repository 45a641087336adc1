import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCluster } from '../../../src/cli/cluster/main.js';
import { freePort } from '../../support/free-port.js';
import { type RawClient, request } from '../../support/raw-client.js';
import type { Reply } from '../../support/reply-reader.js';
import { type Options, runProgram } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { TextClient } from '../../support/text-client.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();
const OWN_ID = '86f7e437faa5a7fce15d1ddcb9eaeaea377667b8';

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** A cluster of one node. */
async function clusterOfOne(options: Options = {}): Promise<Options> {
  const peers = `a=127.0.0.1:${await freePort()}`;
  return { 'cluster-enabled': 'yes', 'node-id': 'a', peers, dir: directory(), ...options };
}

/** Pipelines the requests, so that they share a few fsyncs. */
function together(client: RawClient, count: number, requestOf: (i: number) => Buffer): Promise<Reply[]> {
  client.send(Buffer.concat(Array.from({ length: count }, (_, i) => requestOf(i))));
  return client.replies(count);
}

async function recovered(client: RawClient): Promise<void> {
  for (;;) if (!String(await client.call('GET', 'x')).startsWith('-LOADING')) return;
}

describe('a cluster of one node', () => {
  it('answers CLUSTER as Redis does', async () => {
    const server = await servers.start(await clusterOfOne({ shards: 2 }));
    const client = await servers.open(server);
    await recovered(client);
    expect(await client.call('CLUSTER', 'MYID')).toBe(OWN_ID);
    expect(await client.call('CLUSTER', 'SLOTS')).toEqual([[0, 16383, ['127.0.0.1', server.port, OWN_ID, []]]]);
    expect(await client.call('CLUSTER', 'INFO')).toContain('cluster_state:ok\r\ncluster_slots_assigned:16384\r\n');
    expect(await client.call('CLUSTER', 'NODES')).toMatch(
      new RegExp(`^${OWN_ID} 127.0.0.1:${server.port}@\\d+ myself,master - 0 0 \\d+ connected 0-16383\n$`),
    );
    expect(await client.call('CLUSTER', 'MYSHARDID')).toMatch(/^[0-9a-f]{40}$/);
    expect(await client.call('CLUSTER', 'LINKS')).toEqual([]);
    expect(await client.call('CLUSTER', 'REPLICAS', OWN_ID)).toEqual([]);
    expect(await client.call('CLUSTER', 'REPLICAS', 'nobody')).toBe('-ERR Unknown node nobody');
    expect(await client.call('CLUSTER', 'RESET')).toMatch(/^-ERR CLUSTER RESET is not for this cluster/);
    expect(await client.call('CLUSTER', 'FAILOVER')).toBe('-ERR You should send CLUSTER FAILOVER to a replica');
    expect(await client.call('CLUSTER', 'COUNTKEYSINSLOT', '16384')).toBe('-ERR Invalid slot');
    expect(await client.call('READONLY')).toBe('OK');
    expect(await client.call('ASKING')).toBe('OK');
    expect(await client.call('HELLO')).toContain('cluster');
    expect(await client.call('INFO', 'cluster')).toContain(
      '# Cluster\r\ncluster_enabled:1\r\ncluster_tolerated_failures:0\r\ncluster_cross_slot:refuse\r\n',
    );
    expect((await client.call('ROLE')) as unknown[]).toMatchObject(['master', expect.any(Number), []]);
  });

  it('finds the keys of a slot, in all shards', async () => {
    const client = await servers.open(await servers.start(await clusterOfOne({ shards: 3 })));
    await recovered(client);
    const keys = Array.from({ length: 3000 }, (_, i) => `key:${i}{${i % 10}}`);
    expect(await client.call('MSET', ...keys.flatMap((key) => [key, 'x']))).toBe('OK');
    const slot = (await client.call('CLUSTER', 'KEYSLOT', '7')) as number;
    expect(await client.call('CLUSTER', 'COUNTKEYSINSLOT', slot)).toBe(300);
    const found = (await client.call('CLUSTER', 'GETKEYSINSLOT', slot, 1000)) as string[];
    expect(found.sort()).toEqual(keys.filter((key) => key.endsWith('{7}')).sort());
    expect(await client.call('CLUSTER', 'GETKEYSINSLOT', slot, 5)).toHaveLength(5);
  });

  it('counts itself in WAITAOF, and no replicas in WAIT', async () => {
    const client = await servers.open(await servers.start(await clusterOfOne({ appendfsync: 'always' })));
    await recovered(client);
    expect(await client.call('SET', 'a', 'b')).toBe('OK');
    expect(await client.call('WAIT', 0, 0)).toBe(0);
    expect(await client.call('WAITAOF', 1, 0, 0)).toEqual([1, 0]);
    expect(await client.call('WAITAOF', 2, 0, 0)).toMatch(/^-ERR value is out of range/);
  });

  it('is shown by ringshard cluster', async () => {
    const server = await servers.start(await clusterOfOne({ requirepass: 'secret' }));
    const client = await servers.open(server);
    await client.call('AUTH', 'secret');
    await recovered(client);
    const run = async (...args: string[]) => {
      let text = '';
      const write = (piece: string) => {
        text += piece;
      };
      const at = ['--url', `redis://:secret@127.0.0.1:${server.port}`];
      return { code: await runCluster([...args, ...at], {}, { out: write, error: write }), text };
    };
    const shown = await run('status');
    expect(shown.code).toBe(0);
    expect(shown.text).toMatch(/^a leads, term \d+,/);
    expect(shown.text).toMatch(/a \(asked\)\s+leader\s+connected\s+127\.0\.0\.1:\d+/);
    expect(JSON.parse((await run('status', '--json')).text)).toMatchObject({ node: 'a', leader: 'a', isReady: true });
    expect(await run('add', 'b', 'nowhere')).toMatchObject({ code: 1, text: expect.stringContaining('host:port') });
    expect(await run('snapshot')).toEqual({ code: 0, text: 'done\n' });
    expect((await run('status')).text).toMatch(/snapshots of .*, the newest up to entry \d+/);
    expect(await run('promote', 'd')).toMatchObject({ code: 1, text: expect.stringContaining('there is no node d') });
    expect(await runCluster([], {}, { out: () => {}, error: () => {} })).toBe(2);
    expect(await run('status', 'more')).toMatchObject({ code: 2 });
    expect(await run('wait')).toEqual({ code: 0, text: 'a leads, all nodes are ready\n' });
    expect(await run('wait', '--timeout', 'soon')).toMatchObject({ code: 2 });
    expect(await run('wait', '--password', 'wrong')).toMatchObject({ code: 1 });
    expect(await run('status', '--password', 'wrong')).toMatchObject({
      code: 1,
      text: expect.stringContaining('WRONGPASS'),
    });
  });
});

it('adds a node as a voter and reports its progress', async () => {
  const options = await clusterOfOne();
  const server = await servers.start(options);
  await recovered(await servers.open(server));
  const address = `127.0.0.1:${await freePort()}`;
  const lines: string[] = [];
  const output = { out: () => {}, error: () => {}, progress: (line: string) => void lines.push(line) };
  const url = `redis://127.0.0.1:${server.port}`;
  const added = runCluster(['add', 'd', address, '--voter', '--url', url], {}, output);
  // The node starts only after the command has begun waiting for it.
  await waitFor(() => lines.some((line) => line.includes("node d can't be reached")));
  expect(lines[0]).toMatch(/^node d votes as soon as it has caught up/);
  const peers = `${options.peers},d=${address}`;
  const joining = { 'cluster-enabled': 'yes', 'cluster-join': 'yes', 'node-id': 'd', peers, dir: directory() };
  await servers.start(joining);
  expect(await added).toBe(0);
  const status = JSON.parse(String(await (await servers.open(server)).call('RAFT', 'STATUS')));
  expect(status.nodes).toMatchObject([{ name: 'a' }, { name: 'd', role: 'follower', isNominee: false }]);
});

describe('a standalone server', () => {
  it('refuses cluster commands', async () => {
    const client = await servers.open(await servers.start());
    const disabled = '-ERR This instance has cluster support disabled';
    for (const words of [
      ['CLUSTER', 'INFO'],
      ['CLUSTER', 'KEYSLOT', 'a'],
      ['READONLY'],
      ['ASKING'],
      ['RAFT', 'REMOVE', 'a'],
    ]) {
      expect(await client.callWith(words)).toBe(disabled);
    }
    expect(await client.call('RAFT', 'STATUS')).toBe('-ERR this server keeps no log');
    expect(await client.call('WAITAOF', 1, 0, 0)).toMatch(/^-ERR WAITAOF cannot be used when numlocal is set/);
    expect(await client.call('WAITAOF', 0, 0, 0)).toEqual([0, 0]);
    expect(await client.call('WAIT', 1, 20)).toBe(0);
  });
});

describe('a node without a quorum', () => {
  it('reports not ready on every protocol, but answers INFO and CONFIG', async () => {
    const [http, memcached] = [await freePort(), await freePort()];
    const peers = `a=127.0.0.1:${await freePort()},b=127.0.0.1:${await freePort()},c=127.0.0.1:${await freePort()}`;
    const options = { 'http-port': http, 'memcached-port': memcached, 'memcached-udp-port': 0 };
    const server = await servers.start(await clusterOfOne({ ...options, peers }));
    const client = await servers.open(server);
    expect(await client.call('GET', 'a')).toBe('-LOADING Redis is loading the dataset in memory');
    expect(await client.call('SET', 'a', 'b')).toMatch(/^-LOADING/);
    expect(await client.call('CONFIG', 'GET', 'node-id')).toEqual(['node-id', 'a']);
    expect(await client.call('INFO', 'persistence')).toContain('loading:1\r\n');
    const text = await TextClient.open(memcached);
    servers.later(() => text.close());
    expect(await text.ask('get a\r\n')).toMatch(/^SERVER_ERROR LOADING/);
    expect(await text.ask('set a 0 0 1\r\nx\r\n')).toMatch(/^SERVER_ERROR LOADING/);
    const status = async (path: string) => (await fetch(`http://127.0.0.1:${http}${path}`)).status;
    expect([await status('/livez'), await status('/readyz'), await status('/readyz?noleader')]).toEqual([
      200, 503, 200,
    ]);
    const answer = await fetch(`http://127.0.0.1:${http}/v1/keys/a`);
    expect([answer.status, answer.headers.get('content-type')]).toEqual([503, 'application/problem+json']);
  });
});

describe('acknowledged data', () => {
  it('survives kill -9, on every protocol', async () => {
    const [http, memcached] = [await freePort(), await freePort()];
    const options = {
      ...{ appendonly: 'yes', appendfsync: 'always', dir: directory(), shards: 2 },
      ...{ 'http-port': http, 'memcached-port': memcached, 'memcached-udp-port': 0 },
    };
    const server = await servers.start(options);
    const client = await servers.open(server);
    const text = await TextClient.open(memcached);
    servers.later(() => text.close());
    const put = (path: string, body: string) =>
      fetch(`http://127.0.0.1:${http}/v1/keys/${path}`, { method: 'PUT', body });
    const counts = await together(client, 100, (i) => request('INCR', `n${i % 7}`));
    expect(counts).toEqual(counts.map((_, i) => Math.floor(i / 7) + 1));
    expect(await client.call('MSET', 'm1', '1', 'm2', '2', 'm3', '3')).toBe('OK');
    expect(await client.call('RENAME', 'm3', 'm4')).toBe('OK');
    expect(await text.ask('set text 5 0 3\r\nabc\r\n')).toBe('STORED\r\n');
    expect((await put('web', 'page')).ok).toBe(true);
    expect(await client.call('INFO', 'persistence')).toContain('aof_enabled:1\r\n');
    const digest = await client.call('DEBUG', 'DIGEST');
    await server.kill();

    const next = await servers.open(await servers.start(options));
    expect(await next.call('DEBUG', 'DIGEST')).toBe(digest);
    expect(await next.call('MGET', 'n0', 'm1', 'm3', 'm4', 'text', 'web')).toEqual([
      '15',
      '1',
      null,
      '3',
      'abc',
      'page',
    ]);
    const again = await TextClient.open(memcached);
    servers.later(() => again.close());
    expect(await again.ask('get text\r\n')).toBe('VALUE text 5 3\r\nabc\r\nEND\r\n');
    expect(await again.ask('flush_all\r\n')).toBe('OK\r\n');
    expect(await next.call('DBSIZE')).toBe(0);
    // HTTP reports the status of the log.
    const told = (await (await fetch(`http://127.0.0.1:${http}/v1/cluster`)).json()) as object;
    expect(told).toMatchObject({ isCluster: false, node: 'single', role: 'leader', isReady: true });
    expect(await (await fetch(`http://127.0.0.1:${http}/metrics`)).text()).toMatch(/\nringshard_raft_is_leader 1\n/);
  });

  it('is recovered from the previous snapshot and the log if the newest snapshot is corrupt', async () => {
    const options: Options = { appendonly: 'yes', appendfsync: 'always', dir: directory(), shards: 2 };
    const snapshots = join(String(options.dir), 'snapshotdir');
    const server = await servers.start(options);
    const client = await servers.open(server);
    expect(await client.call('BGREWRITEAOF')).toBe('Background append only file rewriting started');
    for (let round = 0; round < 3; round++) {
      await together(client, 30, (i) => request('SET', `k${i}`, `${round}`, 'EX', 1000 + i));
      expect(await client.call('RAFT', 'SNAPSHOT')).toBe('OK');
      await client.call('SET', `behind${round}`, 'x');
    }
    const digest = await client.call('DEBUG', 'DIGEST');
    await server.kill();
    const files = () => readdirSync(snapshots).filter((name) => /^\d/.test(name));
    expect(files()).toHaveLength(2);

    const newest = join(snapshots, files().sort().at(-1) as string);
    const bytes = readFileSync(newest);
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] as number) ^ 1;
    writeFileSync(newest, bytes);
    const next = await servers.start(options);
    expect(await (await servers.open(next)).call('DEBUG', 'DIGEST')).toBe(digest);
    expect(next.output.split('\n').filter((line) => line.includes(newest))).toHaveLength(1);
    await next.kill();

    // With the log missing, the server neither trusts nor deletes the snapshots.
    rmSync(join(String(options.dir), 'appendonlydir'), { recursive: true });
    const before = files();
    const given = Object.entries({ port: 0, bind: '127.0.0.1', 'http-port': 0, 'memcached-port': 0, ...options });
    const { code, output, errors } = await runProgram(given.flatMap(([name, value]) => [`--${name}`, String(value)]));
    expect(code).toBe(1);
    expect(`${output}${errors}`).toContain(`${snapshots}: there are snapshots of the data, but the log is gone`);
    expect(files()).toEqual(before);
  });

  it('is never recovered from a corrupt log: one error line, exit code 1', async () => {
    const options: Options = { appendonly: 'yes', appendfsync: 'always', dir: directory() };
    const server = await servers.start(options);
    const client = await servers.open(server);
    await together(client, 50, (i) => request('SET', `k${i}`, 'value'.repeat(20)));
    await server.kill();
    const folder = join(String(options.dir), 'appendonlydir');
    const segment = readdirSync(folder)
      .filter((name) => name.endsWith('.log'))
      .find((name) => readFileSync(join(folder, name)).includes('valuevalue')) as string;
    const bytes = readFileSync(join(folder, segment));
    // Intact records follow the corruption, so it cannot pass for a torn write.
    const at = bytes.indexOf('valuevalue');
    bytes[at] = (bytes[at] as number) ^ 1;
    writeFileSync(join(folder, segment), bytes);
    const given = Object.entries({
      port: 0,
      bind: '127.0.0.1',
      'http-port': 0,
      'memcached-port': 0,
      shards: 1,
      ...options,
    });
    const { code, output, errors } = await runProgram(given.flatMap(([name, value]) => [`--${name}`, String(value)]));
    expect(code).toBe(1);
    const lines = `${output}${errors}`.split('\n').filter((line) => line.includes(segment));
    expect(lines).toHaveLength(1);
    expect(output).not.toContain('Ready to accept');
  });
});
