/** What a host relies on: supervision, isolation of runs, change detection and the debug hook. */

import { describe, expect, it } from 'vitest';
import {
  bytesUsed,
  call,
  compile,
  freeze,
  type LuaFunction,
  stepsUsed,
  watch,
} from '../../../../src/coordinator/lua/index.js';
import { budget, evaluate, execute, newRealm, OverBudget } from '../../../support/lua/language/evaluate.js';
import { list, WIDE } from '../../../support/lua/language/large.js';

const PROBE = 'return tostring({}), coroutine.running(), getfenv(0) == _G, pcall(error, "x", 2)';
const FRESH = { values: ['table: 0x000000000001', undefined, true, false, 'user_script:1: x'] };

describe('the supervisor', () => {
  it.each([
    'while true do end',
    'repeat until false',
    'for i = 1, 1, 0 do end',
    'for k in type, 1 do end',
    'local function f() return f() end f()',
    'pcall(function() while true do end end)',
    'xpcall(error, function() while true do end end)',
    'load(math.random)',
    'local s = ("x"):rep(1e5) local t, u = setmetatable({}, {__eq = s}), setmetatable({}, {__eq = s:sub(2) .. 1}) ' +
      'for i = 1, 99 do s = t == u end',
    'tostring({}) setfenv(0, {}) coroutine.resume(coroutine.create(function() while true do end end))',
  ])('ends %s', (source) => {
    expect(() => evaluate(source, { supervisor: budget(10_000) })).toThrow(OverBudget);
    expect(evaluate(PROBE)).toEqual(FRESH);
  });

  it.each([
    't[i] = i',
    't[-i] = i',
    't = {t}',
    'local u = t t = function() return u end',
    'if i < 25 then s = s .. s end',
    'if i < 50 then unpack(t, 1, 7000) end',
    'if i < 50 then s:rep(7000):byte(1, -1) end',
    'if i < 3000 then s = s .. "x" t[i] = s end',
  ])('sees the memory of %s', (body) => {
    const source = `local t, s = {}, 'x' for i = 1, 1e5 do ${body} end`;
    expect(() => evaluate(source, { supervisor: budget(1e8, 1e6) })).toThrow(OverBudget);
  });

  it.each([
    's = s .. "x"',
    't[i] = i t[i - 3] = nil',
    't[-i] = i t[1024 - i] = nil',
    't[20001 - i] = i',
    't[#t + 1] = i t["k" .. i] = i t["k" .. i] = nil',
  ])('charges a constant for each %s', (body) => {
    evaluate(`local t, s = {}, '' for i = 1, 20000 do ${body} end return s`);
    expect(stepsUsed() / 20_000).toBeLessThan(100);
    expect(bytesUsed() / 20_000).toBeLessThan(300);
  });
});

it('passes an overflow of the JavaScript stack to the host', () => {
  const realm = newRealm();
  const overflow = (): number => overflow() + 1;
  realm.globals.set('overflow', overflow);
  expect(() => evaluate('coroutine.wrap(function() pcall(overflow) end)()', { realm })).toThrow(RangeError);
  expect(evaluate(PROBE, { realm })).toEqual(FRESH);
});

describe('a host with a small stack', () => {
  const supervisor = {
    ...budget(1e8),
    beforeDeepCall(): never {
      throw new Error('deep');
    },
  };
  const recurse = (body: string): string => `local function f(n, ...) ${body} if n > 0 then f(n - 1, ...) end end`;

  it.each([
    ['calls', `${recurse('')} f(N)`, 70, 100],
    ['large frames', `${recurse(WIDE)} f(N)`, 2, 10],
    ['arguments', `${recurse('')} f(N, unpack({}, 1, 7000))`, 0, 1],
    ['native calls', `pcall(unpack({${list(150, () => 'pcall')}}, 1, N))`, 50, 150],
    ['resumes', 'local function f(n) if n > 0 then coroutine.wrap(f)(n - 1) end end f(N)', 3, 10],
    ['JSON text', "cjson.decode(('['):rep(N))", 50, 300],
    ['JSON values', 'local t for i = 1, N do t = {t} end cjson.encode(t)', 50, 300],
    ['MessagePack arrays', 'cmsgpack.unpack(string.char(145):rep(N))', 50, 300],
    ['MessagePack maps', 'cmsgpack.unpack(string.char(129):rep(N))', 50, 300],
  ])('can stop nested %s in time', (_, source, shallow, deep) => {
    evaluate(`local N = ${shallow} ${source}`, { supervisor });
    expect(() => evaluate(`local N = ${deep} ${source}`, { supervisor })).toThrow('deep');
  });
});

