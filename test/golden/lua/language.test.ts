/**
 * Replicas and replays run logged scripts again, so what Lua leaves open, and what a script costs, is part of the
 * stored format. A change to these records needs a new feature level.
 */
import { expect, it } from 'vitest';
import { bytesUsed, compile, stepsUsed } from '../../../src/coordinator/lua/index.js';
import { execute } from '../../support/lua/language/evaluate.js';

const KEYS = "local s = '' for k in pairs(t) do s = s .. tostring(k) .. ' ' end return s, #t";

const PROGRAMS = {
  loops: 'local n = 0 for i = 1, 99 do while n < i do n = n + 1 end repeat until n ^ 2 end return n',
  calls: 'local function f(n) return n < 2 and n or f(n - 1) + f(n - 2) end return f(12)',
  'tail calls': 'local function f(n, ...) if n > 0 then return f(n - 1, n, ...) end return #{...} end return f(200)',
  strings: "local s, t = '', {} for i = 1, 200 do s = s .. i / 4 t[s] = s < s .. 'x' end return #s + '1'",
  order: `local t = {1, z = 1, y = nil, a = 2} t.y = 1 t[9] = 1 t[2] = 1 t.z = nil t[t] = 1 t.z = 1 ${KEYS}`,
  holes: `local t = {} for i = 1, 200 do t[i * 7 % 23] = i % 3 > 0 or nil end ${KEYS}`,
  metatables: `local t = {x = 1} for i = 1, 5 do t = setmetatable({}, {__index = t, __newindex = t}) end
    t.y = t.x return t.y, ('x').y`,
  errors: 'return xpcall(function() return {} .. 1 end, type)',
  depth: 'local n = 0 local function f() n = n + 1 f() end coroutine.resume(coroutine.create(f)) return n',
  'native depth': 'local n = 0 local function f() n = n + 1 pcall(f) end f() return n',
  coroutines: 'for i in coroutine.wrap(function() for i = 1, 9 do coroutine.yield(i) end end) do end',
  'long keys': "local s, t = ('x'):rep(2e4), {} for i = 1, 20 do t[s .. i] = i end return t[s .. 20]",
  lists: "return select('#', unpack({('x'):rep(100):byte(1, -1)}))",
  loadstring: "return loadstring('return collectgarbage(...)')('count'), gcinfo(), tostring(type)",
};

it('keeps results, steps and bytes, whatever ran before and however often the host checks', async () => {
  const records = Object.entries(PROGRAMS).map(([name, source]) => {
    const { load } = compile(source, '@user_script', { once: true });
    const runs = [1e6, 7, 1].map((interval) => {
      const outcome = execute(load, { supervisor: { interval, maxBytes: interval, check(): void {} } });
      return `${name}: ${stepsUsed()} steps, ${bytesUsed()} bytes, ${JSON.stringify(outcome)}\n`;
    });
    return [...new Set(runs)].join('');
  });
  await expect(records.join('')).toMatchFileSnapshot('language.txt');
});
