/** How scripts meet the state of their client and of the process. */
import { expect, it } from 'vitest';
import { useServers } from '../support/servers.js';

const servers = useServers();
const GET = "return redis.call('get', ARGV[1])";

it('tracks what a script reads after CLIENT CACHING, although it runs later', async () => {
  const client = await servers.open(await servers.start({ dispatch: 'ring' }));
  await client.call('CLIENT', 'TRACKING', 'ON', 'OPTIN');
  await client.call('EVAL', GET, 0, 'before');
  await client.call('CLIENT', 'CACHING', 'YES');
  await client.call('EVAL', GET, 0, 'wanted');
  await client.call('EVAL', GET, 0, 'after');
  expect(await client.call('EVAL', "return redis.call('info')", 0)).toContain('tracking_total_keys:1\r');
});

it('delays only scripts that may write during a pause', async () => {
  const server = await servers.start();
  const [admin, client] = [await servers.open(server), await servers.open(server)];
  await admin.call('CLIENT', 'PAUSE', 600_000, 'WRITE');
  const delayed = client.call('EVAL', "return redis.call('incr', 'n')", 0);
  await expect.poll(() => admin.call('INFO', 'clients')).toContain('blocked_clients:1');
  expect(await admin.call('EVAL_RO', GET, 0, 'n')).toBe(null);
  expect(await admin.call('EVAL', `#!lua flags=no-writes\n${GET}`, 0, 'n')).toBe(null);
  await admin.call('CLIENT', 'UNPAUSE');
  expect(await delayed).toBe(1);
});

it('says so if Node.js forbids code generation', async () => {
  const flag = '--disallow-code-generation-from-strings';
  const client = await servers.open(await servers.start({}, { env: { NODE_OPTIONS: flag } }));
  expect(String(await client.call('EVAL', 'return 1', 0))).toContain(flag);
  expect(String(await client.call('SCRIPT', 'LOAD', 'return 1'))).toContain(flag);
  expect(await client.call('INCR', 'n')).toBe(1);
});
