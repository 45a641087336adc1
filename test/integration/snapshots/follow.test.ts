/** `ringshard import --follow` as a process, between a scripted primary and an embedded server. */

import { readFileSync } from 'node:fs';
import { createServer } from 'ringshard';
import { expect, it } from 'vitest';
import { library } from '../../support/functions.js';
import { startImport } from '../../support/import-process.js';
import { commands, MockPrimary } from '../../support/mock-primary.js';
import { request } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { codecEngine, encodeFile } from '../../support/snapshot.js';
import { waitFor } from '../../support/wait.js';

const PAST = 1_000_000;
const FUTURE = 4_000_000_000_000;
const { later } = useServers();

/** A snapshot of keys with the value 1, from their expiry times. */
function snapshot(expiries: Record<string, number>, aux = {}): Buffer {
  const value = Buffer.from('1');
  const keys = Object.entries(expiries).map(([key, expiry]) => ({ database: 0, key: Buffer.from(key), value, expiry }));
  return encodeFile(codecEngine(), keys, aux).file;
}

const runImport = (...args: readonly string[]) => startImport(later, ...args);

async function setUp(options: Parameters<typeof createServer>[0] = {}) {
  const primary = new MockPrimary();
  const [url, server] = await Promise.all([primary.listen(), createServer(options)]);
  later(() => Promise.all([primary.close(), server.close()]));
  const client = server.client();
  const call = (line: string) => client.call(...(line.split(' ') as [string]));
  // The scripted primary has no keys to compare.
  const follow = (...flags: string[]) => runImport('--follow', '--no-compare', url, server.url, ...flags);
  return { primary, url, server, client, call, follow };
}

it.for(['SIGHUP', 'SIGKILL'] as const)(
  'leaves keys and fields with their true expiry times after %s',
  async (signal) => {
    const { primary, call, follow } = await setUp({ shards: 4 });
    const run = follow();
    await primary.fullSync(snapshot({ kept: FUTURE }), true);
    await primary.apply(
      'HSET h f 1',
      `HPEXPIREAT h ${FUTURE} FIELDS 1 f`,
      'RENAME kept moved',
      `SET due 1 PXAT ${PAST}`,
    );
    await primary.apply('PING');
    expect(await run.stop(signal)).toMatch(signal === 'SIGHUP' ? /^0 .*nothing is missing/ : /^(?!0 )/);
    expect([await call('PEXPIRETIME moved'), await call('EXISTS due')]).toEqual([FUTURE, 0]);
    expect(await call('HPEXPIRETIME h FIELDS 1 f')).toEqual([FUTURE]);
  },
);

it('fails if the source is still written after the signal', async () => {
  const { primary, follow } = await setUp();
  const run = follow();
  await primary.fullSync(snapshot({}));
  await primary.apply('INCR n');
  const writer = setInterval(() => primary.send(commands('INCR n')), 5);
  expect(await run.stop().finally(() => clearInterval(writer))).toMatch(/^1 .*still gets writes/);
});

it('replaces the function libraries, and follows their changes', async () => {
  const { primary, client, call, follow } = await setUp();
  await call('FT.CREATE i SCHEMA t TAG');
  expect(await follow().ended).toMatch(/^1 .*the destination has search indexes/);
  await client.call('FUNCTION', 'LOAD', library('old', 'return 0'));
  expect(await follow().ended).toMatch(/^1 .*the destination has functions/);
  const run = follow('--replace');
  await primary.fullSync(readFileSync(new URL('../../fixtures/redis-7.0-all-types.rdb', import.meta.url)));
  primary.send(request('FUNCTION', 'LOAD', library('later', 'return 2')));
  await primary.apply('PING');
  expect(await run.stop()).toMatch(/^0 /);
  expect(await call('FUNCTION LIST')).toHaveLength(2);
  expect([await call('FCALL f 0'), await call('FCALL later 0')]).toEqual([1, 2]);
});

it.each([
  ['+@all', 'calls=2'],
  ['-multi', 'calls=1'],
])('applies a transaction as one if it may (%s), and stops at an error inside', async (rule, execs) => {
  const { primary, call, follow } = await setUp();
  await call(`ACL SETUSER default ${rule}`);
  const run = follow();
  await primary.fullSync(snapshot({}));
  primary.send(commands('MULTI', 'SET a 1', 'LPUSH a x', 'EXEC'));
  expect(await run.ended).toMatch(/^1 .*refuses LPUSH "a": WRONGTYPE/);
  expect(await call('INFO commandstats')).toContain(`cmdstat_exec:${execs},`);
});

