/** Creating, listing and dropping indexes. snapshots/ways.test.ts has the ways in which they travel. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'ringshard';
import { afterAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/free-port.js';
import type { RawClient } from '../../support/raw-client.js';
import { fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';
import { useShared } from '../../support/servers.js';
import { TextClient } from '../../support/text-client.js';
import { LONG } from '../../support/unit-server.js';

const CREATE = 'FT.CREATE i PREFIX 1 doc: SCHEMA t TAG';
const run = (client: RawClient, line: string): Promise<unknown> => client.call(...line.split(' '));

describe.each([false, true])('appendonly %s', (appendonly) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-indexes-'));
  afterAll(() => rmSync(dir, { recursive: true, force: true }));
  let memcachedPort: number;
  const { server, open } = useShared(
    async () => {
      memcachedPort = await freePort();
      return createServer({ appendonly, dir, shards: 2, memcachedPort, scriptMaxMemory: '32mb' });
    },
    (running) => running.close(),
  );
  let client: RawClient;
  const call = (line: string): Promise<unknown> => run(client, line);
  beforeEach(async () => {
    client = await open();
    await call('FLUSHALL');
    expect(await call(CREATE)).toBe('OK');
  });

  it('has the errors that clients match', async () => {
    for (const line of [CREATE, 'FT.CREATE i SCHEMA other TEXT'])
      expect(await call(line)).toBe('-Index already exists');
    expect(await call('FT.DROPINDEX I')).toBe('-Unknown index name');
    expect(await call('FT.DROPINDEX i DDD')).toBe('-ERR syntax error');
    expect(await call('FT.CREATE j ON JSON SCHEMA $.a[ AS a TAG')).toMatch(/^-/);
    expect(await call('FT.AGGREGATE i *')).toMatch(/unknown command.*ringshard has no such search command/);
    await call('SELECT 1');
    expect(await call('FT.CREATE j SCHEMA t TAG')).toBe('-Cannot create index on db != 0');
    expect(await call('FT._DEFINITIONS')).toEqual([CREATE.split(' ').slice(1)]);
    expect(await call('FT.DROPINDEX i DD')).toBe('-ERR search indexes exist only in database 0');
    await call('SELECT 0');
    expect([await call('FT.DROPINDEX i'), await call('FT._LIST')]).toEqual(['OK', []]);
  });

  it('names the built-in modules', async () => {
    const modules = (await call('MODULE LIST')) as unknown[][];
    expect(modules.map((fields) => fields.slice(0, 4).join(' '))).toEqual(
      ['search', 'ReJSON', 'bf'].map((name) => `name ${name} ver 80000`),
    );
    expect(String(await call('INFO modules')).match(/^module:name=\w+,ver=80000,/gm)).toHaveLength(3);
  });

  it('lets one of two simultaneous definitions win', async () => {
    const replies = await Promise.all(['a', 'b'].map(async (f) => run(await open(), `FT.CREATE j SCHEMA ${f} TAG`)));
    expect(replies.toSorted()).toEqual(['-Index already exists', 'OK']);
    expect(await call('FT._DEFINITIONS')).toContainEqual(['j', 'SCHEMA', replies[0] === 'OK' ? 'a' : 'b', 'TAG']);
  });

  it('deletes with DD only keys of its type under its prefixes', async () => {
    await call('FT.CREATE glob PREFIX 1 [a]* SCHEMA t TAG');
    await call('FT.CREATE json ON JSON PREFIX 2 doc: j SCHEMA $.t TAG');
    for (const key of ['doc:1', 'doc:', 'do', 'a1', '[a]*1']) await call(`HSET ${key} f v`);
    for (const key of ['doc:2', 'j1', 'xj']) await call(`JSON.SET ${key} $ {}`);
    await call('SET doc:3 v');
    const keysAfter = async (line: string): Promise<string> => {
      expect(await call(line)).toBe('OK');
      return ((await call('KEYS *')) as string[]).sort().join(' ');
    };
    expect(await keysAfter('FT.DROPINDEX glob dd')).toBe('a1 do doc: doc:1 doc:2 doc:3 j1 xj');
    expect(await keysAfter('FT.DROPINDEX json DD')).toBe('a1 do doc: doc:1 doc:3 xj');
    expect(await keysAfter('FT.DROPINDEX i')).toBe('a1 do doc: doc:1 doc:3 xj');
  });

  it('refuses to change or list indexes in a transaction or script', async () => {
    for (const line of ['FT.CREATE j SCHEMA t TAG', 'FT.DROPINDEX i', 'FT._LIST']) {
      await call('MULTI');
      expect(await call(line)).toMatch(/^-ERR .*not allowed inside a transaction/);
      expect(await call('EXEC')).toMatch(/^-EXECABORT/);
      expect(await client.call('EVAL', 'return redis.call(unpack(ARGV))', 0, ...line.split(' '))).toMatch(
        /not allowed/,
      );
    }
    expect(await call('FT._LIST')).toEqual(['i']);
  });

  const script = (code: string) => () => client.call('EVAL', code, 0);
  const lines = (text: string) => async () => {
    for (const line of text.split('; ')) await call(line);
  };
  it.each([
    ['FLUSHALL', lines('SELECT 1; FLUSHALL'), 0],
    ['FLUSHDB', lines('FLUSHDB'), 0],
    ['FLUSHDB of another database', lines('SELECT 1; FLUSHDB'), 1],
    ['a flush with an error', lines('FLUSHALL NOW'), 1],
    ['SWAPDB', lines('SWAPDB 0 1'), 1],
    ['a transaction', lines('MULTI; FLUSHDB; SELECT 1; FLUSHDB; EXEC'), 0],
    ['a transaction in another database', lines('MULTI; SELECT 1; FLUSHDB; SELECT 0; EXEC'), 1],
    ['a script', script("redis.call('FLUSHDB')"), 0],
    ['a script on a thread', script(`${LONG} redis.call('FLUSHALL')`), 0],
    ['a script in another database', script("redis.call('SELECT', 1) redis.call('FLUSHDB')"), 1],
    ['a script that is rolled back', script("redis.call('FLUSHALL') return string.rep('x', 1e8)"), 1],
  ])('after %s', async (_, flush, left) => {
    await flush();
    expect(await call('FT._LIST')).toHaveLength(left);
  });

  it('has no index in the rest of a transaction or script that has flushed', async () => {
    await lines('MULTI; FT.SEARCH i *; FLUSHDB; HSET doc:1 t a; FT.SEARCH i *')();
    expect(await call('EXEC')).toEqual([[0], 'OK', 1, '-i: no such index']);
    await call(CREATE);
    expect(await script("redis.call('FLUSHALL') return redis.pcall('FT.INFO', 'i')")()).toMatch('Unknown index name');
  });

  it("drops the indexes at memcached's flush_all", async () => {
    const memcached = await TextClient.open(memcachedPort);
    onTestFinished(() => memcached.close());
    expect(await memcached.ask('flush_all\r\n')).toBe('OK\r\n');
    expect(await call('FT._LIST')).toEqual([]);
  });

  it('needs rights to all keys under the prefixes, within one selector', async () => {
    const user = await open();
    const as = async (rules: string, line: string): Promise<unknown> => {
      await call(`ACL SETUSER u reset on nopass +@all ${rules}`);
      await run(user, 'AUTH u any');
      return run(user, line);
    };
    for (const rules of ['~doc:1*', '~doc:', '~doc:?', '%R~doc:*', '~doc:\\*', '~*:', '~*[^x*', '~x* (~doc:* +get)'])
      expect(await as(rules, 'FT.DROPINDEX i DD'), rules).toMatch(/^-NOPERM/);
    expect(await call('ACL LOG 1')).toMatchObject([expect.arrayContaining(['key', 'doc:*'])]);
    expect(await as('~a* (~b* +@all)', 'FT.CREATE j PREFIX 2 a b SCHEMA t TAG')).toMatch(/^-NOPERM/);
    expect(await as('~a* ~b*', 'FT.CREATE j SCHEMA t TAG')).toMatch(/^-NOPERM/);
    expect(await as('~a* ~b*', 'FT.CREATE j PREFIX 2 a b: SCHEMA t TAG')).toBe('OK');
    expect([await as('%R~d?c*', 'FT._LIST'), await as('%W~*', 'FT._DEFINITIONS')]).toEqual([['i'], []]);
    expect(await as('~d*', 'FT.DROPINDEX i')).toBe('OK');
  });

  it('refuses a new index while memory is full, but drops one', async () => {
    await call('SETRANGE big 20000000 x');
    await call('CONFIG SET maxmemory-policy noeviction maxmemory 16mb');
    onTestFinished(async () => void (await server().client().call('CONFIG', 'SET', 'maxmemory', '0')));
    await expect.poll(() => call('SET k v')).toMatch(/^-OOM/);
    expect(await call('FT.CREATE j SCHEMA t TAG')).toMatch(/^-OOM/);
    expect(await call('FT.DROPINDEX i')).toBe('OK');
  });
});

describe('on disk', () => {
  const { start, newDirectory } = useSavingServers();

  it('counts as a change, and outlasts a reload and each switch of the log', async () => {
    const dir = newDirectory();
    const { client, server } = await start({ dir });
    const binary = [Buffer.of(0xff, 0, 0x22), 'SCHEMA', 't', 'TAG'];
    await client.call('FT.CREATE', ...binary);
    expect(await run(client, 'INFO persistence')).toContain('rdb_changes_since_last_save:1\r');
    for (const line of ['DEBUG RELOAD', ...['yes', 'no', 'yes'].map((value) => `CONFIG SET appendonly ${value}`)]) {
      expect(await run(client, line)).toBe('OK');
      expect(await client.call('FT.CREATE', ...binary)).toBe('-Index already exists');
    }
    await client.call('EVAL', "redis.call('FLUSHALL')", 0);
    for (const line of [CREATE, 'FT.CREATE j SCHEMA t TAG', 'FT.DROPINDEX j']) await run(client, line);
    await server.close();
    expect(await run((await start({ dir, appendonly: true })).client, 'FT._LIST')).toEqual(['i']);
  });

  it('is refused or skipped if this server cannot have it', async () => {
    const dir = newDirectory();
    const { client, url, server } = await start({ dir });
    for (const line of [CREATE, 'SET k v', 'SAVE', 'FLUSHDB', 'FT.CREATE i SCHEMA old TEXT']) await run(client, line);
    expect(await runTool('import', fileIn(dir), `${url}/1`)).toMatch(/^1 .*left out: 1 search index/);
    expect(await runTool('import', fileIn(dir), url)).toMatch(/^0 [^;]*$/);
    expect(await run(client, 'FT._DEFINITIONS')).toEqual([CREATE.split(' ').slice(1)]);
    await server.close();
    const file = readFileSync(fileIn(dir), 'latin1').replace('"TAG"', '"NEW"');
    writeFileSync(fileIn(dir), file.slice(0, -8) + '\0'.repeat(8), 'latin1');
    await expect(start({ dir })).rejects.toThrow('a search index fails: ERR Invalid field type');
    const skipping = await start({ dir, rdbUnknownTypes: 'skip' });
    expect([await run(skipping.client, 'GET k'), await run(skipping.client, 'FT._LIST')]).toEqual(['v', []]);
  });

  it('is left out only on request if the source has only its name, as Redis does', async () => {
    const [from, to] = [await start(), await start()];
    for (const line of [CREATE, 'ACL SETUSER default -ft._definitions']) await run(from.client, line);
    for (const [name, target] of [
      ['import', to.url],
      ['export', fileIn(newDirectory())],
    ] as const) {
      expect(await runTool(name, from.url, target)).toMatch(/^1 .*any search indexes.*--skip-unknown/);
      expect(await runTool(name, from.url, target, '--skip-unknown')).toMatch(/^0 .*are not copied.*redis-om/s);
    }
  });

  it('is limited in number', async () => {
    const { client } = await start();
    for (let i = 0; i < 256; i++) expect(await run(client, `FT.CREATE ${i} SCHEMA t TAG`)).toBe('OK');
    expect(await run(client, CREATE)).toBe('-ERR a server may have at most 256 indexes');
  });
});
