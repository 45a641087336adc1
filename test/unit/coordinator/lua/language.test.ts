/** The language and its limits, against the reference Lua, in all forms of generated code. */
import { describe, expect, it } from 'vitest';
import { LANGUAGE_CASES } from '../../../support/lua/language/cases.js';
import { evaluate } from '../../../support/lua/language/evaluate.js';
import { runOracle } from '../../../support/lua/oracle.js';

function compare(source: string): void {
  const expected = runOracle(source);
  expect(evaluate(source)).toEqual(expected);
  expect(evaluate(source, { once: true })).toEqual(expected);
  expect(evaluate(source, { dynamic: true })).toEqual(expected);
}

function names(prefix: string, count: number): string {
  return Array.from({ length: count }, (_, i) => prefix + i).join(',');
}

describe.each(Object.entries(LANGUAGE_CASES))('%s', (_, cases) => {
  it.each(cases)('%s', compare);
});

it.each(
  Object.entries({
    '200 locals': `local ${names('a', 200)} = 1 return a0`,
    '201 locals': `local ${names('a', 201)}`,
    'hidden locals': `local ${names('a', 197)} for i = 1, 2 do end`,
    '60 upvalues': `local ${names('a', 60)} return function() return ${names('a', 60)} end`,
    '61 upvalues': `local ${names('a', 61)} return function() return ${names('a', 61)} end`,
    'many arguments': `return select('#'${',1'.repeat(240)})`,
    'too many arguments': `f(1${',1'.repeat(300)})`,
    'too many targets': `${names('a', 250)} = 1`,
    'deep parentheses': `return ${'('.repeat(198)}1${')'.repeat(198)}`,
    'too deep parentheses': `return ${'('.repeat(199)}1${')'.repeat(199)}`,
    'deep functions': `${'return (function() '.repeat(65)}return 1${' end)()'.repeat(65)}`,
    'deep function statements': `${'function f() '.repeat(195)}${' end f() '.repeat(195)}`,
    'deep loops': `${'repeat '.repeat(195)}${'until true '.repeat(195)}`,
    'too deep tables': `return ${'{'.repeat(100_000)}`,
    'a long concatenation': `return 1${' .. 1'.repeat(300)}`,
    'a long sum': `local a = 1 return a${' + a'.repeat(10_000)}`,
    'a long chain': `local t = {} function t.f() return t end return t${'.f()'.repeat(4000)}`,
    'a long condition': `local a return a${' or a'.repeat(5000)} or 1`,
    'many branches': `local a if a then ${'elseif a then '.repeat(5000)} else return 1 end`,
    'a large constructor': `local a = 1 local t = {${'-a,'.repeat(1020)} [7] = 7, unpack{1, 2}} return #t, t[7]`,
  }),
)('%s', (_, source) => compare(source));

it('refuses huge sources and bytecode', () => {
  expect(evaluate(' '.repeat(2 ** 24 + 1))).toEqual({ error: 'user_script:1: chunk has more than 16777216 bytes' });
  expect(evaluate(`return {${'1,'.repeat(125_000)}}`)).toEqual({
    error: 'user_script:1: chunk has more than 250000 tokens',
  });
  expect(evaluate('\x1bLuaQ')).toEqual({ error: "user_script:1: unexpected symbol near 'char(27)'" });
});

it('allows [[ within a long string or comment, unlike the reference Lua', () => {
  expect(evaluate('--[[ old\n--[[ older ]]\nreturn [[a[[b]]')).toEqual(evaluate('return "a[[b"'));
});
