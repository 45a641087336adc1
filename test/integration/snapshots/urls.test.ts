/** Each part of a URL is honoured or refused, by all commands that connect to a server. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { lstatSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCluster } from '../../../dist/cli/cluster/main.js';
import { runScript } from '../../../dist/cli/run-script/main.js';
import { runTransfer } from '../../../dist/cli/transfer/main.js';
import { allKeys } from '../../support/all-keys.js';
import { adopt } from '../../support/child.js';
import { HAS_POSIX_TOOLS } from '../../support/platform.js';
import { fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';

const FUTURE = 4_000_000_000_123;
const { newDirectory, start } = useSavingServers();

async function startWith(...lines: readonly string[]) {
  const server = await start({ shards: 1, databases: 8, dir: newDirectory() });
  for (const line of lines) await server.client.call(...line.split(' '));
  return { ...server, keys: () => allKeys(server.client, [0, 2, 5, 7]) };
}

it('copies from and to the databases that are named, and touches no other', async () => {
  const source = await startWith('SET k zero', 'SELECT 2', 'SET k two');
  const target = await startWith('SET k mine');
  const file = fileIn(newDirectory());
  expect(await runTool('import', source.url, `${target.url}/5`)).toMatch(
    /^1 .*databases 0, 2, which can't all go to one/,
  );
  expect(await runTool('import', `${source.url}/9`, target.url)).toMatch(/^1 .*out of range/);
  expect(await runTool('import', `${source.url}/2`, `${target.url}/9`)).toMatch(/^1 .*refuses database 9/);
  expect(await runTool('import', `${source.url}/2`, `${target.url}/261`)).toMatch(/^2 .*highest database is 255/);
  expect(await target.keys()).toEqual({ '0 k': 'string -1 "mine"' });
  expect(await runTool('import', `${source.url}/2`, `${target.url}/5`)).toMatch(/^0 imported 1 keys/);
  expect(await runTool('import', `${source.url}/2`, `${target.url}/`)).toMatch(/^0 imported 1 keys/);
  expect(await runTool('export', `${source.url}/0`, file)).toMatch(/^0 exported 1 keys/);
  expect(await runTool('import', file, '--url', `${target.url}/7`)).toMatch(/^0 imported 1 keys/);
  expect(Object.values(await target.keys())).toEqual(
    ['mine', 'two', 'two', 'zero'].map((text) => `string -1 "${text}"`),
  );
});

it('changes nothing if the destination lacks a database of the source', async () => {
  const [source, target] = await Promise.all([startWith('SELECT 7', 'SET k 7'), start({ databases: 4 })]);
  expect(await runTool('import', source.url, target.url)).toMatch(/^1 .*refuses database 7/);
  expect(await target.client.call('DBSIZE')).toBe(0);
});

it('imports within a server only into another database', async () => {
  const { url, client } = await startWith();
  await client.call('SADD', 'set', ...Array.from({ length: 5000 }, (_, i) => `m${i}`));
  for (const to of [url, `${url}/0`]) expect(await runTool('import', url, to)).toMatch(/^1 .*the same data/);
  expect(await runTool('import', `${url}/0`, `${url}/2`)).toMatch(/^0 imported 1 keys/);
  for (const database of [0, 2]) {
    await client.call('SELECT', database);
    expect(await client.call('SCARD', 'set')).toBe(5000);
  }
});

it('exports through a link, keeps a private file private, and takes only regular files', async () => {
  const [{ url }, dir] = [await startWith('SET k v'), newDirectory()];
  const [file, link] = [fileIn(dir), join(dir, 'latest')];
  writeFileSync(file, 'old', { mode: 0o600 });
  symlinkSync(file, link);
  expect(await runTool('export', url, link)).toMatch(/^0 /);
  expect(readFileSync(file, 'latin1')).toMatch(/^REDIS/);
  expect([lstatSync(link).isSymbolicLink(), lstatSync(file).mode & 0o777]).toEqual([true, 0o600]);
  expect(await runTool('export', url, dir)).toMatch(/^1 .*is not a regular file/);
  expect(await runTool('import', dir, url)).toMatch(/^1 .*is a directory. 'ringshard restore'/);
  expect(await runTool('import', '/dev/null', url)).toMatch(/^1 .*is not a regular file/);
  for (const tool of ['export', 'backup'])
    expect(await runTool(tool, url, '-')).toMatch(/^2 .*standard input and output/);
});

it.runIf(HAS_POSIX_TOOLS).each(['SIGINT', 'SIGTERM'] as const)(
  'export leaves no partial file after %s',
  async (signal) => {
    const [{ url }, dir] = [await startWith('SET k v'), newDirectory()];
    // Sends the signal in place of the first request that follows the file's creation.
    const proxy = createServer((socket) => {
      const server = connect(Number(new URL(url).port), '127.0.0.1');
      server.pipe(socket);
      socket.on('data', (bytes) => (readdirSync(dir).length === 0 ? server.write(bytes) : tool.kill(signal)));
      socket.on('error', () => {}).on('close', () => server.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const main = join(import.meta.dirname, '../../../dist/main.js');
    const source = `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const tool = adopt(spawn(process.execPath, [main, 'export', source, fileIn(dir)], { stdio: 'ignore' }));
    const [, ended] = await once(tool, 'exit');
    proxy.close();
    expect([ended, readdirSync(dir)]).toEqual([signal, []]);
  },
);

it('keeps expiry times exactly', async () => {
  const keys = ['SET string v', 'HSET hash f v', 'RPUSH list v', 'SADD set v', 'ZADD zset 1 v', 'XADD stream 1-1 f v'];
  const times = keys.map((line, i) => `PEXPIREAT ${line.split(' ')[1]} ${FUTURE + i}`);
  const source = await startWith(
    ...keys,
    ...times,
    `HPEXPIREAT hash ${FUTURE} FIELDS 1 f`,
    'SET far v PXAT 9007199254740993',
  );
  const [direct, dir] = [await startWith(), newDirectory()];
  await runTool('import', source.url, direct.url);
  await runTool('export', source.url, fileIn(dir));
  const [loaded, imported] = [await start({ dir }), await startWith()];
  await runTool('import', fileIn(dir), imported.url);
  for (const { client } of [direct, loaded, imported]) expect(await allKeys(client, [0])).toEqual(await source.keys());
  expect(await imported.client.call('EVAL', "return redis.call('PEXPIREAT', 'far', '9007199254740992', 'LT')", 0)).toBe(
    1,
  );
});

it('reads TTLs from a source that gives no expiry times', async () => {
  const [source, target] = await Promise.all([
    startWith('SET k v EX 9000', 'ACL SETUSER default -pexpiretime'),
    startWith(),
  ]);
  expect(await runTool('import', source.url, target.url)).toMatch(/^0 /);
  expect(await target.client.call('TTL', 'k')).toBeGreaterThan(8000);
});

type Run = (url: string, environment?: Record<string, string>, ...more: string[]) => Promise<string>;

/** By name, each command with a URL in each place that takes one. */
function commands(good: string) {
  const script = join(newDirectory(), 'script.lua');
  writeFileSync(script, 'return 1');
  const by =
    (main: typeof runScript, args: (url: string) => string[]): Run =>
    async (url, environment = {}, ...more) => {
      const texts: string[] = [];
      const write = (text: string) => texts.push(text);
      return `${await main([...args(url), ...more], environment, { out: write, error: write })} ${texts.join('')}`;
    };
  const tool = (name: Parameters<typeof runTransfer>[0], args: (url: string) => string[]): Run =>
    by((...rest) => runTransfer(name, ...rest), args);
  const backup = newDirectory();
  return {
    source: tool('import', (url) => [url, good]),
    import: tool('import', (url) => [good, url]),
    export: tool('export', (url) => [url, fileIn(newDirectory())]),
    backup: tool('backup', (url) => [url, backup]),
    restore: tool('restore', (url) => [backup, url]),
    cluster: by(runCluster, (url) => ['status', url]),
    script: by(runScript, (url) => ['run', script, '--url', url]),
  };
}

