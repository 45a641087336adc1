import { expect, it } from 'vitest';
import { callsOf, usedKeys } from '../../../../../src/coordinator/transactions/runner/declared-keys.js';

it.each([
  'return 1',
  "#!lua\nif redis.call('get', KEYS[1]) == ARGV[1] then return server.pcall('DEL', KEYS[1]) end",
  "local key = KEYS[1] local function add(n) return redis.call('INCRBY', key, n) end return add(1)",
  "for i = 1, #KEYS do redis.call('HSET', KEYS[i], unpack(ARGV)) end return redis.status_reply('OK')",
  "redis.call('MSET', KEYS[1], 'a', KEYS[2], 'b') redis.call('PUBLISH', ARGV[1], redis.call('TIME')[1])",
])('accepts %s', (source) => {
  expect(callsOf({ sha: '', source })).toBeDefined();
});

it.each([
  "redis.call('GET', ARGV[1])",
  "redis.call('GET', KEYS[1] .. ':x')",
  'redis.call(ARGV[1], KEYS[1])',
  "redis.call('RENAME', KEYS[1], 'x')",
  "redis.call('DEL', KEYS[1], 'x')",
  "redis.call('MSET', KEYS[1], unpack(ARGV))",
  "redis.call('ZUNIONSTORE', KEYS[1], 1, 'x')",
  "redis.call('SET', KEYS[1], redis.call('GET', 'x'))",
  "redis.call('GET', KEYS[redis.call('INCR', 'x')])",
  "redis.call('SORT', KEYS[1], 'GET', '*')",
  "redis.call('OBJECT', 'ENCODING', 'x')",
  "redis.call('SCAN', 0)",
  "redis.call('SELECT', 1)",
  "KEYS[1] = 'x' redis.call('GET', KEYS[1])",
  "table.insert(KEYS, 'x') redis.call('GET', KEYS[1])",
  "local KEYS = ARGV redis.call('GET', KEYS[1])",
  "local key = KEYS[1] for i = 1, 2 do redis.call('GET', key) key = 'x' end",
  "local call = redis.call call('GET', 'x')",
  "pcall(redis.call, 'GET', 'x')",
  "redis[ARGV[1]]('GET', 'x')",
  "_G.redis.call('GET', 'x')",
  'loadstring(ARGV[1])()',
  "return { a = function() return redis.call('GET', 'x') end }",
  'syntax error',
])('doubts %s', (source) => {
  expect(callsOf({ sha: '', source })).toBeUndefined();
});

it.each([
  ["local limit = tonumber(KEYS[2]) return redis.call('SET', KEYS[1], limit, 'EX', KEYS[3])", [1]],
  ["local a, b = KEYS[3], KEYS[2] return redis.call('MGET', a, KEYS[1]) .. b", [3, 1]],
  ["redis.call('GET', KEYS[1]) for i = 2, #KEYS do redis.call('DEL', KEYS[i]) end", 'any'],
  ["local key = KEYS[ARGV[1] + 0] return redis.call('GET', key)", 'any'],
  ["return redis.call('GET', KEYS[1] .. ':x')", undefined],
])('tells which of KEYS are used as keys: %s', (source, used) => {
  expect(usedKeys({ sha: '', source })).toEqual(used);
});
