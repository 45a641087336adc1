/** Calls that only Redis can answer: its own libraries, and what depends on a 64-bit `long`. */
import type { Random } from '../../random.js';
import { callOf, type Generator, numeral, quote, some, words } from './program.js';
import { directive } from './standard-cases.js';

const STRUCT_OPTIONS = words('b B h H l L T i I i1 i3 I5 i7 I9 f d x s c c0 c3 > > < ! !2 !4');
const JSON_SCALARS = words('true false null 0 -0 1.5 -12e3 1. 01 +1 0x1F -inf Infinity NaN 1e999');
const JSON_CHARACTERS = words(String.raw`a a b é \n \" \\ \/ \b \u0000 \u00e9 \u20AC \ud83d\ude00`);
const JSON_DAMAGE = [...'{}[]:,"\\ \n\0-1e', '', '', '\\ud800', '\\udc00', 'null', '""'];
const JSON_SETTINGS = words(`
  encode_sparse_array(true) encode_sparse_array(nil,0) encode_sparse_array('off',1,2) encode_max_depth(2)
  decode_max_depth(2) encode_number_precision(3) encode_invalid_numbers('on') encode_invalid_numbers('null')
  decode_invalid_numbers(false) encode_keep_buffer(false) decode_array_with_array_mt(true)`);
const SETTING_VALUES = words("nil true 'off' 'null' -1 5 15");
const PACKED_BYTES = [...'\0\0\0\0\x01\x01\x02a\x7f\x80\x81\x82\x90\x91\x93\xa0\xa1\xa1\xc0\xe0\xff'];

const bytes = (random: Random, most: number): string => quote(random.bytes(random.below(most)).toString('latin1'));
const configured: Generator = (r) => `local c = cjson.new() ${some(r, 2, () => `c.${r.pick(JSON_SETTINGS)} `)}`;
const layout: Generator = (r) => quote(some(r, 4, STRUCT_OPTIONS) + (r.chance(0.1) ? r.pick(words('!3 i33 y ?')) : ''));

/** No table has two keys outside its array part, because their order would differ. */
function value(random: Random, depth = 3): string {
  const inner = (): string => value(random, depth - 1);
  if (depth > 0 && random.chance(0.35)) return `{${some(random, 4, inner, ',')}}`;
  if (depth > 0 && random.chance(0.3)) return `{[${random.pick(words("'k' '/' 0 1 3 10 11 1.5 true"))}]=${inner()}}`;
  return random.pick([numeral(random), bytes(random, 6), random.pick(words('true false nil cjson.null 0 1/0 type'))]);
}

function json(random: Random, depth = 3): string {
  const inner = (): string => json(random, depth - 1);
  const string = (): string => `"${some(random, 2, JSON_CHARACTERS)}"`;
  if (depth > 0 && random.chance(0.3)) return `[${some(random, 3, inner, ', ')}]`;
  if (depth > 0 && random.chance(0.4)) return `{${some(random, 3, () => `${string()}:${inner()}`, ',')}}`;
  return random.pick([string(), numeral(random), random.pick(JSON_SCALARS)]);
}

function damaged(random: Random, text: string): string {
  const at = random.between(0, text.length);
  return text.slice(0, at) + random.pick(JSON_DAMAGE) + text.slice(at + random.below(2));
}

