/** Guests of embedded servers, with a password, a secret and with TLS between the nodes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CreateServerOptions, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, expect, it, onTestFailed } from 'vitest';
import type { GroupsDocument } from '../../../src/coordinator/partition/document.js';
import { makeAuthority, writeFiles } from '../../support/certificates.js';
import { TICK_MS } from '../../support/cluster/tick.js';
import { freePort } from '../../support/free-port.js';
import { tagIn } from '../../support/groups.js';

const authority = await makeAuthority();
const { cert, key } = await authority.issue('node');
const files = writeFiles({ 'ca.crt': authority.cert, 'node.crt': cert, 'node.key': key });
const directory = mkdtempSync(join(tmpdir(), 'ringshard-guests-'));
const servers: EmbeddedServer[] = [];
const lines: string[] = [];

async function start(nodeId: string, options: CreateServerOptions): Promise<EmbeddedServer> {
  const server = await createServer({
    ...{ nodeId, dir: join(directory, nodeId), logSegmentSize: '1mb', requirepass: 'secret' },
    ...{ tlsCluster: true, tlsPort: await freePort(), tlsCaCertFile: files.path('ca.crt') },
    ...{ tlsCertFile: files.path('node.crt'), tlsKeyFile: files.path('node.key') },
    // The default, the client port plus 10000, may be in use by an outgoing connection.
    clusterPort: await freePort(),
    // On a busy machine the long value delays heartbeats by more than the default election timeout.
    ...{ clusterTick: TICK_MS, clusterWriteTimeout: 60_000 },
    clusterSecret: 'the-secret-of-all-nodes',
    ...options,
    onLog: (line) => lines.push(`${nodeId} ${line.trimEnd()}`),
  });
  servers.push(server);
  return server;
}

async function call(server: EmbeddedServer, command: string, ...words: string[]): Promise<unknown> {
  const client = server.client();
  return client.call(command, ...words).finally(() => client.close());
}

const statusAt = async (server: EmbeddedServer): Promise<GroupsDocument> =>
  JSON.parse(String(await call(server, 'GROUP', 'STATUS')));

/** The voters of each group with bins, guests in upper case. */
async function votersAt(server: EmbeddedServer): Promise<string[] | undefined> {
  const status = await statusAt(server).catch(() => {});
  const voters = status?.groups
    .filter(({ bins }) => bins.length !== 0)
    .map(({ nodes }) => nodes.filter(({ role }) => role !== 'learner'))
    .map((nodes) => nodes.map(({ name, isGuest }) => (isGuest ? name.toUpperCase() : name)));
  return voters?.map((names) => names.sort().join('')).sort();
}

afterAll(async () => {
  await Promise.all(servers.map((server) => server.close()));
  for (const folder of [directory, files.folder]) rmSync(folder, { recursive: true, force: true });
});

it('a released resident keeps its clients, and long values reach the guests', async () => {
  onTestFailed(() => console.log(lines.join('\n')));
  const first = await start('a', { replicas: 2 });
  const options = { join: new URL(first.tlsUrl as string).host };
  const stranger = { ...options, requirepass: 'wrong', clusterSecret: 'the-secret-of-other-nodes' };
  await expect(start('x', stranger)).rejects.toThrow(/can't join .* differ in their cluster-secret/);
  const second = await start('b', options);
  const client = second.client();
  await expect.poll(() => votersAt(first)).toEqual(['ab']);
  await call(first, 'FT.CREATE', 'early', 'SCHEMA', 't', 'TAG');
  const third = await start('c', options);
  await expect.poll(() => votersAt(third)).toEqual(['Ab', 'Bc', 'Ca']);
  await client.set('key', 'value');
  await client.close();

  // A search needs the index in every group, whether that was founded before it or after.
  await call(third, 'FT.CREATE', 'late', 'SCHEMA', 't', 'TAG');
  for (const index of ['early', 'late']) expect(await call(second, 'FT.SEARCH', index, '*')).toBeInstanceOf(Map);

  // More than the tunnel between a host and its guest takes at once.
  const value = 'v'.repeat(12 * 1024 ** 2);
  const home = (await statusAt(first)).group;
  const bin = (await statusAt(first)).groups.find(({ id }) => id === home)?.bins[0] as number;
  await call(second, 'SET', tagIn(bin), value);
  expect(await call(third, 'STRLEN', tagIn(bin))).toBe(value.length);

  // A link to a leading guest goes through its host's TLS port.
  // On a busy machine an election can interrupt the transfer, and the server log then omits some leaders.
  const transfer = async () => {
    await call(first, 'RAFT', 'TRANSFER', 'c').catch(() => {});
    return call(first, 'INFO', 'raft');
  };
  await expect.poll(transfer).toContain('raft_leader:c\r\n');
  await expect.poll(() => call(second, 'STRLEN', tagIn(bin))).toBe(value.length);
});
