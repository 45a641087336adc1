/** What the model of the fuzzer does not cover: syntax, numbers, patterns, limits and full memory. */
import { describe, expect, it } from 'vitest';
import { JSON_DEPTH_MAX, JSON_MATCHES_MAX, JSON_PATH_MAX, JSON_SIZE_MAX } from '../../../../src/engine/layout/json.js';
import { inTinySteps } from '../../../support/json-slices.js';
import { Random } from '../../../support/random.js';
import { type Arg, bulkBytes } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

/** `call` sends strings as UTF-8, and returns a string's text or else the reply's line. */
function open(options: StackOptions = { maxmemory: 1024 ** 3 }) {
  const stack = new Stack(options);
  const call = async (...args: Arg[]): Promise<string> => {
    const reply = await stack.ask(...args.map((arg) => (typeof arg === 'string' ? Buffer.from(arg) : arg)));
    return /^\$\d/.test(reply) ? String(bulkBytes(Buffer.from(reply, 'latin1'))) : reply.trimEnd();
  };
  const stored = async (text: Arg): Promise<string> => {
    const reply = await call('JSON.SET', 'k', '$', text);
    return reply === '+OK' ? call('JSON.GET', 'k') : reply;
  };
  return { stack, call, stored };
}

const MODES = [
  ['at once', () => {}],
  ['in tiny steps', inTinySteps],
] as const;

const nested = (depth: number, inner = ''): string => `${'['.repeat(depth)}${inner}${']'.repeat(depth)}`;
const objectOf = (keys: readonly string[], value: unknown): string =>
  JSON.stringify(Object.fromEntries(keys.map((key) => [key, value])));

describe.each(MODES)('a text, %s', (_, setMode) => {
  const { stack, stored } = open();
  setMode(stack);

  it.each([
    [' { "b" : 1 ,\r\n\t"a" : [ ] } ', '{"b":1,"a":[]}'],
    ['{"a":1,"b":{"x":1,"x":2},"\\u0061":[3]}', '{"a":[3],"b":{"x":2}}'],
    ['"\\u00E9\\/\\ud83d\\ude00\\u000A\\u001F\\u0022\x7f"', '"é/😀\\n\\u001f\\"\x7f"'],
    ['[-9223372036854775808,18446744073709551615]', '[-9223372036854775808,18446744073709551615]'],
    ['[-9223372036854775809,18446744073709551616]', '[-9.223372036854776e18,1.8446744073709552e19]'],
    ['[-0,0e0,1.50,1E2,1e15,1e16,1e23,1e-5,1e-6]', '[-0.0,0.0,1.5,100.0,1000000000000000.0,1e16,1e23,0.00001,1e-6]'],
    ['[1e-999,5e-324,0.1000000000000000055511151231257827]', '[0.0,5e-324,0.1]'],
  ])('%j is stored as %j', async (text, normalized) => expect(await stored(text)).toBe(normalized));

  it.each([
    ['', 0],
    ['[1,]', 3],
    ['{"a":1}}', 7],
    ['{a:1}', 1],
    ['-', 1],
    ['1e', 2],
    ['tru', 0],
    ['"a', 2],
    ['"\x01"', 1],
    ['\x01aaaaaaab', 0],
    ['"\\ud800"', 1],
    ['"\\udc00\\ud800"', 1],
    ['"\xc0\x80"', 1],
    ['"\xed\xa0\x80"', 1],
    ['"\xf4\x90\x80\x80"', 1],
    ['"\xe2\x82', 1],
    ['[1e999]', 1],
  ])('%j is refused at offset %i', async (text, offset) => {
    expect(await stored(Buffer.from(text, 'latin1'))).toMatch(new RegExp(`^-ERR invalid JSON.* at offset ${offset}$`));
  });

  it('keeps every double', async () => {
    const bytes = new Random(1).bytes(80_000);
    const any = Array.from({ length: 10_000 }, (_, i) => bytes.readDoubleLE(i * 8)).filter(Number.isFinite);
    const doubles = [...any, ...any.map((x, i) => (x % 1) + i / 7)];
    expect(JSON.parse(await stored(`[${doubles.map((x) => x.toExponential(20))}]`))).toEqual(doubles);
    expect(JSON.parse(await stored(JSON.stringify(doubles)))).toEqual(doubles);
  });

  it('is accepted exactly if JavaScript accepts it, whatever byte is damaged', async () => {
    const text = '{"a":[1,-2.5e+3,true,false,null,"x\\n\\u00e9"], "b":{}}';
    for (let at = 0; at < text.length; at++) {
      for (const byte of ['', ...' "\\,:[]{}0.e-u']) {
        const damaged = text.slice(0, at) + byte + text.slice(at + 1);
        const reply = await stored(damaged);
        if (reply.startsWith('-ERR')) expect(() => JSON.parse(damaged), damaged).toThrow();
        else expect(JSON.parse(reply), damaged).toEqual(JSON.parse(damaged));
      }
    }
  });
});

