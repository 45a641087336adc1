/**
 * The main uses of the built package, for Windows's Node.js. It is written for node:test, because Vitest's native parts
 * do not load under Wine 8. `npm run test:wine` runs it there, and the GitHub workflow on Windows itself.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, it } from 'node:test';
import { Cluster } from '../support/cluster/cluster.js';
import { TICK_MS } from '../support/cluster/tick.js';
import { RawClient, type Word } from '../support/raw-client.js';
import { type Launch, type Options, runProgram, ServerProcess, startServer } from '../support/server-process.js';
import { waitFor } from '../support/wait.js';

/** Small segments, so that a few megabytes create, rename and remove files. */
const LOG = { appendonly: 'yes', 'log-segment-size': '1mb', 'log-keep-size': '1mb' };
const VALUE = 'x'.repeat(100_000);

const undo: (() => unknown)[] = [];
let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'ringshard [smoke] é'));
  undo.push(() => rmSync(dir, { recursive: true, maxRetries: 5 }));
});
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(options: Options = {}, launch: Launch = {}): Promise<ServerProcess> {
  const server = await startServer(options, launch);
  undo.push(() => server.kill());
  return server;
}

async function call(port: number, ...words: Word[]): Promise<unknown> {
  const client = await RawClient.open(port);
  return client.call(...words).finally(() => client.close());
}

async function succeeds(...args: string[]): Promise<string> {
  const { code, output, errors } = await runProgram(args);
  assert.equal(code, 0, output + errors);
  return output;
}

/** Writes three megabytes to 30 keys, and waits for a new snapshot of the log in `folder`. */
async function fillAndCompact(port: number, folder: string): Promise<void> {
  const snapshots = (): string[] => readdirSync(join(folder, 'snapshotdir')).filter((name) => /^\d+-/.test(name));
  for (let i = 0; i < 30; i++) assert.equal(await call(port, 'SET', `key:${i}`, VALUE), 'OK');
  const before = snapshots();
  await call(port, 'BGREWRITEAOF');
  await waitFor(() => snapshots().some((name) => !before.includes(name)));
}

it('serves several shards, scripts and HTTP', async () => {
  const { port, output } = await start({ shards: 2, 'http-port': 'any' });
  assert.equal(await call(port, 'MSET', 'a', 1, 'b', 2, 'c', 3), 'OK');
  assert.deepEqual(await call(port, 'EVAL', "return redis.call('MGET', 'a', 'b', 'c')", 0), ['1', '2', '3']);
  // Under Wine 8, a client that asks for keep-alive probes cannot connect, and `fetch` does.
  const [page] = await once(get(/HTTP at ([^\s;,]+)/.exec(output)?.[1] as string, { agent: false }), 'response');
  assert.match(await text(page), /<html/);
});

it('starts a log in a new folder, compacts it, and has every write after a kill', async () => {
  const options = { ...LOG, appendfsync: 'always', dir: join(dir, 'new', 'data') };
  const first = await start(options);
  for (let round = 0; round < 3; round++) await fillAndCompact(first.port, options.dir);
  await waitFor(() => !readdirSync(join(options.dir, 'appendonlydir')).includes('000000000001.log'));
  await call(first.port, 'SET', 'last', 'write');
  await first.kill();
  writeFileSync(join(options.dir, 'appendonlydir', 'desktop.ini'), '');
  const { port } = await start(options);
  assert.deepEqual([await call(port, 'DBSIZE'), await call(port, 'GET', 'last')], [31, 'write']);
});

it('switches the log on and off while it runs', async () => {
  const first = await start({ dir });
  for (const appendonly of ['yes', 'no', 'yes']) {
    await call(first.port, 'INCR', 'count');
    assert.equal(await call(first.port, 'CONFIG', 'SET', 'appendonly', appendonly), 'OK');
    await waitFor(async () => /aof_rewrite_in_progress:0/.test(String(await call(first.port, 'INFO', 'persistence'))));
  }
  await first.kill();
  assert.equal(await call((await start({ dir, appendonly: 'yes' })).port, 'GET', 'count'), '3');
});