it('refuses what it would ignore, without showing a password', async () => {
  const { url } = await startWith();
  const withPassword = url.replace('//', '//:hunter2@');
  const wrong = ['?db=2', '/?password=hunter2', '#2', '/x', '/1/2', '/-1'].map((tail) => withPassword + tail);
  const all = commands(url);
  for (const [name, run] of Object.entries(all)) {
    for (const bad of [...wrong, 'redis://:hunter2@']) {
      expect(await run(bad), `${name} ${bad}`).toMatch(/^2 (?!.*hunter2).*URL/);
    }
  }
  for (const name of ['backup', 'restore'] as const) expect(await all[name](`${url}/1`)).toMatch(/^2 .*all databases/);
  const withOthers = await startWith('SELECT 2', 'SET k two');
  expect(await runTool('import', '--follow', `${withOthers.url}/0`, `${url}/0`)).toMatch(/^2 .*all databases/);
  for (const name of ['cluster', 'script'] as const) expect(await all[name](`${url}/9`)).toMatch(/^1 .*out of range/);
  for (const name of ['import', 'restore', 'cluster', 'script'] as const) {
    expect(await all[name](url, {}, '--url', `${url}1`), name).toMatch(/^2 .*two URLs/);
  }
  expect(await runTool('import', '--follow', `${url}/1`, url)).toMatch(/^2 .*all databases/);
  expect(await runTool('import', '--follow', url, `${url}/1`)).toMatch(/^2 .*all databases/);
  expect(await runTool('import', url.replace('redis', 'http'), url)).toMatch(/^2 .*is no address/);
  for (const password of ['a/b', 'a?b', 'a#b']) {
    expect(await runTool('import', url.replace('//', `//:${password}@`), url)).toMatch(/^2 .*the URL .*in a password/);
  }
  expect(await runTool('export', url, url)).toMatch(/^2 .*in place of the file/);
});

it("logs in as the URL's user, and prefers its password to the environment's", async () => {
  const { url } = await startWith('ACL SETUSER open on nopass +@all ~*', 'ACL SETUSER closed on >a/b +@all ~*');
  const as = (login: string): string => url.replace('//', `//${login}@`);
  for (const [name, run] of Object.entries(commands(as('open:any')))) {
    expect(await run(as('closed')), name).toMatch(/^1 .*WRONGPASS/);
    expect(await run(as('closed:a%2Fb'), { RINGSHARD_PASSWORD: 'other' }), name).toMatch(/^0 |keeps no log/);
  }
  const { export: run } = commands(url);
  expect(await run(as('open'))).toMatch(/^0 /);
  expect(await run(as('closed').replace('redis', 'valkey'), { RINGSHARD_PASSWORD: 'a/b' })).toMatch(/^0 /);
});

it("takes the source's password from its own variable, and shows none of a mistyped URL", async () => {
  const [from, to] = [await startWith('SET k v', 'ACL SETUSER closed on >secret +@all ~*'), await startWith()];
  const { source } = commands(to.url);
  const url = from.url.replace('//', '//closed@');
  expect(await source(url, { RINGSHARD_SOURCE_PASSWORD: 'secret' })).toMatch(/^0 imported 1 keys/);
  expect(await source(url, { RINGSHARD_SOURCE_PASSWORD: 'other' })).toMatch(/^1 .*WRONGPASS/);
  expect(await source('redis//closed:hunter2@127.0.0.1')).toMatch(/^2 (?!.*hunter2)/);
});