describe.each(MODES)('a path, %s', (_, setMode) => {
  const { stack, call, stored } = open();
  setMode(stack);
  const select = async (path: string) => {
    await stored(`{"a":[{"n":1,"s":"x"},{"n":2},{"n":3,"s":"y"}],"it's":4,"$x":5,"a b":6}`);
    return call('JSON.GET', 'k', path);
  };

  it.each([
    ["$['it\\'s', \"a b\"]", '[4,6]'],
    ['$x', '5'],
    ['["a b"]', '6'],
    ['a.[ -1 ].n', '3'],
    ['$.a[?@.n>1&&(@.s||!(@.n!=2))].n', '[2,3]'],
    ["$.a[?(@.n==1 || @.n==2 && @.s=='y')].n", '[1]'],
    ['$[?(@[?(@.n == 2)])][0].n', '[1]'],
    ['$.a[99999999999999999999]', '[]'],
  ])('%s selects %s', async (path, found) => expect(await select(path)).toBe(found));

  it.each([
    '',
    '$.',
    '$..',
    '$...a',
    '$[',
    '$[]',
    '$[1',
    "$['a]",
    '$.a b',
    '$[::0]',
    '$[?(@.a==)]',
    '$[?(@.a]',
    '$[?x]',
  ])('%j is refused', async (path) => expect(await select(path)).toMatch(/^-ERR invalid JSON path at offset \d+$/));

  it('never breaks the server, wherever it is cut', async () => {
    const path = `$..a[?(!(@.s =~ "(?i)^[x-y]{1,2}\\b") && @['n'] >= 1.5e0)]['n', *][0:2:1]`;
    for (let end = 0; end <= path.length; end++) expect(await select(path.slice(0, end))).toMatch(/^(\[|-ERR invalid)/);
  });
});

describe.each(MODES)('=~, %s', (_, setMode) => {
  const { stack, call, stored } = open();
  setMode(stack);
  const matching = async (pattern: string, subjects: readonly string[]) => {
    await stored(JSON.stringify({ pattern, subjects }));
    return call('JSON.GET', 'k', '$.subjects[?(@ =~ $.pattern)]');
  };

  it('agrees with JavaScript on random patterns', async () => {
    const random = new Random(1);
    const ATOMS = ['a', 'b', 'é', '.', '[ab]', '[^a\\d]', '[a-c-]', '\\w', '\\S', '\\d', '\\.', '\\x41', '\\n'];
    const REPEATS = ['', '', '', '*', '+', '?', '*?', '{2}', '{0}', '{1,}', '{0,2}', '{2,3}'];
    const patternOf = (depth: number): string =>
      Array.from({ length: random.between(0, 3) }, () => {
        if (random.chance(0.2)) return random.pick(['^', '$', '\\b', '\\B', '|']);
        const group = () => `${random.pick(['(', '(?:'])}${patternOf(depth - 1)})`;
        return (depth > 0 && random.chance(0.4) ? group() : random.pick(ATOMS)) + random.pick(REPEATS);
      }).join('');
    const subjectOf = () => Array.from({ length: random.below(6) }, () => random.pick([...'aabAé1. \n'])).join('');
    for (let i = 0; i < 600; i++) {
      const [pattern, flags] = [patternOf(2), random.pick(['', 'i', 'm', 's'])];
      const subjects = Array.from({ length: 20 }, subjectOf);
      const expected = JSON.stringify(subjects.filter((subject) => new RegExp(pattern, `u${flags}`).test(subject)));
      expect(await matching(flags === '' ? pattern : `(?${flags})${pattern}`, subjects), pattern).toBe(expected);
    }
  });

  it.each(['(a', 'a)', '*a', '[a', '[b-a]', 'a{2,1}', 'a\\', '(?=a)'])('matches nothing with %s', async (pattern) => {
    expect(await matching(pattern, ['a', pattern])).toBe('[]');
  });

  it.each(['\\p{L}', '[[:alpha:]]', '(?x)a', '(a{99}){99}', '('.repeat(99)])('refuses %s', async (pattern) => {
    expect(await matching(pattern, ['a'])).toMatch(/^-ERR the regular expression/);
  });

  it('does not backtrack', async () => expect(await matching('^(a*)*$', [`${'a'.repeat(5000)}b`])).toBe('[]'));
});

describe('a limit refuses', () => {
  it('more depth, by any command', async () => {
    const { call, stored } = open();
    const deepest = nested(JSON_DEPTH_MAX, `"${'x'.repeat(3000)}"`);
    expect(await stored(nested(1_000_000))).toMatch(/recursion limit/);
    expect(await stored(nested(JSON_DEPTH_MAX + 1))).toMatch(/recursion limit/);
    expect(await stored(deepest)).toBe(deepest);
    const path = `$${'[0]'.repeat(JSON_DEPTH_MAX - 1)}`;
    for (const [command, value] of Object.entries({ SET: '[[]]', MERGE: '{"a":{}}', ARRAPPEND: '[]', MSET: '[{}]' }))
      expect(await call(`JSON.${command}`, 'k', path, value)).toMatch(/recursion limit/);
    expect(await call('JSON.GET', 'k', 'SPACE', ' ', '$', '$[?(@ == $[0])]')).toContain(`"$": [${deepest}]`);
    expect(await call('JSON.RESP', 'k')).toMatch(/^\*2/);
    expect(await call('JSON.DEL', 'k', '$..*')).toBe(':1');
  });

  it('a larger document, to the byte', async () => {
    const { stack, call, stored } = open();
    const half = 'x'.repeat(JSON_SIZE_MAX / 2);
    expect(await stored(`"${half}${half}"`)).toMatch(/^-ERR too large/);
    await call('JSON.SET', 'k', '$', `{"a":["${half}"],"b":[${'1,'.repeat(5000)}1],"c":""}`);
    await call('JSON.ARRTRIM', 'k', '$.b', 1000, 3000);
    const left = JSON_SIZE_MAX - Number((await call('JSON.DEBUG', 'MEMORY', 'k')).slice(1));
    expect(await call('JSON.STRAPPEND', 'k', 'c', `"${'x'.repeat(left)}"`)).toBe(`:${left}`);
    expect(await call('JSON.NUMINCRBY', 'k', 'b[0]', 9)).toMatch(/^-ERR too large/);
    expect(await call('JSON.SET', 'k', '$.b[*]', `"${half}"`)).toMatch(/^-ERR too large/);
    expect(await call('JSON.NUMINCRBY', 'k', 'b[0]', 8)).toBe('9');
    expect(await call('JSON.GET', 'k', '$[*,*,*,*,*]')).toMatch(/^-ERR too large/);
    expect(await call('JSON.MGET', ...Array.from({ length: 5 }, () => 'k'), '$')).toMatch(/^-ERR too large/);
    await expectNoLeak(stack);
  });

  it('paths that are too long, too deep, or select or visit too much', async () => {
    const { call, stored } = open();
    await stored(nested(100));
    expect(await call('JSON.GET', 'k', 'a'.repeat(JSON_PATH_MAX + 1))).toMatch(/too long or too deeply nested/);
    expect(await call('JSON.GET', 'k', `$[?${'('.repeat(4000)}`)).toMatch(/too long or too deeply nested/);
    expect(await call('JSON.GET', 'k', `$${`${'[0]'.repeat(90)}[?$`.repeat(9)}${']'.repeat(9)}`)).toMatch(/too deeply/);
    expect(await call('JSON.TYPE', 'k', `$${'[0,0]'.repeat(30)}`)).toContain(`more than ${JSON_MATCHES_MAX} values`);
    expect(await call('JSON.DEL', 'k', `$${'..*'.repeat(30)}.none`)).toMatch(/would take too long/);
  });
});

it('keeps a queue and a wide object right while their chunks come and go', async () => {
  const { stack, call, stored } = open();
  await stored('{"queue":[],"byName":{}}');
  const keys = names('member', 1500);
  for (const [i, name] of keys.entries()) {
    await stack.askAll(['JSON.ARRAPPEND', 'k', 'queue', i], ['JSON.SET', 'k', `byName.${name}`, i]);
  }
  for (const [i, name] of keys.entries()) {
    const replies = await stack.askAll(['JSON.ARRPOP', 'k', 'queue', 0], ['JSON.DEL', 'k', `byName.${name}`]);
    expect(replies.join('')).toBe(`$${`${i}`.length}\r\n${i}\r\n:1\r\n`);
  }
  expect(await call('JSON.GET', 'k')).toBe('{"queue":[],"byName":{}}');
  expect(Number((await call('MEMORY', 'USAGE', 'k')).slice(1))).toBeLessThan(300);
});

describe('with full memory', () => {
  const large = objectOf(names('name', 60_000), 'value');
  const fill = async (stack: Stack) => {
    for (let i = 0; i < 1500; i++) await stack.ask('SET', `filler${i}`, 'x'.repeat(15_000));
    for (let i = 0; i < 500; i++) await stack.ask('SET', `rest${i}`, 'x'.repeat(1000));
  };

  it.each([1, 3])('large commands evict what they need (%i shards)', async (shards) => {
    const { stack, call, stored } = open({ shards, maxmemory: 20 * 1024 ** 2, maxmemoryPolicy: 'allkeys-lru' });
    await fill(stack);
    expect((await stored(large)) === large).toBe(true);
    expect(await call('JSON.MSET', 'a', '$', large, 'b', '$', 1)).toBe('+OK');
    await expectNoLeak(stack);
  });

  it('without eviction a write is refused as a whole, and deleting still works', async () => {
    const { stack, call, stored } = open({ maxmemory: 20 * 1024 ** 2, maxmemoryPolicy: 'noeviction' });
    await stored(large);
    await call('JSON.SET', 'small', '$', '[1]');
    await fill(stack);
    expect(await call('JSON.ARRAPPEND', 'small', '$', 2)).toMatch(/^-OOM/);
    const digest = await call('DEBUG', 'DIGEST-VALUE', 'k', 'small');
    expect(await call('JSON.MSET', 'small', '$', 2, 'k', '$.*', '"longer value"')).toMatch(/^-OOM/);
    expect(await call('DEBUG', 'DIGEST-VALUE', 'k', 'small')).toBe(digest);
    checkValues(stack);
    expect([await call('JSON.DEL', 'k', '$.name7'), await call('JSON.DEL', 'k', '$.*')]).toEqual([':1', ':59999']);
    await expectNoLeak(stack);
  });
});
