import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { statusOf } from '../../../../support/consensus-status.js';
import { Stack } from '../../../../support/stack.js';

const sha = (source: string): string => createHash('sha1').update(source).digest('hex');
const NO_SCRIPT = '-NOSCRIPT No matching script. Please use EVAL.\r\n';

describe('requests', () => {
  it.each([
    ['2', "Number of keys can't be greater than number of args"],
    ['-1', "Number of keys can't be negative"],
    ['01', 'value is not an integer or out of range'],
    ['', 'value is not an integer or out of range'],
  ])('refuses the key count %j', async (count, error) => {
    expect(await new Stack().ask('EVAL', 'return 1', count, 'a')).toBe(`-ERR ${error}\r\n`);
  });

  it.each(['direct', 'ring'] as const)('answers a mixed pipeline in order, dispatch %s', async (dispatch) => {
    const script = "return redis.call('incr', KEYS[1])";
    const bySha = ['EVALSHA', sha(script).toUpperCase(), 1, 'n'];
    const stack = new Stack({ shards: 4, dispatch });
    const replies = await stack.askAll(bySha, ['EVAL', script, 1, 'n'], bySha, ['INCR', 'n'], bySha, bySha);
    expect(replies).toEqual([NO_SCRIPT, ...[1, 2, 3, 4, 5].map((n) => `:${n}\r\n`)]);
  });

  it('tells apart sources that differ in one byte', async () => {
    const stack = new Stack();
    for (const n of [10, 11, 10, 20, 10_000, 10_001])
      expect(await stack.ask('EVAL', `return ${n}`, 0)).toBe(`:${n}\r\n`);
  });

  it('gives a rerun the original arguments', async () => {
    const script = "ARGV[1] = ARGV[1] + 1 string.rep('x', 5e6) return ARGV[1]";
    expect(await new Stack().ask('EVAL', script, 0, 1)).toBe(':2\r\n');
  });
});

describe('the cache', () => {
  it('evicts the least recently used script of EVAL, and none that was loaded', async () => {
    const stack = new Stack();
    const sources = Array.from({ length: 502 }, (_, i) => `return ${i}`);
    const run = (from: number, to: number) => stack.askAll(...sources.slice(from, to).map((text) => ['EVAL', text, 0]));
    await run(0, 3);
    await stack.ask('SCRIPT', 'LOAD', 'return 0');
    await stack.askAll(['EVALSHA', sha('return 2'), 0], ['EVALSHA', sha('return 1'), 0]);
    await run(3, 502);
    expect(await stack.ask('SCRIPT', 'EXISTS', ...sources.slice(0, 4).map(sha))).toBe('*4\r\n:1\r\n:1\r\n:0\r\n:1\r\n');
    expect(await stack.ask('EVALSHA', sha('return 2'), 0)).toBe(NO_SCRIPT);
    expect(await stack.line('INFO memory stats')).toMatch(/number_of_cached_scripts:501\r.*evicted_scripts:1\r/s);
  });

  it('forgets everything on SCRIPT FLUSH', async () => {
    const stack = new Stack();
    const call = ['EVALSHA', sha('return 1'), 0];
    const replies = await stack.askAll(['SCRIPT', 'LOAD', 'return 1'], call, ['SCRIPT', 'FLUSH', 'async'], call);
    expect(replies.slice(1)).toEqual([':1\r\n', '+OK\r\n', NO_SCRIPT]);
    expect(await stack.line('INFO memory')).toContain('used_memory_scripts_eval:0\r');
  });

  it.each([0, 100_000])('keeps no invalid script, after %i spaces', async (spaces) => {
    const stack = new Stack();
    const source = `${' '.repeat(spaces)}return +`;
    for (const words of [
      ['SCRIPT', 'LOAD', source],
      ['EVAL', source, 0],
    ]) {
      expect(await stack.ask(...words)).toMatch(/^-ERR Error compiling script \(new function\): user_script:1:/);
      expect(await stack.ask('EVALSHA', sha(source), 0)).toBe(NO_SCRIPT);
    }
    expect(await stack.ask('SCRIPT', 'LOAD', source.replace('+', 'error()'))).toMatch(/^\$40/);
  });
});

