/** Switching between dump.rdb and the log across restarts, and protection of files that were never loaded. */
import {
  copyFileSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Client, type CreateServerOptions, createServer, type EmbeddedServer } from 'ringshard';
import { expect, it } from 'vitest';
import { transfer } from '../../support/saving-servers.js';
import { runProgram } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-later-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

interface Begun {
  readonly server: EmbeddedServer;
  readonly client: Client;
  readonly log: readonly string[];
}

async function begin(options: CreateServerOptions): Promise<Begun> {
  const log: string[] = [];
  const server = await createServer({ logSegmentSize: '1mb', ...options, onLog: (line) => log.push(line) });
  servers.later(() => server.close());
  return { server, client: server.client(), log };
}

/** A dump.rdb with keys `a` and `b`; `b` has an expiry. */
async function directoryWithDump(options: CreateServerOptions = {}): Promise<string> {
  const dir = newDirectory();
  const { server, client } = await begin({ dir, ...options });
  await client.call('MSET', 'a', 'saved', 'b', '2');
  await client.call('PEXPIREAT', 'b', 4_102_444_800_000);
  await client.call('SAVE');
  await server.close();
  return dir;
}

it('seeds a new log from dump.rdb, only once', async () => {
  const dir = await directoryWithDump({ shards: 2 });
  const dump = readFileSync(join(dir, 'dump.rdb'));
  const first = await begin({ dir, appendonly: true, shards: 3 });
  expect(await first.client.call('MGET', 'a', 'b')).toEqual(['saved', '2']);
  expect(await first.client.call('PEXPIRETIME', 'b')).toBe(4_102_444_800_000);
  expect(first.log.join()).toContain(`The log begins with the data of ${join(dir, 'dump.rdb')}`);
  await first.client.call('SET', 'a', 'changed');
  await first.client.call('DEL', 'b');
  await first.server.close();
  const second = await begin({ dir, appendonly: true, shards: 3 });
  expect(await second.client.call('MGET', 'a', 'b')).toEqual(['changed', null]);
  expect(second.log.join()).not.toContain('is not read');
  expect(first.log.join()).toMatch(/DB loaded from disk keys=2 file=\S+dump\.rdb ms=\d+/);
  expect(second.log.join()).toMatch(/DB loaded from disk keys=1 file=\S+appendonlydir ms=\d+/);
  expect(readFileSync(join(dir, 'dump.rdb'))).toEqual(dump);
  // The log contains all of the dump's data, so no backup is needed.
  expect(await second.client.call('SAVE')).toBe('OK');
  expect(readdirSync(dir).filter((name) => name.startsWith('dump.rdb'))).toEqual(['dump.rdb']);
});

it('seeds the log from a BGREWRITEAOF run with appendonly off', async () => {
  const dir = newDirectory();
  const { server, client } = await begin({ dir, save: '' });
  await client.call('SET', 'a', '1');
  expect(await client.call('BGREWRITEAOF')).toBe('Background append only file rewriting started');
  await expect(client.call('BGREWRITEAOF')).rejects.toThrow('already in progress');
  await waitFor(async () => String(await client.call('INFO', 'persistence')).includes('aof_rewrite_in_progress:0'));
  expect(await client.call('INFO', 'persistence')).toMatch(/aof_enabled:0[\s\S]*aof_last_bgrewrite_status:ok/);
  await client.call('SET', 'a', '2');
  await server.close();
  expect(readdirSync(dir)).not.toContain('dump.rdb');
  expect(await (await begin({ dir, appendonly: true })).client.call('GET', 'a')).toBe('1');
});

