/** Transactions and scripts while the log is turned on and off, and their replay by a process with cold caches. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

/** Stores all that a script can learn about its own run. */
const OBSERVE = `
  local text = cjson.encode({ ('a1'):match('%a(%d)'), loadstring('return 1 / 3')(), struct.pack('>I2', 16706) })
  local seen = { text, tostring({}), tostring(pairs), tostring(redis), math.random(), gcinfo(), os.clock() * 1e8 }
  redis.call('RPUSH', 'seen', table.concat(seen, ' '), redis.pcall('INFO').err or '', unpack(redis.call('TIME')))`;
const LIBRARY = `#!lua name=l
  local calls = 0
  redis.register_function('observe', function(_, args)
    if args[1] then calls = calls + 1 end
    redis.call('RPUSH', 'seen', calls) ${OBSERVE}
  end)`;

const servers = useServers();

async function exec(client: RawClient, ...requests: Word[][]): Promise<unknown> {
  client.send(Buffer.concat([['MULTI'], ...requests, ['EXEC']].map((words) => request(...words))));
  return plain((await client.replies(requests.length + 2)).at(-1));
}

it('loses no unit while the log is switched, and replays scripts exactly', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const options = { dir, 'log-segment-size': '1mb' };
  const server = await servers.start({ ...options, shards: 3 });
  const admin = await servers.open(server);
  const add = ['EVALSHA', String(await admin.call('SCRIPT', 'LOAD', `return redis.call('INCR', 'n')`)), 0];
  await admin.call('FUNCTION', 'LOAD', LIBRARY);
  let added = 0;
  let isOver = false;
  const writers = [
    (client: RawClient) => client.callWith(add),
    (client: RawClient) => exec(client, add),
    (client: RawClient) => client.call('WATCH', 'quiet').then(() => exec(client, ['INCR', 'n'])),
  ].map(async (write) => {
    for (const client = await servers.open(server); !isOver; added++) await write(client);
  });
  for (const mode of ['yes', 'no', 'yes']) {
    expect(await admin.call('CONFIG', 'SET', 'appendonly', mode)).toBe('OK');
    const state = new RegExp(`aof_enabled:${Number(mode === 'yes')}\\s+aof_rewrite_in_progress:0`);
    await waitFor(async () => state.test(String(await admin.call('INFO', 'persistence'))));
    for (const more of [[], [], ['change'], []]) {
      expect([await admin.call('EVAL', OBSERVE, 0), await admin.call('FCALL', 'observe', 0, ...more)]).toEqual([
        null,
        more.length === 0 ? null : expect.stringContaining("Attempt to change a variable of the library's top level"),
      ]);
    }
  }
  // These wait for the log, which must not wait for the transaction's shards.
  const waiting = [
    ['SCRIPT', 'LOAD', 'return 1'],
    ['SCRIPT', 'EXISTS', 'x'],
    ['FUNCTION', 'LIST'],
  ];
  for (const words of waiting) expect(await exec(admin, ['DBSIZE'], words, ['DBSIZE'])).toHaveLength(3);
  // Plain writes between the units: jobs, and commands that depend on their position in the log.
  await admin.call('SADD', '{s}all', ...Array.from({ length: 5000 }, (_, i) => i));
  for (let i = 0; i < 3; i++) {
    await admin.call('SUNIONSTORE', '{s}some', '{s}all');
    admin.send('SPOP {s}some 4990\r\nSPOP {s}some\r\n');
    await admin.replies(2);
    await admin.call('EVAL', `redis.call('RPUSH', 'seen', unpack(redis.call('SMEMBERS', '{s}some')))`, 0);
  }
  isOver = true;
  await Promise.all(writers);
  const seen = await admin.call('LRANGE', 'seen', 0, -1);
  await server.kill();

  for (const shards of [3, 2]) {
    const again = await servers.start({ ...options, shards, appendonly: 'yes' });
    const client = await servers.open(again);
    expect(await client.call('LRANGE', 'seen', 0, -1)).toEqual(seen);
    expect(await client.callWith(add)).toBe(++added);
    await again.kill();
  }
});
