import { expect, it } from 'vitest';
import { Stack } from '../../../../support/stack.js';

/** The replies of Redis 8.8, with | for a line end. */
const CASES: readonly (readonly [script: string, resp2: string, resp3?: string])[] = [
  ['return', '$-1|', '_|'],
  ['return 1, 2', ':1|'],
  [
    'return {3.99, -3.99, -0.5, 2^53, -2^63, 2^63, 0/0}',
    '*7|:3|:-3|:0|:9007199254740992|:-9223372036854775808|:-9223372036854775808|:-9223372036854775808|',
  ],
  ["return {true, false, 'a\\0\\r\\n\\255', {}, type}", '*5|:1|$-1|$5|a\u0000|ÿ|*0|$-1|', '*5|:1|_|$5|a\u0000|ÿ|*0|_|'],
  ['return {1, nil, 3}', '*1|:1|'],
  ['redis.setresp(3) return {true, false}', '*2|:1|:0|', '*2|#t|#f|'],
  ["return {ok = 'a\\r\\nb\\0c'}", '+a  b|'],
  ["return {err = 'MY a\\nb\\r\\n', ok = 'x'}", '-MY a b|'],
  ["return {{err = 'x'}, {err = 1}, {ok = 1, 2}}", '*3|-x|*0|*1|:2|'],
  [
    'return {{double = 1.5}, {double = -1/0}, {double = 1e300}}',
    '*3|$3|1.5|$4|-inf|$6|1e+300|',
    '*3|,1.5|,-inf|,1e+300|',
  ],
  ["return {big_number = '1\\r\\n2'}", '$4|1  2|', '(1  2|'],
  ["return {verbatim_string = {format = 'md', string = 'a'}}", '$1|a|', '=5|md :a|'],
  ['return {{map = {a = {1}}}, {set = {b = false}}}', '*2|*2|$1|a|*1|:1|*1|$1|b|', '*2|%1|$1|a|*1|:1|~1|$1|b|'],
  ['return setmetatable({}, {__index = function() return 1 end})', '*0|'],
  ['local t = {1} return {t, t}', '*2|*1|:1|*1|:1|'],
  ["return {redis.error_reply('x'), redis.error_reply('-A b\\n'), redis.error_reply('')}", '*3|-ERR x|-A b|-ERR |'],
  ["return {redis.status_reply('x'), redis.status_reply(1)}", '*2|+x|-ERR wrong number or type of arguments|'],
  [
    "return {redis.call('get', 'none'), redis.call('ping').ok, redis.call('lpop', 'none', 1)}",
    '*3|$-1|$4|PONG|$-1|',
    '*3|_|$4|PONG|_|',
  ],
  ["return redis.call('incrby', 'n', '-9007199254740995')", ':-9007199254740996|'],
  ["redis.setresp(3) return type(redis.call('get', 'none'))", '$3|nil|'],
  [
    "redis.setresp(3) redis.call('hset', 'h', 'f', 1) return redis.call('hgetall', 'h')",
    '*2|$1|f|$1|1|',
    '%1|$1|f|$1|1|',
  ],
  ["redis.setresp(3) redis.call('sadd', 's', 'm') return redis.call('smembers', 's').set.m", ':1|', '#t|'],
  ["redis.setresp(3) return redis.call('zincrby', 'z', -1/0, 'm')", '$4|-inf|', ',-inf|'],
  ["redis.setresp(3) return redis.call('info', 'cluster').verbatim_string.format", '$3|txt|'],
  [
    "return {redis.call('echo', 0.1), redis.call('echo', 1e8), redis.call('echo', 2^62)}",
    '*3|$3|0.1|$9|100000000|$19|4611686018427387904|',
  ],
  ["return {redis.call('echo', 1e19), redis.call('echo', 1e-7), redis.call('echo', -0)}", '*3|$5|1e+19|$4|1e-7|$1|0|'],
  ["return {redis.call('echo', 0.000123), redis.call('echo', 12345.1234567)}", '*2|$8|0.000123|$16|1.23451234567e+4|'],
  [
    "return {redis.call('echo', 2^64), redis.call('echo', 1700000000000.5)}",
    '*2|$20|18446744073709552000|$15|1700000000000.5|',
  ],
  ["return {redis.call('blpop', 'none', 0), redis.call('wait', 1, 0)}", '*2|$-1|:0|', '*2|_|:0|'],
  ["redis.call('set', 1, 2) return redis.call('OBJECT', 'Encoding', 1)", '$3|int|'],
  ['return redis.pcall()', '-ERR Please specify at least one argument for this redis lib call|'],
  ["return redis.pcall('get', {})", '-ERR Lua redis lib command arguments must be strings or integers|'],
  ["return redis.pcall('get')", '-ERR Wrong number of args calling Redis command from script|'],
  ["return redis.pcall('object')", '-ERR Wrong number of args calling Redis command from script|'],
  ["return redis.pcall('object', 'nothing')", '-ERR Unknown Redis command called from script|'],
  ["return redis.pcall('config', 'get', 'port')", '-ERR This Redis command is not allowed from script|'],
  ["return redis.pcall('eval', 'return 1', 0)", '-ERR This Redis command is not allowed from script|'],
  ["return redis.pcall('select', 16)", '-ERR DB index is out of range|'],
  [
    "return {pcall(redis.call, 'incrby', 'n', 'x')}",
    '*2|$-1|$43|ERR value is not an integer or out of range|',
    '*2|_|$43|ERR value is not an integer or out of range|',
  ],
  [
    'return {pcall(redis.setresp, 4)}',
    '*2|$-1|$32|ERR RESP version must be 2 or 3.|',
    '*2|_|$32|ERR RESP version must be 2 or 3.|',
  ],
  [
    'return {pcall(redis.set_repl, 4)}',
    '*2|$-1|$81|ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.|',
    '*2|_|$81|ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.|',
  ],
  [
    'return {pcall(redis.log, 1)}',
    '*2|$-1|$47|ERR redis.log() requires two arguments or more.|',
    '*2|_|$47|ERR redis.log() requires two arguments or more.|',
  ],
  [
    "return {pcall(redis.acl_check_cmd, 'nothing')}",
    '*2|$-1|$51|ERR Invalid command passed to redis.acl_check_cmd()|',
    '*2|_|$51|ERR Invalid command passed to redis.acl_check_cmd()|',
  ],
  [
    "return {pcall(redis.acl_check_cmd, 'get')}",
    '*2|$-1|$50|ERR Wrong number of args for redis.acl_check_cmd()|',
    '*2|_|$50|ERR Wrong number of args for redis.acl_check_cmd()|',
  ],
  [
    "return {redis.acl_check_cmd('get', 'a'), redis.replicate_commands(), redis.breakpoint()}",
    '*3|:1|:1|$-1|',
    '*3|:1|:1|_|',
  ],
  ["return redis.sha1hex('\\255')", '$40|85e53271e14006f0265921d02d4d736cdc580b0b|'],
  [
    'return {pcall(function() return x end)}',
    "*2|$-1|$73|user_script:1: Script attempted to access nonexistent global variable 'x'|",
    "*2|_|$73|user_script:1: Script attempted to access nonexistent global variable 'x'|",
  ],
  [
    'return {pcall(function() x = 1 end)}',
    '*2|$-1|$49|user_script:1: Attempt to modify a readonly table|',
    '*2|_|$49|user_script:1: Attempt to modify a readonly table|',
  ],
  [
    'return {pcall(function() redis.call = nil end)}',
    '*2|$-1|$49|user_script:1: Attempt to modify a readonly table|',
    '*2|_|$49|user_script:1: Attempt to modify a readonly table|',
  ],
  [
    "return {pcall(function() getmetatable('').__index = nil end)}",
    '*2|$-1|$49|user_script:1: Attempt to modify a readonly table|',
    '*2|_|$49|user_script:1: Attempt to modify a readonly table|',
  ],
  ['return +', "-ERR Error compiling script (new function): user_script:1: unexpected symbol near '+'|"],
];