export const REDIS_CASES: Record<string, Generator> = {
  bit: (r) => {
    const name = r.pick(words('tobit bnot band bor bxor lshift rshift arshift rol ror bswap tohex'));
    return `return ${callOf(r, `bit.${name}`, numeral(r), r.pick([numeral(r), r.between(-9, 33)]))}`;
  },
  'struct.pack': (r) => `return ${callOf(r, 'struct.pack', layout(r), numeral(r), numeral(r), numeral(r))}`,
  'struct.unpack': (r) =>
    `return ${callOf(r, 'struct.unpack', layout(r), `'\\2'..${bytes(r, 24)}..'\\0'`, r.below(5))}`,
  'struct.size': (r) => `return ${callOf(r, 'struct.size', layout(r))}`,
  'cjson.encode': (r) => `${configured(r)}return ${callOf(r, 'c.encode', value(r))}`,
  'cjson.decode': (r) => `${configured(r)}return ${callOf(r, 'c.decode', quote(json(r)))}`,
  'damaged JSON': (r) => `${configured(r)}return c.decode(${quote(damaged(r, json(r)))})`,
  'cjson settings': (r) =>
    `return cjson.new().${r.pick(JSON_SETTINGS).split('(')[0]}(${some(r, 2, SETTING_VALUES, ',')})`,
  'cmsgpack.pack': (r) => `local s = ${callOf(r, 'cmsgpack.pack', value(r))} return s, cmsgpack.unpack(s)`,
  'cmsgpack.unpack': (r) => {
    const data = some(r, 12, () =>
      r.chance(0.15) ? String.fromCharCode(r.between(0xc0, 0xdf)) : r.pick(PACKED_BYTES),
    );
    const name = r.pick(words('unpack unpack_one unpack_limit'));
    return `return ${callOf(r, `cmsgpack.${name}`, quote(data), r.between(-1, 5), r.below(3))}`;
  },
  'math.random': (r) => `math.randomseed(${numeral(r)}) return math.random(), math.random(${some(r, 3, numeral, ',')})`,
  'format of long integers': (r) => `return string.format(${quote(directive(r, 'ddiouxXc'))}, ${numeral(r)})`,
  'tonumber with a base': (r) => {
    const digits = r.pick(['', '', '-', ' +', '0x']) + some(r, 20, [...'0111117f']) + r.pick(['', ' ']);
    return `return tonumber('${digits}', ${r.pick([2, 8, 16, 16, 36])})`;
  },
};

/** Limits and sizes that random cases do not reach. */
export const EDGE_CASES: readonly string[] = [
  ...[15, 16, 31, 32, 255, 256, 1024, 1025, 65535, 65536].map(
    (n) =>
      `local a, m = {}, {} for i = 1, ${n} do a[i], m['k' .. i] = i, i end ` +
      'local function f(v) local s = cmsgpack.pack(v) return s:byte(), #s, #cmsgpack.pack(cmsgpack.unpack(s)), ' +
      `#cjson.encode(cjson.decode(cjson.encode(v))) end return {f(a)}, {f(m)}, f(('/'):rep(${n}))`,
  ),
  ...String.raw`
local t = {} t[1] = t return cmsgpack.pack(t), pcall(cjson.encode, t)
local t, c = {}, cjson.new() t.t = t c.encode_max_depth(1e9) return c.encode(t)
local c = cjson.new() c.decode_max_depth(1e9) return c.decode(('{"a":'):rep(1e4))
return cjson.decode(('['):rep(1001))
local c = cjson.new() c.decode_array_with_array_mt(true) return c.encode(c.decode('[[],{}]'))
local c = cjson.new() c.decode_array_with_array_mt(true) getmetatable(c.decode('[]')).x = 1
return cjson.encode(setmetatable({1, a = 2}, {__is_cjson_array = true}))
return tostring(cjson.null), cjson.decode('null') == cjson.null, cjson.decode('{"a":1,"b":2,"a":3}')
return cjson.encode({[1700000000000] = 1})
return cjson.encode({[2^31] = 1})
local t = cjson.decode('[1,2,3]') t[2] = nil return #t
return cmsgpack.unpack(('\145'):rep(5000))
return cmsgpack.unpack(('\1'):rep(8000))
return cmsgpack.unpack('\221\255\255\255\255\1')
return cmsgpack.unpack('\207' .. ('\255'):rep(8))
return cmsgpack.pack()
return cmsgpack.pack(('a'):rep(4001):byte(1, -1))
return struct.unpack(('b'):rep(8000), ('a'):rep(8000))
return struct.unpack('Bc0s', '\2abcd\0')
return struct.size('c2147483648')
return ('a'):rep(8000):byte(1, -1)
return ('a'):find(('()'):rep(33))
return ('abc'):sub(-2^53, 2^53), ('abc'):sub(1, 1/0), ('a'):rep(2^32 + 2)
return #('%s%s'):format(('a\0'):rep(49), ('a\0'):rep(50)), pcall(string.format, '%------d', 1)
return ('%'):format(1)
return tonumber('0x1.00000000000008000000001'), tonumber('0x2.8000000000000001p-1074'), tonumber('0x1p99999')
return table.insert(math, 1)
return math.pow()
return math.fmod()
return math.ldexp()`
    .trim()
    .split('\n'),
];
