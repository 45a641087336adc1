/** `ringshard import` and `ringshard export`, against embedded servers. */

import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterEach, expect, it } from 'vitest';
import { runTransfer } from '../../../dist/cli/transfer/main.js';
import type { SnapshotKey } from '../../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { Random } from '../../support/random.js';
import { SEED } from '../../support/seed.js';
import { anyKeys, codecEngine, encodeFile } from '../../support/snapshot.js';
import { withUnknownLibrary } from '../../support/unloadable.js';

const undo: (() => unknown)[] = [];

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(options: Parameters<typeof createServer>[0] = {}): Promise<EmbeddedServer> {
  const server = await createServer(options);
  undo.push(() => server.close());
  return server;
}

function newFile(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-transfer-'));
  undo.push(() => rmSync(dir, { recursive: true, force: true }));
  return join(dir, 'dump.rdb');
}

async function run(name: 'import' | 'export', ...args: readonly string[]): Promise<{ code: number; text: string }> {
  let text = '';
  const add = (more: string) => {
    text += more;
  };
  const code = await runTransfer(name, args, {}, { out: add, error: add });
  return { code, text };
}

/** Counts the keys that the server has with the right value and expiry. */
async function countFound(server: EmbeddedServer, keys: readonly SnapshotKey[]): Promise<number> {
  const client = server.client();
  let found = 0;
  for (const { database, key, value, expiry } of keys) {
    await client.call('SELECT', database);
    const [read, time] = await Promise.all([client.callBytes('GET', key), client.call<number>('PEXPIRETIME', key)]);
    if (value.equals(read as Buffer) && time === (expiry || -1)) found++;
  }
  return found;
}

it('moves keys from a file into a server, on to another one, and into a file again', async () => {
  // With some marks, an empty value stands for a lease, which an import leaves out.
  const keys = anyKeys(new Random(SEED), 1500, Date.now(), 50_000).map(({ extension, ...key }) =>
    extension === undefined || key.value.length === 0 ? key : { ...key, extension },
  );
  const path = newFile();
  writeFileSync(path, encodeFile(codecEngine(), keys).file);
  const first = await start({ shards: 2 });
  const second = await start({ requirepass: 'secret' });
  expect((await run('import', path, first.url)).text).toMatch(/^imported 1,500 keys in/);
  expect(await countFound(first, keys), `seed ${SEED}`).toBe(keys.length);
  const refused = await run('import', first.url, '--url', second.url);
  expect(refused).toEqual({ code: 1, text: expect.stringMatching(/^ringshard import: .*NOAUTH/) });
  expect((await run('import', first.url, '--url', second.url, '--password', 'secret')).code).toBe(0);
  expect(await countFound(second, keys), `seed ${SEED}`).toBe(keys.length);
  const copy = newFile();
  const url = second.url.replace('//', '//:secret@');
  expect((await run('export', url, copy)).text).toMatch(/^exported 1,500 keys in/);
  const third = await start({ dbfilename: 'dump.rdb', dir: join(copy, '..') });
  expect(await countFound(third, keys), `seed ${SEED}`).toBe(keys.length);
});

it('imports nothing from a file with unsupported types, unless --skip-unknown is given', async () => {
  const server = await start();
  const path = newFile();
  writeFileSync(path, withUnknownLibrary());
  const refused = await run('import', path, '--url', server.url);
  expect(refused.code).toBe(1);
  expect(refused.text).toContain('refuses a function library');
  expect(await server.client().call('DBSIZE')).toBe(0);
  const skipped = await run('import', path, '--url', server.url, '--skip-unknown');
  expect(skipped.text).toContain('; left out: 1 function library');
  expect(await server.client().call('DBSIZE')).toBe(19);
});

it('reports errors in one line, and keeps the old file if an export fails', async () => {
  const server = await start();
  const path = newFile();
  expect(await run('import', path, '--url', server.url)).toMatchObject({
    code: 1,
    text: expect.stringContaining('ENOENT'),
  });
  writeFileSync(path, 'REDIS0009 no');
  expect((await run('import', path, '--url', server.url)).text).toMatch(/^ringshard import: .*dump.rdb: it .*\n$/);
  expect(await run('import', path, '--url', 'nowhere')).toMatchObject({ code: 2 });
  expect(await run('export', 'redis://127.0.0.1:1', path)).toMatchObject({ code: 1 });
  expect(statSync(path).size).toBe(12);
});
