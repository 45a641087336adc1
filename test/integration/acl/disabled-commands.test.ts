/** Commands disabled by `rename-command` are disabled for every user and protocol. */
import { createServer } from 'ringshard';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { RawClient } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';

let server: Awaited<ReturnType<typeof createServer>>;
let client: RawClient;
let memcachedPort: number;
beforeAll(async () => {
  memcachedPort = await freePort();
  server = await createServer({
    renameCommand: 'FLUSHDB ""\nflushall ""\nHSET ""\nCONFIG other-name\nselect ""',
    user: 'alice on nopass ~* &* +@all\nbob on nopass ~* -@all +flushall +set (+flushdb ~*)',
    memcachedPort,
    httpPort: 'any',
  });
  client = await RawClient.open(server.port);
});
afterAll(async () => {
  client.close();
  await server.close();
});

it('disables commands for every Redis user', async () => {
  for (const user of ['default', 'alice', 'bob']) {
    expect(await client.call('AUTH', user, 'x')).toBe('OK');
    expect(await client.call('SET', 'a', 1)).toBe('OK');
    for (const request of [['flushdb'], ['FLUSHALL', 'ASYNC'], ['SELECT', '1']]) {
      expect(await client.call(...(request as [string]))).toMatch(/^-ERR unknown command '[a-z]+': it is off/);
    }
  }
  expect(await client.call('AUTH', 'alice', 'x')).toBe('OK');
  expect(await client.call('CONFIG', 'GET', 'port')).toMatch(/^-ERR unknown command 'config'/);
  expect(await client.call('other-name', 'GET', 'port')).toMatch(/^-ERR unknown command 'other-name'/);
  expect(await client.call('ACL', 'SETUSER', 'carl', 'on', 'nopass', '~*', '+flushall', '+@all', '+select|1')).toBe(
    'OK',
  );
  expect(await client.call('AUTH', 'carl', 'x')).toBe('OK');
  expect(await client.call('FLUSHALL')).toMatch(/^-ERR unknown command/);
  expect(await client.call('SELECT', '1')).toMatch(/^-ERR unknown command/);
  expect(await client.call('GET', 'a')).toBe('1');
});

it('disables commands for memcached and HTTP clients', async () => {
  const text = await TextClient.open(memcachedPort);
  expect(await text.ask('flush_all\r\n')).toMatch(/ERROR.*unknown command 'flushdb'/);
  text.close();
  const answer = await fetch(`${server.httpUrl}/v1/commands`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: '[["FLUSHALL"],["GET","a"]]',
  });
  expect(await answer.text()).toMatch(/unknown command 'flushall'.*"1"/);
});

it('refuses an unknown command name, since a typo would leave the command enabled', async () => {
  await expect(createServer({ renameCommand: 'FLUSHAL ""' })).rejects.toThrow(
    'rename-command FLUSHAL: no such command',
  );
});
