import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CreateServerOptions, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, expect, it, onTestFailed } from 'vitest';
import type { GroupsDocument } from '../../../src/acceptor/groups/document.js';

const directory = mkdtempSync(join(tmpdir(), 'ringshard-spares-'));
const servers: EmbeddedServer[] = [];
const lines: string[] = [];

async function start(nodeId: string, options: CreateServerOptions): Promise<EmbeddedServer> {
  const common = { nodeId, dir: join(directory, nodeId), logSegmentSize: '1mb', requirepass: 'secret' };
  const server = await createServer({
    ...common,
    ...options,
    onLog: (line) => lines.push(`${nodeId} ${line.trimEnd()}`),
  });
  servers.push(server);
  return server;
}

/** The voters of each group. */
async function votersAt(server: EmbeddedServer): Promise<string[] | undefined> {
  const status = await call(server, 'GROUP', 'STATUS').then(
    (text): GroupsDocument => JSON.parse(String(text)),
    () => {},
  );
  const voters = status?.groups.map(({ nodes }) => nodes.flatMap(({ name, role }) => (role === 'learner' ? [] : name)));
  return voters?.map((names) => names.sort().join('')).sort();
}

async function call(server: EmbeddedServer, command: string, ...words: string[]): Promise<unknown> {
  const client = server.client();
  return client.call(command, ...words).finally(() => client.close());
}

afterAll(async () => {
  await Promise.all(servers.map((server) => server.close()));
  rmSync(directory, { recursive: true, force: true });
});

it('an embedded spare takes the place of a drained node, on its old port', async () => {
  onTestFailed(() => console.log(lines.join('\n')));
  const first = await start('a', { replicas: 2 });
  const options = { join: `127.0.0.1:${first.port}` };
  await expect(start('x', { ...options, requirepass: 'wrong' })).rejects.toThrow(/can't join .* the password is wrong/);
  await start('b', options);
  const spare = await start('c', options);
  const { port } = spare;
  await expect.poll(() => votersAt(first)).toEqual(['ab', 'c']);
  await call(first, 'SET', 'key', 'value');
  await call(spare, 'GROUP', 'DRAIN', 'b');
  await expect.poll(() => votersAt(spare)).toEqual(['ac']);
  expect(spare.port).toBe(port);
  await expect.poll(() => call(spare, 'GET', 'key').catch(String)).toBe('value');
});
