/** Smoke test on Bun and Deno. It targets their differences from Node.js: threads, clocks, sockets and files. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { BUN, DENO } from '../support/runtimes.js';
import { runProgram } from '../support/server-process.js';
import { useServers } from '../support/servers.js';

/** Too long for the ring that leads to the log. */
const LONG = 'long '.repeat(200_000);
/** Long enough to move to a script thread, which must then ask for the shard of a key that was not declared. */
const LONG_SCRIPT =
  "local n = 0 for i = 1, 3e6 do n = n + 1 end redis.call('set', 'n', n) return redis.call('pttl', 'ttl')";
const HOUR_MS = 3_600_000;

const servers = useServers();

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-runtime-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

for (const runtime of [BUN, DENO]) {
  const { name, command: node, isInstalled } = runtime;

  describe.skipIf(!isInstalled)(isInstalled ? name : `${name} is not installed: npm run peers`, () => {
    it('serves, runs long scripts by the same clock, and saves', async () => {
      const http = await freePort();
      const options = { dir: newDirectory(), shards: 2, 'http-port': http, 'script-max-memory': '16mb' };
      const server = await servers.start(options, { node });
      const redis = await servers.open(server);
      expect(await redis.call('SET', 'ttl', LONG, 'PX', HOUR_MS)).toBe('OK');
      expect(await (await fetch(`http://127.0.0.1:${http}/v1/keys/ttl`)).text()).toBe(LONG);

      const before = Number(await redis.call('PTTL', 'ttl'));
      const onThread = await redis.call('EVAL', LONG_SCRIPT, 0);
      // The clocks may differ by 2 ms, and each reading is rounded.
      expect(onThread).toBeLessThanOrEqual(before + 3);
      expect(onThread).toBeGreaterThanOrEqual(Number(await redis.call('PTTL', 'ttl')) - 3);
      expect(await redis.call('INFO', 'ringshard')).toMatch(/script_thread_runs:[1-9]/);
      expect(await redis.call('EVAL', 'local t = {} for i = 1, 3e6 do t[i] = {i} end', 0)).toMatch(/script-max-memory/);

      const load = await runProgram(
        ['load', `redis://127.0.0.1:${server.port}`, '-n', '200', '--timeout', '100s'],
        {},
        node,
      );
      expect(load.code, load.output + load.errors).toBe(0);

      expect(await redis.call('SAVE')).toBe('OK');
      server.signal('SIGTERM');
      expect([await server.exited, server.errors]).toEqual([0, '']);
      const again = await servers.open(await servers.start(options, { node }));
      expect(await again.call('MGET', 'n', 'ttl')).toEqual(['3000000', LONG]);
    });

    it('recovers from its log after a kill', async () => {
      const options = { dir: newDirectory(), appendonly: 'yes' };
      const server = await servers.start(options, { node });
      const redis = await servers.open(server);
      expect(await redis.call('SET', 'ttl', LONG, 'PX', HOUR_MS)).toBe('OK');
      expect(await redis.call('RAFT', 'SNAPSHOT')).toBe('OK');
      expect(await redis.call('EVAL', LONG_SCRIPT, 0)).toBeGreaterThan(HOUR_MS / 2);
      for (let i = 1; i <= 20; i++) expect(await redis.call('INCR', 'count')).toBe(i);
      await server.kill();

      const next = await servers.start(options, { node });
      expect(await (await servers.open(next)).call('MGET', 'n', 'count', 'ttl')).toEqual(['3000000', '20', LONG]);
      next.signal('SIGTERM');
      expect([await next.exited, next.errors]).toEqual([0, '']);
    });

    it('is embedded in a program that has installed the package', async () => {
      const cwd = newDirectory();
      for (const path of ['package.json', 'dist/lib'])
        cpSync(new URL(`../../${path}`, import.meta.url), join(cwd, 'node_modules/ringshard', path), {
          recursive: true,
        });
      cpSync(new URL('../fixtures/embedding-program.mjs', import.meta.url), join(cwd, 'main.mjs'));
      symlinkSync(new URL('../../node_modules/ioredis', import.meta.url), join(cwd, 'node_modules/ioredis'));
      writeFileSync(join(cwd, 'package.json'), '{ "dependencies": { "ringshard": "*", "ioredis": "*" } }');
      const [program, ...args] = [...node, 'main.mjs'];
      const options = { cwd, env: { ...process.env, NO_COLOR: '1' }, timeout: 100_000 };
      const run = async (part: string) =>
        (await promisify(execFile)(program as string, [...args, part], options)).stdout;
      expect(await run('saved')).toBe('3000001\n3000002\n');
      expect(await run('clients')).toBe(`OK\n${runtime === BUN ? 'value\n' : ''}`);
    });
  });
}

it.skipIf(!BUN.isInstalled)('refuses to serve TLS on Bun', async () => {
  const { code, errors } = await runProgram(
    ['--bind', '127.0.0.1', '--port', '0', '--tls-port', 'any'],
    {},
    BUN.command,
  );
  expect([code, errors]).toEqual([2, 'ringshard: --tls-port: serving TLS needs Node.js or Deno, and this is Bun\n']);
});
