/** What an empty server loads and starts. Unlike its resident memory, that can be counted without noise. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RawClient } from '../support/raw-client.js';
import { type Options, startServer } from '../support/server-process.js';
import { waitFor } from '../support/wait.js';

const PROBE = join(import.meta.dirname, '../support/footprint-probe.cjs');
const KIB = 1024;

/** See the probe. */
interface Footprint {
  readonly codeBytes: number;
  readonly threadBytes: readonly number[];
  readonly builtins: readonly string[];
}

async function probed(options: Options) {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  const env = { NODE_OPTIONS: `--require "${PROBE}"` };
  // The default, which `npm run test:io-threads` changes. A client would then start a further thread.
  const server = await startServer({ dir, 'io-threads': 1, ...options }, { env });
  onTestFinished(async () => {
    await server.kill();
    rmSync(dir, { recursive: true });
  });
  const footprint = async (): Promise<Footprint> => {
    server.errors = '';
    server.signal('SIGUSR2');
    await waitFor(() => server.errors.endsWith('}\n'));
    return JSON.parse(server.errors);
  };
  return { server, footprint };
}

it('loads little code, and starts no thread', async () => {
  const { footprint } = await probed({ shards: 2 });
  const { codeBytes, threadBytes, builtins } = await footprint();
  // V8 keeps the source in memory, and parses it at each start. The budget is a quarter above the size of 0.5.0.
  expect(codeBytes).toBeLessThan(2560 * KIB);
  expect(threadBytes).toEqual([]);
  expect(builtins).toContain('net');
  for (const name of ['tls', 'zlib', 'dns/promises', 'http']) expect(builtins).not.toContain(name);
});

it.each([{ dispatch: 'ring' }, { 'debug-shard-threads': 'yes' }])(
  'with %j, starts a small thread for each shard',
  async (options) => {
    const { threadBytes } = await (await probed({ shards: 2, ...options })).footprint();
    expect(threadBytes).toHaveLength(2);
    expect(Math.max(...threadBytes)).toBeLessThan(64 * KIB);
  },
);

it('with a log, starts the snapshot thread for the first snapshot', async () => {
  const { server, footprint } = await probed({ appendonly: 'yes' });
  const client = await RawClient.open(server.port);
  onTestFinished(() => client.close());
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  expect((await footprint()).threadBytes).toHaveLength(1);
  expect(await client.call('SAVE')).toBe('OK');
  expect((await footprint()).threadBytes).toHaveLength(2);
});