it('backs up to a new folder, and restores', async () => {
  const [source, target] = [await start({ dir }), await start()];
  await call(source.port, 'HSET', 'hash', 'field', 'value');
  const backup = join(dir, 'backups', 'monday');
  await succeeds('backup', `redis://127.0.0.1:${source.port}`, backup);
  await succeeds('restore', backup, `redis://127.0.0.1:${target.port}`);
  assert.equal(await call(target.port, 'HGET', 'hash', 'field'), 'value');
});

it('includes files by a pattern with either separator, and rewrites its configuration', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-conf-'));
  undo.push(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'conf.d'));
  writeFileSync(join(folder, 'conf.d', 'a.conf'), 'maxclients 77\r\n');
  writeFileSync(join(folder, 'conf.d', 'b.more'), 'timeout 88\r\n');
  const file = join(folder, 'main.conf');
  writeFileSync(file, `include '${join(folder, 'c*', '*.conf')}'\r\ndir '${folder}'\r\ninclude conf.d/*.more\r\n`);
  const { port } = await start({}, { args: [file] });
  assert.deepEqual(await call(port, 'CONFIG', 'GET', 'maxclients'), ['maxclients', '77']);
  assert.deepEqual(await call(port, 'CONFIG', 'GET', 'timeout'), ['timeout', '88']);
  assert.equal(await call(port, 'CONFIG', 'REWRITE'), 'OK');
});

for (const signal of ['SIGHUP', 'SIGBREAK']) {
  it(`saves over its last file on ${signal}`, async () => {
    const options = { dir, save: '3600 1' };
    const trigger = join(dir, 'signal');
    const env = { SIGNAL_FILE: trigger };
    const server = await start(options, { env, node: [process.execPath, '-r', resolve('test/windows/console.cjs')] });
    assert.equal(await call(server.port, 'SAVE'), 'OK');
    await call(server.port, 'SET', 'last', 'write');
    writeFileSync(trigger, signal);
    await waitFor(() => server.hasExited);
    assert.equal(await server.exited, 0, server.output + server.errors);
    assert.equal(await call((await start(options)).port, 'GET', 'last'), 'write');
  });
}

it('runs a batch file beside a server, whose data it keeps', async () => {
  const script = `const redis = new (require('ioredis'))(process.env.REDIS_URL);
    redis.incr('runs').then((runs) => console.log(runs, process.argv[2])).finally(() => redis.disconnect());`;
  writeFileSync(join(dir, 'count.cjs'), script.replace("'ioredis'", JSON.stringify(resolve('node_modules/ioredis'))));
  writeFileSync(join(dir, 'count.cmd'), `@"${process.execPath}" "%~dp0count.cjs" %*\r\n`);
  for (const runs of [1, 2])
    assert.equal(await succeeds('run', '--dir', join(dir, 'data'), '--', join(dir, 'count'), 'a b'), `${runs} a b\n`);
});

it("swaps a test's server for an embedded one", async () => {
  const { port } = await start();
  const runtime = [process.execPath, '--import', 'ringshard/node-test'];
  // Without its runner's variable, the file reports as a program of its own.
  const env = { REAL_PORT: String(port), NODE_TEST_CONTEXT: '' };
  const test = new ServerProcess([], env, runtime, resolve('test/windows/swapped.mjs'));
  assert.equal(await test.exited, 0, test.output + test.errors);
  assert.match(test.output, /pass 2/);
  assert.equal(await call(port, 'DBSIZE'), 0);
});

it('replaces a killed leader of three nodes, and sends it a snapshot when it is back', async () => {
  const cluster = await Cluster.start(3, { ...LOG, 'cluster-tick': TICK_MS }, false);
  undo.push(() => cluster.end());
  const old = await cluster.leader();
  assert.equal(await call(old.ports.client, 'SET', 'first', 'write'), 'OK');
  await old.kill();
  const { ports, directory } = await cluster.leader();
  for (let round = 0; round < 3; round++) await fillAndCompact(ports.client, directory);
  await cluster.heal();
  await cluster.settle();
  assert.deepEqual(await call(old.ports.client, 'MGET', 'first', 'key:29'), ['write', VALUE]);
  assert.match(old.process.output, /snapshot/);
});