const stack = new Stack({ shards: 2 });

it.for(CASES)('%s', async ([script, resp2, resp3 = resp2]) => {
  for (const [protocol, expected] of [
    [2, resp2],
    [3, resp3],
  ] as const) {
    await stack.askAll(['HELLO', protocol], ['FLUSHALL']);
    expect((await stack.ask('EVAL', script, 0)).replaceAll('\r\n', '|')).toBe(expected);
  }
});

it('cuts a cycle where it closes', async () => {
  const cut = '-ERR reached lua stack limit\r\n';
  expect(await stack.ask('EVAL', 'local t = {} t[1] = t t[2] = t return t', 0)).toBe(`*2\r\n${cut}${cut}`);
});

it('cuts a result that is nested too deeply', async () => {
  const client = stack.connect();
  client.send(Buffer.from('EVAL "local t = {} for i = 1, 9000 do t = {t} end return t" 0\r\n'));
  await stack.settle();
  expect(`${client.takeBytes()}`).toBe(`${'*1\r\n'.repeat(7990)}-ERR reached lua stack limit\r\n`);
});

it('passes long values and many arguments through', async () => {
  const long = 'ab\xff'.repeat(400_000);
  const script = "redis.call('set', KEYS[1], ARGV[1]) return {redis.call('get', KEYS[1]), #ARGV}";
  const reply = await stack.ask('EVAL', script, 1, 'k', long, ...new Array<string>(5000).fill('x'));
  expect(reply === `*2\r\n$${long.length}\r\n${long}\r\n:5001\r\n`).toBe(true);
});
