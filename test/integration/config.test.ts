import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();

describe('CONFIG on a running server', () => {
  it('maxclients: applies to new connections', async () => {
    const server = await servers.start();
    const first = await servers.open(server);
    expect(await first.call('CONFIG', 'SET', 'maxclients', 1)).toBe('OK');
    expect(await (await servers.open(server)).closed()).toEqual(['-ERR max number of clients reached']);
    expect(await first.call('CONFIG', 'SET', 'maxclients', 100)).toBe('OK');
    expect(await (await servers.open(server)).call('PING')).toBe('PONG');
  });

  it('timeout: closes idle clients', async () => {
    const server = await servers.start();
    const idle = await servers.open(server);
    const client = await servers.open(server);
    await idle.call('PING');
    expect(await client.call('CONFIG', 'SET', 'timeout', 1)).toBe('OK');
    await waitFor(async () => (await client.call('PING')) === 'PONG' && idle.isClosed);
  });

  it('requirepass: applies to new connections', async () => {
    const server = await servers.start();
    const client = await servers.open(server);
    expect(await client.call('CONFIG', 'SET', 'requirepass', 'secret')).toBe('OK');
    expect(await client.call('PING')).toBe('PONG');
    const next = await servers.open(server);
    expect(await next.call('PING')).toBe('-NOAUTH Authentication required.');
    expect(await next.call('AUTH', 'secret')).toBe('OK');
    expect(await next.call('CONFIG', 'SET', 'requirepass', '')).toBe('OK');
    expect(await (await servers.open(server)).call('PING')).toBe('PONG');
  });

  it('slowlog-log-slower-than and slowlog-max-len: apply to later commands', async () => {
    const server = await servers.start({ shards: 2 });
    const client = await servers.open(server);
    expect(await client.call('SLOWLOG', 'LEN')).toBe(0);
    expect(await client.call('CONFIG', 'SET', 'slowlog-log-slower-than', 0, 'slowlog-max-len', 3)).toBe('OK');
    for (let i = 0; i < 10; i++) await client.call('SET', `slow${i}`, i);
    await waitFor(async () => (await client.call('SLOWLOG', 'LEN')) === 3);
    expect(await client.call('CONFIG', 'SET', 'slowlog-log-slower-than', -1)).toBe('OK');
    expect(await client.call('SLOWLOG', 'RESET')).toBe('OK');
    await client.call('SET', 'fast', 1);
    expect(await client.call('SLOWLOG', 'LEN')).toBe(0);
  });

  it('proto-max-bulk-len: applies to later requests', async () => {
    const server = await servers.start();
    const client = await servers.open(server);
    expect(await client.call('CONFIG', 'SET', 'proto-max-bulk-len', '1mb')).toBe('OK');
    client.send('*2\r\n$3\r\nGET\r\n$1048577\r\n');
    expect(await client.closed()).toEqual(['-ERR Protocol error: invalid bulk length']);
  });

  it('sets several options atomically', async () => {
    const server = await servers.start();
    const client = await servers.open(server);
    expect(await client.call('CONFIG', 'SET', 'timeout', 7, 'port', 1)).toMatch(/^-ERR CONFIG SET failed .*'port'/);
    expect(await client.call('CONFIG', 'SET', 'timeout', 7, 'maxmemory', '99gb')).toMatch(/^-ERR CONFIG SET failed/);
    expect(await client.call('CONFIG', 'GET', 'timeout')).toEqual(['timeout', '0']);
  });

  it('REWRITE persists changes and preserves the existing content', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ringshard-'));
    servers.later(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'ringshard.conf');
    writeFileSync(file, '# my server\nmaxmemory 64mb\nsave ""\ntimeout 5\n');
    const server = await servers.start({}, { args: [file] });
    const client = await servers.open(server);
    expect(await client.call('CONFIG', 'SET', 'timeout', 77, 'maxmemory-policy', 'allkeys-lru')).toBe('OK');
    const ofDatabases = [
      'database-maxmemory',
      '0 2mb 3 1gb',
      'database-maxmemory-policy',
      '1 noeviction 2 volatile-ttl',
    ];
    expect(await client.call('CONFIG', 'SET', ...ofDatabases)).toBe('OK');
    expect(await client.call('CONFIG', 'SET', 'requirepass', 'with "quotes" and \u00e9')).toBe('OK');
    expect(await client.call('CONFIG', 'REWRITE')).toBe('OK');
    expect(readFileSync(file, 'utf8')).toMatch(/^# my server\n/);
    const all = await client.call('CONFIG', 'GET', '*');
    client.send('SHUTDOWN\r\n');
    expect(await server.exited).toBe(0);
    const again = await servers.start({}, { args: [file] });
    const next = await servers.open(again);
    expect(await next.call('AUTH', 'with "quotes" and \u00e9')).toBe('OK');
    expect(await next.call('CONFIG', 'GET', '*')).toEqual(all);
  });

  it('REWRITE round-trips binary patterns and passwords', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ringshard-'));
    servers.later(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'ringshard.conf');
    writeFileSync(file, `dir ${folder}\n`);
    const client = await servers.open(await servers.start({}, { args: [file] }));
    const password = Buffer.of(0xff, 0x20, 0xc3, 0x28);
    const pattern = Buffer.concat([Buffer.from('~'), Buffer.of(0xfe), Buffer.from('*')]);
    expect(await client.call('CONFIG', 'GET', 'save')).toEqual(['save', '3600 1 300 100 60 10000']);
    expect(await client.call('ACL', 'SETUSER', 'app', 'on', 'nopass', pattern, '+get')).toBe('OK');
    expect(await client.call('CONFIG', 'SET', 'requirepass', password, 'maxmemory', '1mb', 'save', '')).toBe('OK');
    expect(await client.call('CONFIG', 'REWRITE')).toBe('OK');
    const again = await servers.start({}, { args: [file] });
    expect(again.output).toContain('maxmemory 1mb is too little for 1 shard');
    const next = await servers.open(again);
    expect(await next.call('AUTH', password)).toBe('OK');
    expect(await next.call('CONFIG', 'GET', 'save')).toEqual(['save', '']);
    expect(await next.call('ACL', 'DRYRUN', 'app', 'GET', Buffer.of(0xfe, 0x41))).toBe('OK');
    expect(await next.call('ACL', 'DRYRUN', 'app', 'GET', Buffer.of(0xfd, 0x41))).not.toBe('OK');
    expect(await next.call('SET', 'a', Buffer.alloc(2_000_000))).toMatch(/^-OOM/);
    expect(await next.call('CONFIG', 'SET', 'maxmemory', '64mb')).toBe('OK');
    expect(await next.call('SET', 'a', 'b')).toBe('OK');
  });

  it('REWRITE leaves the users and secrets of an included file there', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ringshard-'));
    servers.later(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'ringshard.conf');
    writeFileSync(file, `dir ${folder}\ninclude private.conf\n`);
    writeFileSync(join(folder, 'private.conf'), 'user alice on >pw\nmasterauth hidden\n');
    const client = await servers.open(await servers.start({}, { args: [file] }));
    expect(await client.call('CONFIG', 'REWRITE')).toBe('OK');
    expect(readFileSync(file, 'utf8')).not.toMatch(/alice|hidden/);
  });

  it('REWRITE fails without a config file', async () => {
    const client = await servers.open(await servers.start());
    expect(await client.call('CONFIG', 'REWRITE')).toBe('-ERR The server is running without a config file');
  });
});
