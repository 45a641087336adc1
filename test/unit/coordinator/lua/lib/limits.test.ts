/** A host can stop any library call, and no run leaves anything behind for the next. */
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  beginRun,
  call,
  compile,
  endRun,
  type LuaFunction,
  type Supervisor,
  watch,
} from '../../../../../src/coordinator/lua/index.js';
import { libraryHost } from '../../../../../src/coordinator/lua/lib/host.js';
import { REALM, run } from '../../../../support/lua/library/run.js';

const LIMITED: Supervisor = {
  interval: 1000,
  maxBytes: 4e6,
  check(steps, bytes) {
    if (bytes > this.maxBytes) throw new Error('bytes');
    if (steps > 1e6) throw new Error('steps');
  },
};

/** Small inputs that expand: `wide` to 100 MB, `tree` to 10^15 leaves. */
const SETUP = `
  local s, wide, tree = ('a'):rep(1e5), {}, 1
  for i = 1, 1000 do wide[i] = s end
  for i = 1, 15 do tree = {tree, tree, tree, tree, tree, tree, tree, tree, tree, tree} end`;

describe('limits', () => {
  it('are not reached by the setup alone', () => expect(run(`${SETUP} return #s`, LIMITED)).toBe(1e5));

  it.each([
    ['steps', "s:find(('a*'):rep(20) .. 'b')"],
    ['steps', "s:match('.-.-.-b')"],
    ['steps', "s:match('.*b')"],
    ['steps', "s:gmatch('%bab')()"],
    ['steps', "s:find('^(.*)%1%1b')"],
    ['steps', "s:find(s:sub(5e4) .. 'b', 1, true)"],
    ['steps', "s:gsub('', ('%0'):rep(1e4))"],
    ['steps', 'table.insert({}, -2^31, 1)'],
    ['steps', 'table.sort(wide)'],
    ['steps', 'cjson.encode(tree)'],
    ['steps', 'cjson.encode_sparse_array(false, 0) cjson.encode({[2^30] = 1})'],
    ['steps', 'cmsgpack.pack(tree)'],
    ['bytes', 's:rep(4000)'],
    ['bytes', "s:gsub('.', {a = s})"],
    ['bytes', "s:gsub('.+', ('%0'):rep(1000))"],
    ['bytes', 's:match(s:sub(1, 5e4))'],
    ['bytes', "('%s'):rep(1000):format(unpack(wide))"],
    ['bytes', 'table.concat(wide)'],
    ['bytes', 'table.concat(wide, s, 2)'],
    ['bytes', "struct.pack(('s'):rep(1000), unpack(wide))"],
    ['bytes', 'cjson.encode(wide)'],
    ['bytes', "cjson.decode('[' .. ('[],'):rep(1e5))"],
    ['bytes', 'cmsgpack.pack(wide)'],
    ['bytes', "cmsgpack.unpack('\\221' .. ('\\144'):rep(1e5))"],
  ])('on %s end %s', (limit, source) => {
    expect(() => run(`${SETUP} pcall(function() ${source} end)`, LIMITED)).toThrow(new Error(limit));
    expect(run("return cjson.encode({('ab'):gsub('(a+)', '<%1>')})")).toBe('["<a>b",1]');
  });

  it.each(['s:rep(1e9)', 'table.concat(wide, s:rep(9))', "s:gsub('.', {a = s})", "s:gsub('.+', ('%0'):rep(1e4))"])(
    'of V8 are a Lua error in %s',
    (source) => expect(run(`${SETUP} return pcall(function() ${source} end)`)).toEqual([false, 'not enough memory']),
  );

  it('of the stack do not apply to patterns', () => {
    expect(run(`${SETUP} return s:find(('a?'):rep(1e5))`)).toEqual([1, 1e5]);
  });
});

describe('a run', () => {
  it("starts with cjson's default settings, as does a new instance", () => {
    const source = `local before = cjson.encode(1.25) cjson.encode_number_precision(1)
      return before, cjson.encode(1.25), cjson.new().encode(1.25)`;
    for (let i = 0; i < 2; i++) expect(run(source)).toEqual(['1.25', '1', '1.25']);
  });

  it("starts with the host's seed and reads the host's clock", () => {
    const saved = { ...libraryHost };
    onTestFinished(() => void Object.assign(libraryHost, saved));
    const expected = run('math.randomseed(77) return math.random(), math.random(), 1.5');
    Object.assign(libraryHost, { seed: 77, clock: () => 1.5 });
    for (let i = 0; i < 2; i++) expect(run('return math.random(), math.random(), os.clock()')).toEqual(expected);
  });

  it('finds kept settings as they were loaded, and reports that it advanced a kept iterator', () => {
    const source = "local c = cjson.new() c.encode_max_depth(5) return c.encode_max_depth, ('ab'):gmatch('.')";
    const inRun = <T>(work: () => T): T => {
      beginRun(REALM);
      const result = work();
      endRun();
      return result;
    };
    const [depth, iterator] = inRun(() => {
      watch.loading = true;
      return call(compile(source, '@kept').load()) as LuaFunction[];
    });
    expect([inRun(() => call(depth, 9)), inRun(() => call(depth)), watch.changed]).toEqual([9, 5, false]);
    expect([inRun(() => call(iterator)), watch.changed]).toEqual(['a', true]);
  });
});