it('reports the size of a compilation by length and by tokens', () => {
  const onSize = (size: number): void => {
    if (size > 10_000) throw new OverBudget();
  };
  compile(' '.repeat(9000), '@s', { onSize });
  for (const source of [' '.repeat(11_000), 'a()'.repeat(1000)])
    expect(() => compile(source, '@s', { onSize })).toThrow(OverBudget);
});

it('finds very long keys among others', () => {
  const source = `local s, t = ('x'):rep(2e4), {} for i = 1, 40 do t[s .. i], t[-i] = i, i t[s .. i - 20] = nil end
    return t[s .. 20], t[s .. 21], t[s .. 40], t[-40]`;
  expect(evaluate(source)).toEqual({ values: [undefined, 21, 40, 40] });
});

it.each(['x = 1', 'string.len = 1', 'rawset(_G, 1, 1)', 'setmetatable(math, {})'])('refuses %s if frozen', (source) => {
  const realm = newRealm();
  freeze(realm.globals);
  expect(evaluate(source, { realm })).toEqual({ error: expect.stringContaining('Attempt to modify a readonly table') });
});

describe('a chunk with hoisted functions', () => {
  it('starts each run with new variables', () => {
    const source = `local n, s, unset = 0, ''
      local function add() n = n + 1 s = s .. n unset = (unset or 0) + 1 end
      local made = {}
      for i = 1, 2 do local own = i made[i] = function() add() return own end end
      return made[1](), made[2](), s, unset`;
    const { load } = compile(source, '@s', { once: true });
    for (let run = 0; run < 2; run++) expect(execute(load)).toEqual({ values: [1, 2, '12', 2] });
  });

  it('keeps its variables until the run ends, and no longer', () => {
    const { load } = compile('local t = 7 return function() return t end', '@s', { once: true });
    let read: LuaFunction;
    const first = execute(() => () => {
      read = call(load()) as LuaFunction;
      return call(read);
    });
    expect(first).toEqual({ values: [7] });
    expect(execute(() => read)).toEqual({ values: [undefined] });
  });
});

it('gives each run of a chunk a new environment', () => {
  const { load } = compile('local before = x setfenv(1, {x = 1}) return before, x', '@s');
  for (let run = 0; run < 2; run++) expect(execute(load)).toEqual({ values: [undefined, 1] });
});

it.each([
  ['local a, u = n + t.x, {} u[1] = t; (function() a = 2 end)()', false],
  ['n = n + 1', true],
  ['n = n .. 1', true],
  ['t.x = 2', true],
  ['for i = 1, 1 do t[i] = 2 end', true],
  ['table.remove(t)', true],
  ['setmetatable(t, {})', true],
  ['setfenv(1, {})', true],
  ['resume()', true],
])('notices whether %s changes kept values', (body, changes) => {
  const extra = body === 'resume()' ? 'local resume = coroutine.wrap(function() end)' : '';
  const chunk = compile(`local n, t = 0, {1, x = 1} ${extra} return function() ${body} end`, '@s', { watched: true });
  let kept: LuaFunction;
  execute(() => () => {
    watch.loading = true;
    kept = call(chunk.load()) as LuaFunction;
    return undefined;
  });
  expect(execute(() => kept)).toEqual({ values: [] });
  expect(watch.changed).toBe(changes);
});

it('shows the debugger each statement and its variables', () => {
  const seen: string[] = [];
  evaluate('local a = 1\nfor i = 5, 5 do\n(function(b)\nreturn a\nend)(2) end\nreturn', {
    debug: (line, depth, variables) => seen.push(`${line}/${depth} ${variables().join(' ')}`),
  });
  expect(seen).toEqual(['1/2 ', '2/2 a,1', '3/2 a,1 i,5', '4/3 a,1 b,2', '6/2 a,1']);
});