describe('errors', () => {
  it('name the line and show it, and earlier writes stay', async () => {
    const stack = new Stack();
    const script = "#!lua\nredis.call('set', 'k', 'v')\r\n  redis.call('incr', 'k')\n";
    expect(await stack.ask('EVAL', script, 0)).toBe(
      `-ERR value is not an integer or out of range script: ${sha(script)}, on @user_script:3. ` +
        "Source: redis.call('incr', 'k')\r\n",
    );
    expect(await stack.line('GET k')).toBe('$1\r\nv\r\n');
  });

  it.each([
    ['error({})', /^-ERR unknown error script/],
    ['error()', /^-ERR nil script/],
    ["error({err = 'MY own'})", /^-MY own script/],
    ["error('x') -- NOSCRIPT", /^-ERR user_script:1: x script: \w+, on @user_script:1\.\r\n$/],
    ['local p = newproxy(true) getmetatable(p).__tostring = error error(p)', /^-ERR unknown error/],
  ])('%s', async (script, expected) => {
    expect(await new Stack().ask('EVAL', script, 0)).toMatch(expected);
  });
});

describe('flags', () => {
  const SET = "return redis.pcall('set', 'k', 'v')";

  it.each([
    ['EVAL', '#!lua', /Invalid script shebang/],
    ['EVAL', '#!js\n', /Unexpected engine in script shebang: #!js/],
    ['EVAL', '#!lua a=b\n', /Unknown lua shebang option: a=b/],
    ['EVAL', '#!lua flags=allow-oom,x\n', /Unexpected flag in script shebang: x/],
    ['EVAL', `#!lua flags=\n${SET}`, /^\+OK/],
    ['EVAL', `#!lua flags=no-writes\n${SET}`, /not allowed from read-only scripts/],
    ['EVAL_RO', "return redis.pcall('publish', 'c', 'm')", /not allowed from read-only scripts/],
    ['EVAL_RO', '#!lua\nreturn 1', /script with write flag using \*_ro command/],
  ])('%s %j', async (command, script, expected) => {
    expect(await new Stack().ask(command, script, 0)).toMatch(expected);
  });

  it.each([
    [SET, /^-OOM/],
    [`redis.call('del', 'k') ${SET}`, /^\+OK/],
    ['#!lua\nreturn 1', /^-OOM/],
    ['#!lua flags=no-writes\nreturn 1', /^:1/],
    [`#!lua flags=allow-oom\n${SET}`, /^\+OK/],
  ])('out of memory: %j', async (script, expected) => {
    const stack = new Stack({ shards: 4 });
    await stack.line('CONFIG SET maxmemory 1');
    expect(await stack.ask('EVAL', script, 0)).toMatch(expected);
  });

  it('obey the gate', async () => {
    const stack = new Stack();
    stack.gate.set({ isUnsaved: true });
    expect(await stack.ask('EVAL', 'return 1', 0)).toBe(':1\r\n');
    for (const script of [SET, '#!lua\nreturn 1']) expect(await stack.ask('EVAL', script, 0)).toMatch(/^-MISCONF/);
    stack.gate.set({ isUnsaved: false, level: 2 });
    expect(await stack.ask('EVAL', "return redis.pcall('llen', 'l')", 0)).toMatch(/^-FEATURELEVEL 'llen'/);
    stack.gate.set({ isLoading: true });
    expect(await stack.ask('EVAL', 'return 1', 0)).toMatch(/^-LOADING/);
  });
});

it('redirects by the declared keys in a cluster', async () => {
  const status = () => statusOf('b', 'a');
  const stack = new Stack({ clusterEnabled: true, nodeId: 'b', clusterRedirect: 'always', status });
  stack.redirects.review();
  expect(await stack.ask('EVAL', 'return 1', 1, 'foo')).toMatch(/^-MOVED 12182 /);
  expect(await stack.ask('EVAL', 'return 1', 0, 'foo')).toBe(':1\r\n');
  expect(await stack.ask('EVAL', '#!lua flags=no-cluster\n', 0)).toMatch(/'no-cluster' flag is set/);
  await stack.line('READONLY');
  expect(await stack.ask('EVAL_RO', 'return 1', 1, 'foo')).toBe(':1\r\n');
});
