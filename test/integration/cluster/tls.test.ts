/** A three-node cluster with mutual TLS between peers (`tls-cluster yes`), and TLS clients. */
import { rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:tls';
import { Cluster as IoredisCluster } from 'ioredis';
import { createCluster } from 'redis';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { runCluster } from '../../../src/cli/cluster/main.js';
import { type Authority, makeAuthority, writeFiles } from '../../support/certificates.js';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { RawClient } from '../../support/raw-client.js';
import { soon, waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 120_000;
let authority: Authority;
let files: ReturnType<typeof writeFiles>;
let cluster: Cluster;

beforeAll(async () => {
  authority = await makeAuthority();
  files = writeFiles({ 'ca.crt': authority.cert });
  await renew();
  const options = {
    'tls-cluster': 'yes',
    // The OS picks the ports.
    'tls-port': 'any',
    'tls-cert-file': files.path('node.crt'),
    'tls-key-file': files.path('node.key'),
    'tls-ca-cert-file': files.path('ca.crt'),
    // Applies to clients only; peers still need a certificate.
    'tls-auth-clients': 'no',
  };
  cluster = await Cluster.start(3, { shards: 1, ...options }, false);
}, TIMEOUT_MS);

afterAll(async () => {
  await cluster?.end();
  rmSync(files.folder, { recursive: true, force: true });
}, TIMEOUT_MS);

async function renew(): Promise<void> {
  const { cert, key } = await authority.issue('node');
  writeFileSync(files.path('node.crt'), cert);
  writeFileSync(files.path('node.key'), key);
}

/** Connects to the peer port without a certificate. Returns the node's serial number and how the connection ended. */
async function probePeerPort(node: ClusterNode): Promise<{ serial: string; end: string }> {
  const socket = connect({ host: '127.0.0.1', port: node.ports.peer, ca: authority.cert });
  let serial = '';
  socket.on('secureConnect', () => {
    serial = socket.getPeerCertificate().serialNumber;
  });
  const end = new Promise<string>((resolve) => {
    socket.on('error', (error) => resolve(error.message));
    socket.on('close', () => resolve('closed'));
  });
  return { end: await soon(end), serial };
}

it('forms a cluster and rejects peers without a certificate', { timeout: TIMEOUT_MS }, async () => {
  const [first, ...others] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
  expect(await ask(first, 'SET', 'key', 'value')).toBe('OK');
  for (const node of others) expect(await ask(node, 'GET', 'key')).toBe('value');
  const { serial, end } = await probePeerPort(first);
  expect(serial).not.toBe('');
  expect(end).toMatch(/certificate required|closed/);
});

it('reloads certificates at runtime', { timeout: TIMEOUT_MS }, async () => {
  const [first, second] = cluster.nodes as [ClusterNode, ClusterNode];
  const { serial: before } = await probePeerPort(first);
  await renew();
  first.process.signal('SIGHUP');
  await waitFor(async () => (await probePeerPort(first)).serial !== before);
  await second.kill();
  second.start();
  await second.ready();
  await cluster.settle();
  expect(await ask(second, 'GET', 'key')).toBe('value');
});

/** The plain and TLS ports of all nodes, as `node` reports them. */
async function portsOf(node: ClusterNode): Promise<{ plain: number[]; secure: number[] }> {
  const shards = JSON.stringify(await ask(node, 'CLUSTER', 'SHARDS'));
  const found = (name: string) =>
    [...shards.matchAll(new RegExp(`"${name}",(\\d+)`, 'g'))].map(([, port]) => Number(port));
  return { plain: found('port'), secure: found('tls-port') };
}

it('advertises TLS ports to TLS clients and plain ports to others', { timeout: TIMEOUT_MS }, async () => {
  const leader = await cluster.leader();
  const [follower] = cluster.others(leader.id) as [ClusterNode];
  await waitFor(async () => (await portsOf(follower)).secure.length === 3);
  const { plain, secure } = await portsOf(follower);
  expect(plain).toEqual(cluster.nodes.map(({ ports }) => ports.client));
  const at = (node: ClusterNode) => secure[cluster.nodes.indexOf(node)] as number;
  const client = await RawClient.openSecure({ port: at(follower), ca: authority.cert });
  onTestFinished(() => client.close());
  const told = (await client.call('CLUSTER', 'SLOTS')) as [[number, number, ...[string, number][]]];
  const [, , ...nodes] = told[0];
  expect(nodes.map(([, port]) => port)).toEqual([at(leader), ...secure.filter((port) => port !== at(leader))]);
  expect(await client.call('SET', 'foo', '1')).toBe(`-MOVED 12182 127.0.0.1:${at(leader)}`);
  expect(await client.call('CLUSTER', 'NODES')).toContain(`127.0.0.1:${at(leader)}@`);
  expect((await client.call('ROLE')) as unknown[]).toContain(at(leader));
  expect(await client.call('INFO', 'replication')).toContain(`master_port:${at(leader)}\r`);
  const other = await follower.open();
  onTestFinished(() => other.close());
  await other.call('CLUSTER', 'SLOTS');
  expect(await other.call('SET', 'foo', '1')).toBe(`-MOVED 12182 127.0.0.1:${leader.ports.client}`);

  const shown: string[] = [];
  const output = { out: (text: string) => void shown.push(text), error: (text: string) => void shown.push(text) };
  const url = `rediss://127.0.0.1:${at(follower)}`;
  const run = (...words: string[]) => runCluster([...words, '--url', url], {}, output);
  expect(await run('wait', '--cacert', files.path('ca.crt'))).toBe(0);
  expect(await run('status', '--cacert', files.path('ca.crt'))).toBe(0);
  for (const port of secure) expect(shown.at(-1)).toContain(`127.0.0.1:${port}`);
  expect(await run('status')).toBe(1);
  expect(shown.at(-1)).toContain('--cacert names who has signed it');
  // `status` is the default subcommand.
  expect(await runCluster([url, '--cacert', files.path('ca.crt')], {}, output)).toBe(0);
  expect(shown.at(-1)).toContain(`127.0.0.1:${at(follower)}`);

  const tls = { ca: authority.cert };
  const ioredis = new IoredisCluster([{ host: '127.0.0.1', port: at(follower) }], { redisOptions: { tls } });
  onTestFinished(() => ioredis.disconnect());
  expect(await ioredis.set('by-ioredis', '1')).toBe('OK');
  const nodeRedis = createCluster({
    rootNodes: [{ url: `rediss://127.0.0.1:${at(follower)}` }],
    defaults: { socket: { tls: true, ...tls } },
  });
  onTestFinished(() => nodeRedis.destroy());
  await nodeRedis.connect();
  expect(await nodeRedis.get('by-ioredis')).toBe('1');

  await other.call('CONFIG', 'SET', 'cluster-announce-tls-port', '7', 'cluster-announce-hostname', 'b.example');
  await waitFor(async () => (await portsOf(leader)).secure.includes(7));
  expect(await ask(leader, 'CLUSTER', 'NODES')).toMatch(/,b\.example slave/);
});
