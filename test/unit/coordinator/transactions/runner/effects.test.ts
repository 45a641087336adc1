import { describe, expect, it, vi } from 'vitest';
import { COMMANDS } from '../../../../../src/config/commands/table.js';
import { type Arg, request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';
import type { TestClient } from '../../../../support/test-client.js';

async function send(stack: Stack, client: TestClient, ...words: Arg[]): Promise<string> {
  client.send(request(...words));
  await stack.settle();
  return client.takeBytes().toString('latin1');
}

// The allocation aborts a script on the acceptor after its calls, which must then take effect once.
describe.each([
  ['on the acceptor', ''],
  ['run again on a thread', "string.rep('x', 5e6)"],
])('a script %s', (_, abort) => {
  const script = (calls: string): string => `local r = {${calls}} ${abort} return r`;

  it('publishes, and learns the number of receivers', async () => {
    const stack = new Stack();
    const listener = stack.connect();
    for (const command of ['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE']) await send(stack, listener, command, 'c');
    const calls = "redis.call('publish', 'c', 'one'), redis.call('spublish', 'c', 'two')";
    expect(await stack.ask('EVAL', script(calls), 0)).toBe('*2\r\n:2\r\n:1\r\n');
    const received = await send(stack, listener, 'PING');
    expect(received.match(/\w?message|one|two/g)).toEqual(['message', 'one', 'pmessage', 'one', 'smessage', 'two']);
  });

  it("publishes from its error's __tostring", async () => {
    const stack = new Stack();
    const listener = stack.connect();
    await send(stack, listener, 'SUBSCRIBE', 'c');
    const handler = "getmetatable(p).__tostring = function() return redis.call('publish', 'c', 'late') end";
    expect(await stack.ask('EVAL', `local p = newproxy(true) ${handler} ${abort} error(p)`, 0)).toMatch(/^-ERR 1 /);
    expect(await send(stack, listener, 'PING')).toContain('late');
  });

  it("is checked against its user's current rules", async () => {
    const stack = new Stack({ shards: 2 });
    const client = stack.connectAs('u', 'on nopass +eval +get +publish ~a* &c');
    const run = (calls: string) => send(stack, client, 'EVAL', script(calls), 0);
    const denied = '*1\r\n-ERR ACL failure in script: ';
    expect(await run("redis.call('get', 'a'), redis.acl_check_cmd('get', 'b')")).toBe('*2\r\n$-1\r\n$-1\r\n');
    expect(await run("redis.pcall('get', 'b')")).toBe(`${denied}No permissions to access a key\r\n`);
    expect(await stack.line('ACL LOG')).toMatch(/^\*1\r.*count\r\n:1\r.*context\r\n\$3\r\nlua/s);
    expect(await run("redis.pcall('publish', 'd', 1)")).toBe(`${denied}No permissions to access a channel\r\n`);
    expect(await run("redis.pcall('del', 'b')")).toBe(
      `${denied}User u has no permissions to run the 'del' command\r\n`,
    );
    expect(await run('error()')).not.toContain('Source');
    expect(await send(stack, client, 'EVAL', 'return 1', 1, 'b')).toMatch(/^-NOPERM/);
    await stack.ask('ACL', 'SETUSER', 'u', '(+del ~b)');
    expect(await run("redis.pcall('del', 'b')")).toBe('*1\r\n:0\r\n');
  });

  it('shows its calls to monitors, and selects a database only for itself', async () => {
    const stack = new Stack();
    const monitor = stack.connect();
    await send(stack, monitor, 'MONITOR');
    await stack.ask('EVAL', script("redis.call('select', 1), redis.call('set', 'k', 2)"), 0);
    expect(await stack.line('GET k')).toBe('$-1\r\n');
    const lines = `${monitor.takeBytes()}`.match(/"EVAL"|\[\d lua.*/g);
    expect(lines).toEqual(['"EVAL"', '[1 lua] "select" "1"', '[1 lua] "set" "k" "2"']);
  });

  it('is counted and logged', async () => {
    const stack = new Stack({ slowlogLogSlowerThan: 0 });
    const warning = vi.spyOn(stack.parts.log, 'warning');
    const calls = "redis.pcall('get'), redis.call('get', 'k'), redis.log(redis.LOG_WARNING, 'a', 1)";
    await stack.ask('EVAL', `${script(calls)}[1]`, 0, 'argument');
    expect(await stack.line('SLOWLOG GET 1')).toMatch(/EVAL.*argument/s);
    expect(stack.stats.metrics().get('get')).toMatchObject({ calls: 1, rejected: 1 });
    expect(stack.stats.metrics().get('eval')).toMatchObject({ calls: 1, failed: 1 });
    expect([...stack.stats.errors()]).toEqual([['ERR', 1]]);
    expect(warning.mock.calls.map(([text]) => text)).toEqual(['a 1']);
  });
});

it("delivers many messages in order, before the client's next one", async () => {
  const stack = new Stack();
  const listener = stack.connect();
  await send(stack, listener, 'SUBSCRIBE', 'c');
  await stack.askAll(
    ['EVAL', "for i = 0, 4999 do redis.call('publish', 'c', 'm' .. i) end", 0],
    ['PUBLISH', 'c', 'm5000'],
  );
  const received = await send(stack, listener, 'PING');
  expect(received.match(/m\d+/g)).toEqual(Array.from({ length: 5001 }, (_, i) => `m${i}`));
});

it('answers every acceptor command that scripts may call', async () => {
  const stack = new Stack();
  for (const { name, arity, place, flags, internal } of COMMANDS) {
    // All of INFO needs a real server.
    if (place !== 'acceptor' || internal || flags.has('noscript') || name === 'info') continue;
    const words = Array.from({ length: Math.abs(arity) }, (_, i) => name.split('|')[i] ?? '0');
    expect(await stack.ask('EVAL', 'redis.pcall(unpack(ARGV)) return 1', 0, ...words), name).toBe(':1\r\n');
  }
});

it('keeps a bounded number of error codes', async () => {
  const stack = new Stack();
  await stack.askAll(...Array.from({ length: 200 }, (_, i) => ['EVAL', 'return {err = ARGV[1]}', 0, `E:${i} x`]));
  expect(stack.stats.errors().get('E_0')).toBe(1);
  expect(stack.stats.errors().get('ERR')).toBe(200 - 128);
});
