/** ACL users over every protocol, on an embedded server. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterEach, describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { plain, RawClient } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';
import { UdpClient } from '../../support/udp-client.js';

type Options = NonNullable<Parameters<typeof createServer>[0]>;

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(options: Options = {}): Promise<EmbeddedServer> {
  const server = await createServer(options);
  undo.push(() => server.close());
  return server;
}

async function open({ port }: EmbeddedServer, ...login: string[]): Promise<RawClient> {
  const client = await RawClient.open(port);
  undo.push(() => client.close());
  if (login.length > 0) expect(await client.call('AUTH', ...login)).toBe('OK');
  return client;
}

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'ringshard-acl-'));
  undo.push(() => rmSync(path, { recursive: true }));
  return path;
}

const ALICE = 'alice on >pw ~foo:* +@all resetchannels &news:*';
const NO_KEY = '-NOPERM No permissions to access a key';
const NO_CHANNEL = '-NOPERM No permissions to access a channel';

describe('authentication', () => {
  it('checks passwords in AUTH and HELLO', async () => {
    const server = await start({ user: ALICE });
    const client = await open(server);
    const wrong = '-WRONGPASS invalid username-password pair or user is disabled.';
    expect(await client.call('AUTH', 'alice', 'nix')).toBe(wrong);
    expect(await client.call('AUTH', 'nobody', 'pw')).toBe(wrong);
    expect(await client.call('HELLO', '2', 'AUTH', 'alice', 'nix')).toBe(wrong);
    expect(await client.call('ACL', 'WHOAMI')).toBe('default');
    expect(await client.call('HELLO', '2', 'AUTH', 'alice', 'pw')).toContain('server');
    expect(await client.call('ACL', 'WHOAMI')).toBe('alice');
    expect(await client.call('CLIENT', 'INFO')).toContain(' user=alice ');
    expect(await client.call('RESET')).toBe('RESET');
    expect(await client.call('ACL', 'WHOAMI')).toBe('default');
    const log = (await client.call('ACL', 'LOG')) as unknown[][];
    expect(log.map((entry) => [entry[1], entry[3], entry[7], entry[9]])).toEqual([
      [1, 'auth', 'HELLO', 'alice'],
      [1, 'auth', 'AUTH', 'nobody'],
      [1, 'auth', 'AUTH', 'alice'],
    ]);
  });

  it('is required if the default user has a password or is off', async () => {
    const server = await start({ requirepass: 'secret', user: 'bob on nopass ~* +@all' });
    const client = await open(server);
    expect(await client.call('SET', 'a', 'b')).toBe('-NOAUTH Authentication required.');
    expect(await client.call('AUTH', 'secret')).toBe('OK');
    expect(await client.call('ACL', 'SETUSER', 'default', 'off')).toBe('OK');
    expect(await (await open(server)).call('PING')).toBe('-NOAUTH Authentication required.');
    expect(await (await open(server, 'bob', 'any')).call('PING')).toBe('PONG');
    const waiting = await open(server);
    expect(await client.call('ACL', 'SETUSER', 'default', 'on', 'nopass')).toBe('OK');
    expect(await waiting.call('PING')).toBe('PONG');
  });

  it('supports binary names and passwords', async () => {
    const server = await start();
    const client = await open(server);
    const [name, password] = [Buffer.from([0x61, 0xff]), Buffer.from([0x3e, 0xfe, 0xff])];
    expect(await client.call('ACL', 'SETUSER', name, 'on', password, '+@all', Buffer.from([0x7e, 0xfd, 0x2a]))).toBe(
      'OK',
    );
    expect(await client.call('AUTH', name, password.subarray(1))).toBe('OK');
    expect(await client.call('SET', Buffer.from([0xfd, 1]), 'x')).toBe('OK');
    expect(await client.call('SET', Buffer.from([0xfc, 1]), 'x')).toBe(NO_KEY);
  });

  it('disconnects the clients of a deleted user', async () => {
    const server = await start({ user: ALICE });
    const [admin, alice, self] = [
      await open(server),
      await open(server, 'alice', 'pw'),
      await open(server, 'alice', 'pw'),
    ];
    expect(await admin.call('ACL', 'SETUSER', 'other')).toBe('OK');
    expect(await self.call('ACL', 'DELUSER', 'alice', 'other', 'nobody')).toBe(2);
    expect(await self.closed()).toEqual([]);
    expect(await alice.closed()).toEqual([]);
    expect(await admin.call('ACL', 'DELUSER', 'default')).toBe("-ERR The 'default' user cannot be removed");
    expect(await admin.call('ACL', 'USERS')).toEqual(['default']);
  });

  it('keeps passwords out of the slow log', async () => {
    const client = await open(await start({ slowlogLogSlowerThan: '0' }));
    await client.call('ACL', 'SETUSER', 'alice', '>secret');
    await client.call('AUTH', 'alice', 'secret');
    expect(JSON.stringify(await client.call('SLOWLOG', 'GET'))).not.toContain('secret');
  });
});

describe('channels', () => {
  it('enforce ACL rules on subscribe and publish, including the fast path', async () => {
    const server = await start({ user: ALICE });
    const client = await open(server, 'alice', 'pw');
    expect(await client.call('PUBLISH', 'news:1', 'x')).toBe(0);
    expect(await client.call('PUBLISH', 'other', 'x')).toBe(NO_CHANNEL);
    expect(await client.call('SPUBLISH', 'other', 'x')).toBe(NO_CHANNEL);
    expect(await client.call('SUBSCRIBE', 'other')).toBe(NO_CHANNEL);
    expect(await client.call('PSUBSCRIBE', 'news:1')).toBe(NO_CHANNEL);
    expect(await client.call('ACL', 'SETUSER', 'alice', '-publish')).toBe('OK');
    expect(await client.call('PUBLISH', 'news:1', 'x')).toBe(
      "-NOPERM User alice has no permissions to run the 'publish' command",
    );
    expect(await client.call('SUBSCRIBE', 'news:1')).toEqual(['subscribe', 'news:1', 1]);
  });

  it('disconnect only the subscribers whose access was revoked', async () => {
    const server = await start({ user: ALICE });
    const admin = await open(server);
    const listeners = await Promise.all([1, 2, 3].map(() => open(server, 'alice', 'pw')));
    const [one, two, all] = listeners as [RawClient, RawClient, RawClient];
    await one.call('SUBSCRIBE', 'news:1');
    await two.call('SSUBSCRIBE', 'news:2');
    await all.call('PSUBSCRIBE', 'news:*');
    expect(await admin.call('ACL', 'SETUSER', 'alice', 'resetchannels', '&news:1')).toBe('OK');
    await Promise.all([two.closed(), all.closed()]);
    expect(await admin.call('PUBLISH', 'news:1', 'x')).toBe(1);
    expect(await one.reply()).toBeDefined();
    expect(one.isClosed).toBe(false);
  });
});

describe('memcached', () => {
  it('authenticates users over TCP and runs UDP as the default user', async () => {
    const port = await freePort();
    const server = await start({ user: ALICE, memcachedPort: String(port), memcachedUdpPort: String(port) });
    const admin = await open(server);
    const udp = await UdpClient.open(port);
    undo.push(() => udp.close());
    expect(await udp.ask(1, 'set bar 0 0 1\r\nx\r\n')).toBe('STORED\r\n');
    expect(await admin.call('ACL', 'SETUSER', 'default', 'resetkeys', '~foo:*', '-flushdb', '-keys')).toBe('OK');
    expect(await udp.ask(2, 'get bar\r\n')).toBe('CLIENT_ERROR No permissions to access a key\r\n');
    expect(await udp.ask(3, 'set foo:1 0 0 1\r\nx\r\n')).toBe('STORED\r\n');
    expect(await udp.ask(4, 'flush_all\r\n')).toContain('CLIENT_ERROR User default has no permissions');

    const connectText = async () => {
      const client = await TextClient.open(port);
      undo.push(() => client.close());
      return client;
    };
    const refused = "CLIENT_ERROR User default has no permissions to run the 'keys' command\r\n";
    expect(await (await connectText()).ask('lru_crawler metadump all\r\n')).toBe(refused);

    expect(await admin.call('ACL', 'SETUSER', 'default', '>secret')).toBe('OK');
    const client = await connectText();
    expect(await client.ask('get foo:1\r\n')).toBe('CLIENT_ERROR unauthenticated\r\n');
    expect(await client.ask('set x 0 0 9\r\nalice nix\r\n')).toBe('CLIENT_ERROR authentication failure\r\n');
    expect(await client.ask('set x 0 0 8\r\nalice pw\r\n')).toBe('STORED\r\n');
    expect(await client.ask('get foo:1\r\n')).toBe('VALUE foo:1 0 1\r\nx\r\nEND\r\n');
    expect(await client.ask('get bar\r\n')).toBe('CLIENT_ERROR No permissions to access a key\r\n');
    expect(await admin.call('CLIENT', 'KILL', 'USER', 'alice')).toBe(1);
  });
});

describe('HTTP', () => {
  const basic = (text: string) => ({ Authorization: `Basic ${Buffer.from(text).toString('base64')}` });
  const ask = async ({ httpUrl }: EmbeddedServer, method: string, path: string, headers = {}, body?: string) => {
    const answer = await fetch(httpUrl + path, { method, headers, ...(body === undefined ? {} : { body }) });
    return { status: answer.status, text: await answer.text() };
  };

  it('enforces key permissions for every method', async () => {
    const server = await start({ user: ALICE, httpPort: 'any' });
    const alice = basic('alice:pw');
    expect((await ask(server, 'PUT', '/v1/keys/bar', {}, '1')).status).toBe(201);
    expect((await ask(server, 'PUT', '/v1/keys/foo:1', alice, '1')).status).toBe(201);
    expect((await ask(server, 'GET', '/v1/keys/foo:1', { Authorization: 'Bearer alice:pw' })).text).toBe('1');
    const any = { ...alice, 'If-Match': '"nix"' };
    const patch = { ...alice, 'Content-Type': 'application/merge-patch+json' };
    for (const [method, path, headers, body] of [
      ['GET', '/v1/keys/bar', alice, undefined],
      ['HEAD', '/v1/keys/bar', alice, undefined],
      ['PUT', '/v1/keys/bar', alice, '2'],
      ['PUT', '/v1/keys/bar', any, '2'],
      ['POST', '/v1/keys/baz', alice, '2'],
      ['POST', '/v1/keys/bar:increment', alice, '{}'],
      ['DELETE', '/v1/keys/bar', alice, undefined],
      ['DELETE', '/v1/keys/bar', any, undefined],
      ['PATCH', '/v1/keys/bar', patch, '{}'],
    ] as const)
      expect([method, path, (await ask(server, method, path, headers, body)).status]).toEqual([method, path, 403]);
    expect((await ask(server, 'GET', '/v1/keys/bar')).text).toBe('1');
  });

  it('runs commands as the user and restricts statistics', async () => {
    const server = await start({ user: `${ALICE}\nbob on >b ~* +get`, httpPort: 'any', httpWrites: 'yes' });
    const json = (headers: object) => ({ ...headers, 'Content-Type': 'application/json' });
    const run = (user: string, words: string[], path = '/v1/commands') =>
      ask(server, 'POST', path, json(basic(user)), JSON.stringify(words));
    expect((await run('alice:pw', ['ACL', 'WHOAMI'])).text).toContain('alice');
    expect((await run('bob:b', ['SET', 'a', 'b'])).text).toContain("no permissions to run the 'set' command");
    expect((await run('bob:b', ['SET', 'a', 'b'], '/dashboard/commands')).text).toContain('NOPERM');
    expect((await run('alice:pw', ['GET', 'bar'])).text).toContain('NOPERM');
    const batch = JSON.stringify({ operations: [{ op: 'get', key: 'bar' }] });
    expect((await ask(server, 'POST', '/v1/keys:batch', json(basic('alice:pw')), batch)).text).toContain('NOPERM');
    for (const path of ['/metrics', '/dashboard/figures', '/dashboard/history']) {
      expect((await ask(server, 'GET', path, basic('alice:pw'))).status).toBe(200);
      expect((await ask(server, 'GET', path, basic('bob:b'))).status).toBe(403);
    }
    expect((await ask(server, 'GET', '/v1/keys', basic('bob:b'))).status).toBe(403);
  });

  it('accepts only valid credentials', async () => {
    const server = await start({ user: ALICE, requirepass: 'secret', httpPort: 'any' });
    for (const [headers, status] of [
      [{}, 401],
      [basic('alice:nix'), 401],
      [basic('nobody:pw'), 401],
      [{ Authorization: 'Bearer secret' }, 404],
      [basic(':secret'), 404],
      [basic('alice:pw'), 403],
    ] as const)
      expect((await ask(server, 'GET', '/v1/keys/bar', headers)).status).toBe(status);
    const admin = await open(server, 'secret');
    expect(JSON.stringify(await admin.call('ACL', 'LOG'))).toContain('HTTP');
    expect(await admin.call('ACL', 'DELUSER', 'alice')).toBe(1);
    expect((await ask(server, 'GET', '/v1/keys/bar', basic('alice:pw'))).status).toBe(401);
  });
});

describe('files', () => {
  it('users are loaded, saved, and loaded again', async () => {
    const path = join(folder(), 'users.acl');
    writeFileSync(path, 'user alice on >pw ~* &* +@all\n\nuser default on nopass ~* &* +@all -debug\n');
    const server = await start({ aclfile: path });
    const admin = await open(server);
    const alice = await open(server, 'alice', 'pw');
    expect(await admin.call('DEBUG', 'JMAP')).toContain('NOPERM');
    expect(await admin.call('ACL', 'SETUSER', 'bob', 'on', 'nopass', '~b', '+get', '(~c', '+set)')).toBe('OK');
    const list = await admin.call('ACL', 'LIST');
    expect(await admin.call('ACL', 'SAVE')).toBe('OK');
    expect(readFileSync(path, 'utf8').trimEnd().split('\n')).toEqual(list);
    expect(await admin.call('ACL', 'SETUSER', 'carol')).toBe('OK');
    expect(await alice.call('ACL', 'LOAD')).toBe('OK');
    expect(await alice.call('ACL', 'LIST')).toEqual(list);

    writeFileSync(path, 'user a on\nuser a off\n');
    expect(await admin.call('ACL', 'LOAD')).toContain("Duplicate user 'a' found on line 2");
    expect(await admin.call('ACL', 'LIST')).toEqual(list);
  });

  it('ACL LOAD closes only the clients of deleted users and of forbidden channels, and applies new rules at once', async () => {
    const path = join(folder(), 'users.acl');
    const write = (rules: Record<string, string>) =>
      writeFileSync(
        path,
        Object.entries(rules)
          .map(([name, own]) => `user ${name} on >pw +@all ${own}\n`)
          .join(''),
      );
    write({ same: '~* &*', changed: '~* &*', deleted: '~*' });
    const server = await start({ aclfile: path });
    const as = (name: string) => open(server, name, 'pw');
    const [worker, listener, limited, cutOff, deleted] = [
      await as('same'),
      await as('same'),
      await as('changed'),
      await as('changed'),
      await as('deleted'),
    ];
    const job = worker.call('BLPOP', 'jobs', 0);
    for (const client of [listener, cutOff]) await client.call('SUBSCRIBE', 'news');
    write({ same: '~* &*', changed: '~own:*', added: '~*' });
    expect(await limited.call('ACL', 'LOAD')).toBe('OK');
    expect([await cutOff.closed(), await deleted.closed()]).toEqual([[], []]);
    expect([await limited.call('SET', 'own:1', 1), await limited.call('GET', 'jobs')]).toEqual(['OK', NO_KEY]);
    expect(await (await as('added')).call('RPUSH', 'jobs', 'one')).toBe(1);
    expect(await job).toEqual(['jobs', 'one']);
    expect(await (await as('same')).call('PUBLISH', 'news', 'hello')).toBe(1);
  });

  it('requirepass holds beside an ACL file, and is never overridden by nopass', async () => {
    const path = join(folder(), 'users.acl');
    writeFileSync(path, 'user alice on >pw ~* +@all\n');
    const options = { aclfile: path, requirepass: 'secret' };
    const server = await start(options);
    const admin = await open(server, 'secret');
    expect(await admin.call('ACL', 'LOAD')).toBe('OK');
    writeFileSync(path, 'user default on nopass ~* +@all\n');
    expect(await admin.call('ACL', 'LOAD')).toContain('requirepass is set');
    expect(await (await open(server)).call('GET', 'a')).toMatch(/^-NOAUTH/);
    await expect(start(options)).rejects.toThrow('requirepass is set');
    await expect(start({ user: 'default on nopass', requirepass: 'secret' })).rejects.toThrow('requirepass is set');
  });

  it("an ACL file's default user never has another password than requirepass", async () => {
    const path = join(folder(), 'users.acl');
    writeFileSync(path, '');
    const admin = await open(await start({ aclfile: path, requirepass: 'old' }), 'old');
    expect(await admin.call('ACL', 'SAVE')).toBe('OK');
    await expect(start({ aclfile: path, requirepass: 'new' })).rejects.toThrow('requirepass is set');
    expect(await admin.call('ACL', 'SETUSER', 'default', 'resetpass', '>new')).toBe('OK');
    expect(await admin.call('ACL', 'SAVE')).toContain('requirepass is set');
    expect(await admin.call('CONFIG', 'SET', 'requirepass', 'new')).toBe('OK');
    expect(await admin.call('ACL', 'SAVE')).toBe('OK');
  });

  it('ACL LOAD and ACL SAVE fail without an ACL file', async () => {
    const client = await open(await start());
    for (const word of ['LOAD', 'SAVE'])
      expect(await client.call('ACL', word)).toContain('not configured to use an ACL file');
  });
});

it('broadcast tracking names only the keys that the user may read', async () => {
  const server = await start({ user: 'alice on >pw +@all ~own:* %W~inbox:* (+get %R~shared:*)' });
  const [alice, admin] = [await open(server, 'alice', 'pw'), await open(server)];
  await alice.call('HELLO', 3);
  expect(await alice.call('CLIENT', 'TRACKING', 'ON', 'BCAST')).toBe('OK');
  for (const key of ['other:1', 'inbox:1', 'own:1']) await admin.call('SET', key, 1);
  expect(plain(await alice.reply())).toEqual(['invalidate', ['own:1']]);
  await admin.call('MSET', 'other:2', 1, 'shared:1', 1);
  expect(plain(await alice.reply())).toEqual(['invalidate', ['shared:1']]);
});

it('the in-process client may do everything', async () => {
  const server = await start({ user: 'default off' });
  expect(await server.client().call('SET', 'a', 'b')).toBe('OK');
  expect(await (await open(server)).call('GET', 'a')).toBe('-NOAUTH Authentication required.');
});
