/** Programs that start a server themselves. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { RedisMemoryServer } from 'redis-memory-server';
import { expect, it, vi } from 'vitest';
import { closing, ioredis } from './library.js';

const pathOf = (file: string) => fileURLToPath(new URL(`../../${file}`, import.meta.url));

it.skipIf(process.platform === 'win32')('redis-memory-server starts ringshard as its binary, twice', async () => {
  closing(vi.stubEnv('REDISMS_SYSTEM_BINARY', pathOf('dist/main.js')), () => vi.unstubAllEnvs());
  for (const server of [new RedisMemoryServer(), new RedisMemoryServer()]) {
    closing(server, () => server.stop());
    const client = ioredis({ host: await server.getHost(), port: await server.getPort() });
    expect(await client.info('server')).toContain('ringshard_version');
    expect(await client.eval("return redis.call('INCR', KEYS[1])", 1, 'n')).toBe(1);
  }
});

it('the BullMQ example passes and ends by itself', async () => {
  const args = ['--test-reporter=tap', pathOf('examples/bullmq/queue.test.mjs')];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toContain('# pass 1');
  expect(stderr).toBe('');
});
