/** The leaderless database of a single server. Without a log, the shards keep its keys. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { expectRefusals } from '../support/leaderless-refusals.js';
import { RawClient } from '../support/raw-client.js';

let server: EmbeddedServer;
beforeAll(async () => {
  server = await createServer({ leaderlessDatabase: 15, shards: 2, httpPort: 'any', enableDebugCommand: 'yes' });
});
afterAll(() => server.close());

it('refuses what a cluster refuses', async () => {
  const client = await RawClient.open(server.port);
  await expectRefusals(client);
  client.close();
});

it('runs commands on one key and on the whole database', async () => {
  const client = server.client({ database: 15 });
  const replies = await Promise.all([
    client.incr('n'),
    client.rpush('list', 'b', 'a'),
    client.call('SORT', 'list', 'ALPHA', 'GET', '#'),
    client.mget('n'),
    client.call('XREAD', 'STREAMS', 'block', 0),
    client.call('OBJECT', 'ENCODING', 'n'),
    client.eval("return redis.call('INCR', KEYS[1])", 'n'),
    client.ping(),
    client.dbSize(),
    client.flushAll(),
    client.dbSize(),
  ]);
  expect(replies).toEqual([1, 2, ['a', 'b'], ['1'], null, 'int', 2, 'PONG', 2, 'OK', 0]);
});

it('does not take a transaction that has arrived whole past the check', async () => {
  const client = server.client();
  await client.multi().set('moved', 1).exec();
  await expect(client.multi().call('MOVE', 'moved', 15).exec()).rejects.toThrow('cannot pass between');
});

it('keeps the log off', async () => {
  await expect(server.client().call('CONFIG', 'SET', 'appendonly', 'yes')).rejects.toThrow('leaderless database');
});

it("refuses HTTP's requests that hold a key", async () => {
  await server.client({ database: 15 }).hset('hash', 'a', 1);
  const send = async (path: string, init: RequestInit = {}) => {
    const response = await fetch(`${server.httpUrl}/v1/keys/${path}`, init);
    return `${response.status} ${await response.text()}`;
  };
  const refused = /^400 .*the leaderless database has no/;
  expect(await send('text?db=15', { method: 'PUT', body: 'x', headers: { 'If-None-Match': '*' } })).toBe('201 ');
  expect(await send('text?db=15', { method: 'PUT', body: 'y', headers: { 'If-Match': '"1"' } })).toMatch(refused);
  expect(await send('set?db=15&type=set', { method: 'PUT', body: '["a"]' })).toMatch(refused);
  expect(await send('hash?db=15')).toMatch(refused);
});

it('with a log, begins when it would hide no ordinary key', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-leaderless-'));
  let logged = await createServer({ dir, appendonly: true });
  onTestFinished(() => logged.close().then(() => rmSync(dir, { recursive: true })));
  await logged.client({ database: 15 }).set('old', 1);
  await logged.close();
  let log = '';
  const onLog = (line: string) => {
    log += line;
  };
  logged = await createServer({ dir, appendonly: true, leaderlessDatabase: 15, clusterWriteTimeout: 60_000, onLog });
  await expect.poll(() => log).toContain('database 15 has ordinary keys');
  const client = logged.client({ database: 15 });
  expect(await client.info('paxos')).not.toContain('paxos_status:ok');
  await logged.client().flushAll();
  const first = await client.lock('lock', { lease: '1h' });
  logged.clock.advance('2h');
  const second = await client.lock('lock', { lease: '1h' });
  expect([Number(second?.token) > Number(first?.token), await first?.renew()]).toEqual([true, false]);
});
