/** FUNCTION and FCALL on a running server. */
import { describe, expect, it } from 'vitest';
import { library } from '../../support/functions.js';
import { useSavingServers } from '../../support/saving-servers.js';

const { start, newDirectory } = useSavingServers();
/** Too long to finish on the acceptor. */
const LONG_LOOP = 'for i = 1, 1e6 do end';

describe.each([
  { shards: 1, appendonly: false },
  { shards: 4, appendonly: true },
])('%o', (options) => {
  it('fails a call that changes the state of its library, before its further writes', async () => {
    const client = (await start({ ...options, dir: newDirectory() })).server.client();
    for (const [preamble, change] of [
      ['local n = 0', 'n = n + 1'],
      ['local n', 'n = (n or 0) + 1'],
      ["local n = ''", "n = n .. '1'"],
      ['local on = false', 'on = not on local n = 1'],
      ['local t = {n = 1}', 'local n = t.n t.n = nil'],
      ['local t = {n = 1}', "rawset(t, 'n', 2) local n = 1"],
      ['local t', 't = t or {inner = {n = 0}} t.inner.n = t.inner.n + 1 local n = 1'],
      ['local t = {1, 2}', 'local n = table.remove(t, 1)'],
      ['local t = {{0}}', 't[1][1] = t[1][1] + 1 local n = t[1][1]'],
      ['local t = {}', 'table.insert(t, 1) local n = #t'],
      ['local t = {2, 1}', 'local n = t[2] table.sort(t)'],
      ['local t = {}', 'local n = t.x or 1 setmetatable(t, {__index = {x = 2}})'],
      ['local f = (function() local k = 0 return function() k = k + 1 return k end end)()', 'local n = f()'],
      ["local f = ('123'):gmatch('.')", 'local n = f()'],
      [`local n = 0 ${LONG_LOOP}`, 'n = n + 1'],
      ['local n = 0', `n = n + 1 ${LONG_LOOP}`],
    ]) {
      await client.call('DEL', 'sum');
      await client.call(
        'FUNCTION',
        'LOAD',
        'REPLACE',
        library('f', `${change} return redis.call('INCRBY', keys[1], n)`, preamble),
      );
      for (const _ of [1, 2])
        await expect(client.call('FCALL', 'F', 1, 'sum'), change).rejects.toThrow('keep state in keys');
      expect(await client.call('EXISTS', 'sum')).toBe(0);
    }
  });

  it('allows memos, lazy set-up and variables of its own, and starts every call from the state after the load', async () => {
    const client = (await start({ ...options, dir: newDirectory() })).server.client();
    for (const [preamble, body] of [
      ['local memo = {}', 'local isNew = memo.x == nil memo.x = memo.x or 7 return isNew and memo.x'],
      ['local floor', 'local isNew = floor == nil floor = floor or math.floor return isNew and floor(7.5)'],
      ['local t = {7}', 'local own = {t[1]} own[1] = 2 t[1] = 7 return t[1]'],
      ['local n = 6 local function add() n = n + 1 end add()', 'local k = 0; (function() k = k + n end)() return k'],
    ] as const) {
      await client.call('FUNCTION', 'LOAD', 'REPLACE', library('f', body, preamble));
      for (const _ of [1, 2]) expect(await client.call('FCALL', 'f', 0), body).toBe(7);
    }
  });

  it('keeps the order of loads and calls in a pipeline', async () => {
    const client = (await start({ ...options, dir: newDirectory() })).server.client();
    const replies = [1, 2].flatMap((n) => [
      client.call('FUNCTION', 'LOAD', 'REPLACE', library('f', `return redis.call('INCRBY', 'k', ${n})`)),
      client.call('FCALL', 'f', 0),
    ]);
    expect(await Promise.all([...replies, client.call('FUNCTION', 'DELETE', 'f')])).toEqual(['f', 1, 'f', 3, 'OK']);
    await expect(client.call('FCALL', 'f', 0)).rejects.toThrow('ERR Function not found');
  });
});

it('keeps the old library if the new one is invalid', async () => {
  const client = (await start()).server.client();
  await client.call('FUNCTION', 'LOAD', library('f', 'return 1'));
  await client.call('FUNCTION', 'LOAD', library('other', 'return 1'));
  await expect(client.call('FUNCTION', 'LOAD', library('f', 'return 1'))).rejects.toThrow("Library 'f' already exists");
  for (const [preamble, error] of [
    ['if', 'Error compiling function: user_function:3:'],
    ["redis.call('PING')", "nonexistent global variable 'call'"],
    ['local x = math.pi', "user_function:2: Script attempted to access nonexistent global variable 'math'"],
    ['x = 1', 'readonly table'],
    ['while true do end', 'FUNCTION LOAD timeout'],
    ["local s = ('x'):rep(4e8)", 'not enough memory'],
    ['local function r() return 1 + r() end r()', 'stack overflow'],
    ["for i = 1, 1e5 do redis.register_function('g' .. i, function() end) end", 'Too many functions'],
    ["redis.register_function('OTHER', function() end)", 'Function OTHER already exists'],
    ["redis.register_function{function_name = 'g', callback = function() end, flags = {'x'}}", 'unknown flag given'],
    ['do return end', 'No functions registered'],
  ]) {
    await expect(client.call('FUNCTION', 'LOAD', 'REPLACE', library('f', 'return 2', preamble))).rejects.toThrow(error);
  }
  expect(await client.call('FCALL', 'f', 0)).toBe(1);
});

it('applies flags, logs, and names the function in the slow log', async () => {
  const lines: string[] = [];
  const { server, client } = await start({ slowlogLogSlowerThan: 0, onLog: (line) => lines.push(line) });
  const reader = `local log = redis.log log(3, 'at load')
    redis.register_function{function_name = 'read', flags = {'no-writes'}, description = 'é',
      callback = function(_, args) log(3, 'at call') return redis.call(unpack(args)) end}`;
  await server.client().call('FUNCTION', 'LOAD', library('write', 'return 1', reader));
  expect(await client.call('FCALL_RO', 'read', 0, 'EXISTS', 'k')).toBe(0);
  expect(String(await client.call('SLOWLOG', 'GET', 1))).toMatch(/fcall_ro,read,0/i);
  expect(lines.join().match(/at (load|call)/g)).toEqual(['at load', 'at call']);
  await expect(server.client().call('FCALL', 'read', 0, 'DEL', 'k')).rejects.toThrow('Write commands are not allowed');
  await expect(server.client().call('FCALL_RO', 'write', 0)).rejects.toThrow('with write flag');
  expect(await client.call('FUNCTION', 'LIST', 'LIBRARYNAME', 'x*')).toEqual([]);
  expect(String(await client.call('FUNCTION', 'LIST', 'LIBRARYNAME', 'W*'))).toContain('flags,no-writes,name,write');
  expect(await client.call('INFO', 'memory')).toContain('number_of_functions:2\r\nnumber_of_libraries:1');
});

it('lets a call change its library below feature level 11, as the nodes of an older release do', async () => {
  const { client } = await start({ appendonly: true, maxFeatureLevel: 10, dir: newDirectory() });
  await client.call('FUNCTION', 'LOAD', library('f', 'n = n + 1 return n', 'local n = 0'));
  for (const _ of [1, 2]) expect(await client.call('FCALL', 'f', 0)).toBe(1);
});