it('resumes before an unfinished transaction, and waits for missing writes when stopped', async () => {
  const { primary, call, follow } = await setUp();
  const run = follow();
  await primary.fullSync(snapshot({}, { 'repl-stream-db': '2' }));
  await primary.apply('INCR n', 'PING');
  primary.replica.end(commands('MULTI', 'INCR n', 'INCR n').subarray(0, -3));
  await primary.psync();
  primary.replica.write('-LOADING wait\r\n');
  expect(await primary.psync()).toBe(`${primary.id} ${primary.offset + 1}`);
  primary.id = 'b'.repeat(40);
  primary.replica.write(`+CONTINUE ${primary.id}\r\n`);
  await primary.apply('MULTI', 'INCR n', 'INCR n', 'EXEC');
  const delayed = commands('INCR n');
  primary.offset += delayed.length;
  const ended = run.stop();
  const { infos } = primary;
  await waitFor(() => primary.infos > infos + 2);
  primary.replica.write(delayed);
  expect(await ended).toMatch(/^0 .*nothing is missing/);
  await call('SELECT 2');
  expect(await call('GET n')).toBe('4');
});

it('replaces the data at a new full sync, unless the source has come back empty', async () => {
  const { primary, call, follow } = await setUp();
  const run = follow();
  await primary.fullSync(snapshot({ old: 0 }));
  await primary.apply('SELECT 1', 'SET other 1');
  primary.replica.end();
  await primary.fullSync(snapshot({ fresh: 0 }));
  await primary.apply('INCR fresh');
  primary.id = 'b'.repeat(40);
  primary.replica.end();
  await primary.fullSync(snapshot({}));
  expect(await run.ended).toMatch(/^1 .*come back empty/);
  expect(await call('MGET old fresh')).toEqual([null, '2']);
  expect(await call('INFO keyspace')).not.toContain('db1');
});

it.each([
  [/refuses TS.ADD "k": ERR unknown command/, commands('TS.ADD k 1 1')],
  [/stream is damaged after offset 1000/, Buffer.from(':1\r\n')],
])('stops with %s', async (message, bytes) => {
  const { primary, call, follow } = await setUp();
  const run = follow();
  await primary.fullSync(snapshot({ k: FUTURE }));
  primary.send(bytes);
  expect(await run.ended).toMatch(new RegExp(`^1 .*${message.source}.*may be incomplete`));
  expect(await call('PEXPIRETIME k')).toBe(FUTURE);
});

it('stops when the destination evicts', async () => {
  const { primary, follow } = await setUp({
    maxmemory: '16mb',
    maxmemoryPolicy: 'allkeys-lru',
    maxmemoryCompression: false,
  });
  const run = follow();
  await primary.fullSync(snapshot({}));
  for (let i = 0; i < 400; i++) primary.send(commands(`SETRANGE ${i} 100000 x`));
  expect(await run.ended).toMatch(/^1 .*has evicted keys/);
});

it('keeps existing data without --replace, a login or an intact snapshot', async () => {
  const { primary, url, server, call, follow } = await setUp();
  await call('SET mine 1');
  const stranger = runImport('--follow', '--replace', url.replace('secret', 'wrong'), server.url);
  const [careful, damaged] = [follow(), follow('--replace')];
  await primary.fullSync(snapshot({ k: 0 }).subarray(0, -1));
  expect(await stranger.ended).toMatch(/^1 .*refuses AUTH: WRONGPASS/);
  expect(await careful.ended).toMatch(/^1 .*has keys; --replace/);
  expect(await damaged.ended).toMatch(/^1 .*cut off.*is unchanged/);
  expect(await call('KEYS *')).toEqual(['mine']);
});

it.each([
  ['7.2.4', ['{}', '[]', FUTURE]],
  ['8.8.0', [null, null, -2]],
])('treats an emptied document as its source of version %s does', async (version, wanted) => {
  const { primary, call, follow } = await setUp();
  primary.version = version;
  const run = follow();
  await primary.fullSync(snapshot({}), true);
  await primary.apply('JSON.SET o $ {"a":1}', `PEXPIREAT o ${FUTURE}`, 'JSON.SET a $ [1]', 'JSON.SET gone $ [1]');
  await primary.apply('JSON.DEL o $.a', 'MULTI', 'JSON.FORGET a $[0]', 'JSON.DEL gone $', 'EXEC', 'JSON.DEL gone $.a');
  expect(await run.stop()).toMatch(/^0 /);
  expect(await Promise.all(['JSON.GET o', 'JSON.GET a', 'PEXPIRETIME o'].map(call))).toEqual(wanted);
  expect(await call('EXISTS gone')).toBe(0);
});
