/** Valkey's global `server`, in scripts and functions. */

import { expect, it } from 'vitest';
import { withOldLog } from '../../support/old-log.js';
import { useSavingServers } from '../../support/saving-servers.js';

const { newDirectory, start } = useSavingServers();
const LIBRARY = `#!lua name=tally
local version = server.VALKEY_VERSION_NUM
server.register_function('up', function(keys) return {server.call('INCR', keys[1]), version} end)`;

it.for([{}, { appendonly: true }])('has all of `redis`, and names the server: %j', async (options) => {
  const { client } = await start({ ...options, dir: newDirectory() });
  const lacking = 'for name, field in pairs(redis) do if server[name] ~= field then return name end end return 0';
  expect(await client.call('EVAL', lacking, 0)).toBe(0);
  const script = "return {server.call('INCR', KEYS[1]), server.SERVER_NAME, server.VALKEY_VERSION}";
  expect(await client.call('EVAL', script, 1, 'n')).toEqual([1, 'ringshard', '9.1.0']);
  expect(await client.call('EVAL', 'server.call = 1', 0)).toMatch(/readonly table/);
  expect(await client.call('FUNCTION', 'LOAD', LIBRARY)).toBe('tally');
  expect(await client.call('FCALL', 'up', 1, 'n')).toEqual([2, 0x090100]);
});

// In the log, a script and the function `f` each increment `n` with `redis`, and then try to with `server`. Another
// script stores REDIS_VERSION.
it('is missing in the replay of a log from before it existed', async () => {
  const { client } = await start({ appendonly: true, dir: withOldLog(newDirectory(), 'scripts-at-level-7') });
  expect(await client.call('MGET', 'n', 'version')).toEqual(['2', '7.2.5']);
  expect(await client.call('FCALL', 'f', 0)).toBe(4);
  // No later start has to run the old scripts.
  await expect.poll(() => client.call('INFO', 'raft')).toMatch(/raft_snapshot_index:[1-9]/);
});