it('loads a dump saved after the log was switched off, only once', async () => {
  const dir = newDirectory();
  const first = await begin({ dir, appendonly: true });
  await first.client.call('SET', 'a', 'in the log');
  expect(await first.client.call('CONFIG', 'SET', 'appendonly', 'no')).toBe('OK');
  await first.client.call('SET', 'a', 'saved');
  await first.client.call('SAVE');
  await first.server.close();
  const second = await begin({ dir, appendonly: true });
  expect(await second.client.call('GET', 'a')).toBe('saved');
  expect(second.log.join()).toMatch(/DB loaded from disk keys=1 file=\S+dump\.rdb/);
  await second.client.call('SAVE');
  await second.client.call('SET', 'a', 'in the log again');
  await second.server.close();
  expect(await (await begin({ dir, appendonly: true })).client.call('GET', 'a')).toBe('in the log again');
});

it('loads a dump added after the first start if the log has no writes', async () => {
  const [dir, other] = [newDirectory(), await directoryWithDump()];
  await (await begin({ dir, appendonly: true })).server.close();
  copyFileSync(join(other, 'dump.rdb'), join(dir, 'dump.rdb'));
  const { client } = await begin({ dir, appendonly: true });
  expect(await client.call('GET', 'a')).toBe('saved');
});

it('refuses to seed the log from a corrupt dump, and changes nothing', async () => {
  const dir = await directoryWithDump();
  const path = join(dir, 'dump.rdb');
  const whole = readFileSync(path);
  const damaged = Buffer.from(whole);
  damaged[damaged.length - 12] = (damaged[damaged.length - 12] as number) ^ 1;
  writeFileSync(path, damaged);
  await expect(begin({ dir, appendonly: true })).rejects.toThrow(`${path} can't be loaded`);
  expect(readFileSync(path)).toEqual(damaged);
  writeFileSync(path, whole);
  const { client } = await begin({ dir, appendonly: true });
  expect(await client.call('GET', 'a')).toBe('saved');
});

it('backs up an existing dump on save only if it was never loaded', async () => {
  const [dir, other] = [newDirectory(), await directoryWithDump()];
  const first = await begin({ dir, appendonly: true });
  await first.client.call('SET', 'own', '1');
  copyFileSync(join(other, 'dump.rdb'), join(dir, 'dump.rdb'));
  expect(await first.client.call('SAVE')).toBe('OK');
  expect(await first.client.call('SAVE')).toBe('OK');
  expect(first.log.join()).toContain(`it is kept as ${join(dir, 'dump.rdb.kept')}`);
  await first.server.close();
  // A dump saved from the same log in an earlier run needs no backup.
  const second = await begin({ dir, appendonly: true });
  expect(await second.client.call('SAVE')).toBe('OK');
  await second.server.close();
  const kept = () => readdirSync(dir).filter((name) => name.startsWith('dump.rdb'));
  expect(kept()).toEqual(['dump.rdb', 'dump.rdb.kept']);
  expect(readFileSync(join(dir, 'dump.rdb.kept'))).toEqual(readFileSync(join(other, 'dump.rdb')));
  const third = await begin({ dir: other, enableProtectedConfigs: 'yes' });
  await third.client.call('CONFIG', 'SET', 'dir', dir);
  expect(await third.client.call('SAVE')).toBe('OK');
  expect(kept()).toEqual(['dump.rdb', 'dump.rdb.kept', 'dump.rdb.kept-2']);
});

it.each([
  ['SET', 'a', '1'],
  ['EVAL', "redis.call('SET', 'a', 1)", '0'],
])('ignores a log only if told to, and warns of a newer dump beside it, after %s', async (...write) => {
  const dir = newDirectory();
  const logged = await begin({ dir, appendonly: true });
  await logged.client.call(...write);
  await logged.server.close();
  // A dump's header tells its time in whole seconds.
  const earlier = new Date(Date.now() - 60_000);
  utimesSync(join(dir, 'appendonlydir', '000000000001.log'), earlier, earlier);
  await expect(begin({ dir })).rejects.toThrow('start with --appendonly yes');
  const first = await begin({ dir, appendonly: false });
  expect(first.log.join()).toMatch(/The log in .* is not read: the server begins without data/);
  expect(first.log.join()).toContain('data is kept in memory only');
  await first.client.call('SAVE');
  await first.server.close();
  const second = await begin({ dir, save: '3600 1' });
  expect(second.log.join()).not.toContain('is not read');
  expect(second.log.join()).toContain(`data is kept in ${join(dir, 'dump.rdb')}, saved after 3600 s`);
  await second.server.close();
  const third = await begin({ dir, appendonly: true });
  expect(await third.client.call('GET', 'a')).toBe('1');
  expect(third.log.join()).toContain('is not read, although it is newer than the log');
});

