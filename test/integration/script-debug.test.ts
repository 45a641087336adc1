/** SCRIPT DEBUG, through the protocol of `redis-cli --ldb`. */
import type { CreateServerOptions } from 'ringshard';
import { expect, it } from 'vitest';
import { useSavingServers } from '../support/saving-servers.js';

const { start, newDirectory } = useSavingServers();

/** Starts a session. `say` sends a command; `other` is a second client. */
async function debug(mode: string, lines: readonly string[], options: CreateServerOptions = {}) {
  const { server, client } = await start({ dir: newDirectory(), ...options });
  await client.call('SCRIPT', 'DEBUG', mode);
  const first = await client.call('EVAL', lines.join('\n'), 1, 'k', 'arg');
  const say = (line: string) => client.callWith(line.split(' ')) as Promise<string[]>;
  const ending = async (): Promise<string> => JSON.stringify(await client.closed());
  return { server, client, first, say, ending, other: server.client() };
}

it.each(['YES', 'SYNC'])('steps through a script in mode %s', async (mode) => {
  const source = [
    'local function twice(n)',
    '  if n then return 2 * n end',
    'end',
    "local t = {redis.call('INCR', KEYS[1]), x = 'a\\n'}",
    'local r = twice(t[1])',
    'redis.debug(r, ARGV) redis.breakpoint()',
    'return r',
  ];
  const { first, say, client, other } = await debug(mode, source);
  const stop = (line: number, reason = 'step over') => [
    `* Stopped at ${line}, stop reason = ${reason}`,
    `-> ${line}   ${source[line - 1]}`,
  ];
  expect(first).toEqual(stop(1));
  expect(await say('s')).toEqual(stop(4));
  expect(await say('NEXT')).toEqual(['<redis> INCR k', '<reply> 1', ...stop(5)]);
  expect(await say('b 2 9')).toEqual([
    `   1   ${source[0]}`,
    `  #2   ${source[1]}`,
    '   3   end',
    'Wrong line number.',
  ]);
  expect(await say('c')).toContain('* Stopped at 2, stop reason = break point');
  expect(await say('t')).toEqual(['In twice:', `->#2   ${source[1]}`, 'From top level:', `   5   ${source[4]}`]);
  expect(await say('p')).toEqual(['<value> n = 1']);
  expect(await say('p t')).toEqual(['<value> {[1]=1; ["x"]="a\\n"}']);
  expect(await say('p KEYS')).toEqual(['<value> {"k"}']);
  expect(await say('l 7 0')).toEqual(['   7   return r']);
  expect(await say('e twice')).toEqual([expect.stringMatching(/^<error> .*nonexistent global/)]);
  expect(await say('e n + 10')).toEqual(['<retval> 11']);
  expect(await say('e _G')).toEqual([expect.stringMatching(/^.{256} \.\.\.$/), expect.stringMatching(/^<hint>/)]);
  expect(await say('r MGET k none')).toEqual(['<redis> MGET k none', '<reply> ["1",NULL]']);
  expect(await say('nonsense')).toEqual([expect.stringContaining('Unknown Redis Lua debugger command')]);
  expect(await say('c')).toEqual(['<debug> line 6: 2, {"arg"}', ...stop(7, 'redis.breakpoint() called')]);
  expect(await say('c')).toEqual(['<endsession>']);
  expect(await client.closed()).toEqual([2]);
  expect(await other.call('GET', 'k')).toBe(mode === 'SYNC' ? '1' : null);
});

it.each([false, true])('YES blocks nobody, and its past stays as it was (log: %s)', async (appendonly) => {
  const source = [
    "local before = redis.call('GET', 'k')",
    "for i = 1, 50 do redis.call('SADD', 'set', i) end",
    "local member, id = redis.call('SPOP', 'set'), redis.call('XADD', 'x', 'MAXLEN', '~', 5, '*', 'f', '*')",
    'redis.breakpoint()',
    "return {before, redis.call('GET', 'k'), redis.call('SISMEMBER', 'set', member), #redis.call('XRANGE', 'x', id, id)}",
  ];
  const { say, client, other } = await debug('YES', source, { shards: 4, appendonly });
  await other.call('SET', 'k', 'old');
  await say('c');
  await other.call('SET', 'k', 'new');
  expect(await other.call('KEYS', '*')).toEqual(['k']);
  await say('c');
  expect(await client.closed()).toEqual([['old', 'new', 0, 1]]);
  expect(await other.call('KEYS', '*')).toEqual(['k']);
});

it('interrupts endless loops, and aborts through pcall', async () => {
  const { say, ending } = await debug('YES', ['while true do pcall(function() while true do end end) end']);
  expect((await say('c'))[0]).toContain('infinite loop?');
  expect((await say('e while true do end'))[0]).toContain('infinite loop?');
  expect(await say('a')).toEqual(['<endsession>']);
  expect(await ending()).toContain('script aborted for user request');
});

it.each(['disconnect', 'garbage', 'timeout', 'kill'])('rolls SYNC back after %s', async (event) => {
  const options = { busyReplyThreshold: event === 'kill' ? 1 : 0 };
  const { say, client, other, ending } = await debug('SYNC', ['return 1'], options);
  expect(await say('r SET k v')).toContain('<reply> "+OK"');
  if (event === 'disconnect') client.close();
  if (event === 'garbage') client.send('*1\r\n$-5\r\n');
  if (event === 'timeout') await other.call('CONFIG', 'SET', 'script-debug-timeout', 1);
  if (event === 'kill') await other.call('SCRIPT', 'KILL');
  if (event !== 'disconnect') expect(await ending()).toMatch(/<endsession>.*ERR/);
  expect(await other.call('GET', 'k')).toBeNull();
});

it('ends a session when the log is turned on, and then refuses SYNC', async () => {
  const { other, ending } = await debug('YES', ['return 1']);
  await other.call('CONFIG', 'SET', 'appendonly', 'yes');
  expect(await ending()).toContain('was interrupted');
  const { first } = await debug('SYNC', ['return 1'], { appendonly: true });
  expect(JSON.stringify(first)).toContain('not possible with a log');
});
