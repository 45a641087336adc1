import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runProgram } from '../support/server-process.js';
import { useServers } from '../support/servers.js';

const servers = useServers();

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(path, { recursive: true }));
  return path;
}

function lines(text: string): string[] {
  return text.split('\n').filter((line) => line !== '');
}

describe('start', () => {
  it('logs one ready line and serves', async () => {
    const server = await servers.start({ dir: folder(), shards: 2, maxmemory: '64mb' });
    expect(lines(server.output)).toHaveLength(1);
    expect(server.output).toMatch(/Ready to accept connections: .*2 shards.*maxmemory 64mb .*redis-cli -p \d+/);
    expect(await (await servers.open(server)).call('PING')).toBe('PONG');
  });

  it('names the host to connect to, unless redis-cli takes it by default', async () => {
    const { output, port } = await servers.start({ bind: '127.0.0.2 127.0.0.1' });
    expect(output).toContain(`connect with: redis-cli -h 127.0.0.2 -p ${port}`);
  });

  it('reports a port in use in one line, and exits with 1', async () => {
    const { port } = await servers.start();
    const { code, output } = await runProgram(['--port', String(port), '--bind', '127.0.0.1']);
    expect(code).toBe(1);
    expect(lines(output)).toHaveLength(1);
    expect(output).toContain(`port ${port}: Address already in use`);
  });

  it('reports a peer port in use in one line, and exits with 1', async () => {
    const { port } = await servers.start();
    const peers = ['--cluster-enabled', 'yes', '--node-id', 'a', '--peers', `a=127.0.0.1:${port}`];
    const { code, output } = await runProgram(['--port', '0', '--bind', '127.0.0.1', '--dir', folder(), ...peers]);
    expect(code).toBe(1);
    expect(lines(output)).toHaveLength(1);
    expect(output).toMatch(new RegExp(`can't listen for other nodes: .*in use.*:${port}`));
  });

  it('exits even if the port is in use only on IPv4', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    servers.later(() => other.close());
    const { port } = other.address() as { port: number };
    expect((await runProgram(['--port', String(port)])).code).toBe(1);
  });

  it.each([
    ['an unknown option', ['--maxmemroy', '1gb'], /unknown option '--maxmemroy' \(did you mean --maxmemory\?\)/],
    ['a bad value', ['--port', 'x'], /port/],
    ['a bad policy', ['--maxmemory-policy', 'lru'], /maxmemory-policy/],
    ['a missing config file', ['/nowhere/ringshard.conf'], /No such file/i],
    ['too little memory for the shards', ['--maxmemory', '1mb', '--shards', '4'], /maxmemory/],
    ['more memory than shards can hold', ['--maxmemory', '5gb', '--shards', '1'], /maxmemory/],
  ])('refuses %s in one line, and exits with 2', async (_, args, text) => {
    const { code, output, errors } = await runProgram(args);
    expect(code).toBe(2);
    expect(output).toBe('');
    expect(lines(errors)).toHaveLength(1);
    expect(errors).toMatch(/^ringshard: /);
    expect(errors).toMatch(text);
  });

  it("as a cache evicts, and keeps a rewritten policy that is serve's default", async () => {
    const dir = folder();
    const args = ['cache', join(dir, 'ringshard.conf')];
    writeFileSync(args[1] as string, '');
    const first = await servers.start({ dir }, { args });
    expect(first.output).toContain('(allkeys-lru)');
    const client = await servers.open(first);
    await client.call('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
    expect(await client.call('CONFIG', 'REWRITE')).toBe('OK');
    await first.kill();
    expect((await servers.start({ dir }, { args })).output).toContain('(noeviction)');
  });

  it('as a cache neither saves nor loads a file, unless it is given save points', async () => {
    const dir = folder();
    const args = ['cache', join(dir, 'ringshard.conf')];
    writeFileSync(args[1] as string, '');
    const valueAfterStart = async (options = {}) => {
      const server = await servers.start({ dir, ...options }, { args });
      const client = await servers.open(server);
      const value = await client.call('GET', 'a');
      await client.call('SET', 'a', 'saved');
      await client.call('SAVE');
      await client.call('SET', 'a', 'later');
      server.signal('SIGTERM');
      await server.exited;
      return value;
    };
    expect([await valueAfterStart(), await valueAfterStart(), await valueAfterStart({ save: '' })]).toEqual([
      null,
      null,
      null,
    ]);
    expect([await valueAfterStart({ save: '60 1' }), await valueAfterStart({ save: '60 1' })]).toEqual([
      'saved',
      'later',
    ]);
  });

  it('refuses a CONFIG SET that would have no effect, if that could matter', async () => {
    const client = await servers.open(await servers.start());
    expect(await client.call('CONFIG', 'SET', 'hz', 20, 'min-replicas-to-write', 0)).toBe('OK');
    expect(await client.call('CONFIG', 'SET', 'hz', 30, 'min-slaves-to-write', 1)).toContain('write quorum');
    expect(await client.call('CONFIG', 'SET', 'maxmemory-clients', '1gb')).toContain('client-query-buffer-total');
    expect(await client.call('CONFIG', 'GET', 'hz')).toEqual(['hz', '20']);
  });

  it.each([
    ['a password', ['--requirepass', 'secret', '--protected-mode', 'no']],
    ['a user', ['--user', 'default', 'off', '--protected-mode', 'no']],
    ['the protected mode', []],
  ])('refuses a peer port beyond loopback that would get past %s', async (_, args) => {
    const dir = folder();
    // The start is refused before anything listens.
    const peers = ['--cluster-enabled', 'yes', '--node-id', 'a', '--peers', 'a=0.0.0.0:1'];
    const { code, output } = await runProgram(['--port', '0', '--dir', dir, ...peers, ...args]);
    expect([code, lines(output)]).toEqual([1, [expect.stringContaining('set cluster-secret on all nodes')]]);
    expect(readdirSync(dir)).toEqual([]);
  });

  it('shows options and version', async () => {
    const help = await runProgram(['serve', '--help']);
    expect(help.code).toBe(0);
    for (const option of ['--port', '--maxmemory', '--shards', '--dispatch', '--requirepass']) {
      expect(help.output).toContain(`  ${option} <`);
    }
    const version = await runProgram(['--version']);
    expect(version).toMatchObject({ code: 0, errors: '' });
    expect(version.output).toMatch(/^ringshard \d+\.\d+\.\d+ \([0-9a-f]{7,8}(-dirty)?\)\n$/);
  });

  it('prefers the command line to the environment, and the environment to the file', async () => {
    const conf = join(folder(), 'ringshard.conf');
    writeFileSync(conf, 'databases 3\nrequirepass "from file"\nmaxmemory 100mb\nsave 900 1\n');
    const server = await servers.start(
      { maxmemory: '32mb' },
      { args: [conf], env: { RINGSHARD_MAXMEMORY: '64mb', RINGSHARD_PASSWORD: 'from environment' } },
    );
    expect(server.output).toContain('maxmemory 32mb');
    const client = await servers.open(server);
    expect(await client.call('AUTH', 'from file')).toMatch(/^-WRONGPASS/);
    expect(await client.call('AUTH', 'from environment')).toBe('OK');
    expect(await client.call('SELECT', 2)).toBe('OK');
    expect(await client.call('SELECT', 3)).toBe('-ERR DB index is out of range');
  });

  it('uses the port in RINGSHARD_PORT', async () => {
    const { port } = await servers.start();
    const { code, output } = await runProgram(['--bind', '127.0.0.1'], { RINGSHARD_PORT: String(port) });
    expect(code).toBe(1);
    expect(output).toContain(`port ${port}: Address already in use`);
  });

  it('refuses an unknown environment variable', async () => {
    const { code, errors } = await runProgram([], { RINGSHARD_MAXMEMROY: '1gb' });
    expect(code).toBe(2);
    expect(errors).toContain('RINGSHARD_MAXMEMORY');
  });

  it("leaves another server's pidfile alone if it cannot start, and replaces a stale one if it can", async () => {
    const pidfile = join(folder(), 'pid');
    writeFileSync(pidfile, 'stale\n');
    const { port, pid } = await servers.start({ pidfile });
    const { code } = await runProgram(['--bind', '127.0.0.1', '--port', String(port), '--pidfile', pidfile]);
    expect(code).toBe(1);
    expect(readFileSync(pidfile, 'utf8')).toBe(`${pid}\n`);
  });

  it('writes pidfile and logfile', async () => {
    const path = folder();
    const pidfile = join(path, 'pid');
    const logfile = join(path, 'log');
    const server = await servers.start({ pidfile });
    expect(readFileSync(pidfile, 'utf8')).toBe(`${server.pid}\n`);
    server.signal('SIGTERM');
    expect(await server.exited).toBe(0);
    expect(() => readFileSync(pidfile)).toThrow('ENOENT');
    const { code } = await runProgram(['--logfile', logfile, '--port', '0', '--bind', '192.0.2.1']);
    expect(code).toBe(1);
    expect(lines(readFileSync(logfile, 'utf8'))).toHaveLength(1);
  });
});