it.each([
  ['it has loaded a dump', directoryWithDump, {}, ['PING']],
  ['it has saved one', newDirectory, {}, ['SAVE']],
  ['its log is turned off', newDirectory, { appendonly: true }, ['CONFIG', 'SET', 'appendonly', 'no']],
] as const)('a store keeps later writes through a restart, once %s', async (_, directory, options, command) => {
  const dir = await directory();
  const first = await begin({ dir, ...options });
  await first.client.call('MSET', 'a', 'old', 'b', 'old');
  await first.client.call(...(command as readonly string[] as [string]));
  await first.client.call('DEL', 'a');
  await first.client.call('SET', 'b', 'new');
  await first.server.close();
  expect(await (await begin({ dir, ...options })).client.call('MGET', 'a', 'b')).toEqual([null, 'new']);
});

it.each(['at the start', 'by CONFIG SET'])('a dump stays as it is with save "" %s', async (when) => {
  const dir = await directoryWithDump();
  const first = await begin({ dir, ...(when === 'at the start' && { save: '' }) });
  if (when === 'by CONFIG SET') await first.client.call('CONFIG', 'SET', 'save', '');
  await first.client.call('SAVE');
  await first.client.call('DEL', 'a');
  await first.server.close();
  expect(await (await begin({ dir })).client.call('GET', 'a')).toBe('saved');
});

it.each(['dump.rdb', 'appendonlydir/000000000001.log'])(
  'never returns to old data in a copy whose newest file is %s',
  async (last) => {
    let dir = newDirectory();
    const run = async (appendonly: boolean, ...commands: string[][]) => {
      const { server, client } = await begin({ dir, appendonly });
      const found = await client.call('GET', 'a');
      for (const [name = '', ...args] of commands) await client.call(name, ...args);
      await server.close();
      const original = dir;
      dir = newDirectory();
      cpSync(original, dir, { recursive: true });
      const later = new Date(Date.now() + 60_000);
      utimesSync(join(dir, last), later, later);
      return found;
    };
    await run(true, ['SET', 'a', 'old'], ['SAVE'], ['SET', 'a', 'new']);
    await expect(run(false)).rejects.toThrow('dump.rdb is older');
    await run(true, ['SAVE']);
    expect(await run(false, ['SET', 'a', 'without the log'])).toBe('new');
    expect(await run(false)).toBe('without the log');
    expect(await run(true, ['SET', 'a', 'with the log'])).toBe('without the log');
    await expect(run(false)).rejects.toThrow('dump.rdb is older');
    expect(await run(true)).toBe('with the log');
  },
);

it('refuses to start a cache beside a log that it would not read', async () => {
  const dir = newDirectory();
  await (await begin({ dir, appendonly: true })).server.close();
  const { code, output } = await runProgram(['cache', '--port', '0', '--dir', dir]);
  expect({ code, output }).toEqual({ code: 1, output: expect.stringContaining('would not be read') });
});

it('keeps an export into its directory up to date, but loads a file that was put there', async () => {
  const [dir, other] = [newDirectory(), newDirectory()];
  const first = await begin({ dir });
  await first.client.call('SET', 'a', 'exported');
  await transfer('export', first.server.url, join(dir, 'dump.rdb'));
  await first.client.call('SET', 'a', 'changed');
  await first.server.close();
  const second = await begin({ dir: other });
  copyFileSync(join(dir, 'dump.rdb'), join(other, 'dump.rdb'));
  await second.server.close();
  expect(await (await begin({ dir: other })).client.call('GET', 'a')).toBe('changed');
});
