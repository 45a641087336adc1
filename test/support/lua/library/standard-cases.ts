/** Random calls of the standard libraries, with outcomes that are the same in the oracle and in Redis. */
import type { Random } from '../../random.js';
import { callOf, type Generator, numeral, quote, some, words } from './program.js';

const CHARACTERS = [...'aaaabbbA12 ()[]%-^.\n\0\xe9\xff'];
const CLASSES = words('a a b . . %a %d %s %w %W %p %z %U %% %. [ab] [^a] [a-b%d] []a] [^]] [%]-] [\xe0-\xff]');
const ODD_ITEMS = words('() () %1 %2 %0 %b() %baa %f[%w] %f[%z] $ ^ ( ) [ ] % %b %f - * \0');
const REPLACEMENTS = [
  ...words("'' 'x' '%0%0' '<%1>' '%2%1' '%%' '%' '%a' 7 {a='A',b=false,[1]=2.5,A={}} string.upper"),
  "function(...) return select('#', ...) .. table.concat({...}, '|'):gsub('(.)', '%1%1') end",
  'function() end',
  'setmetatable({}, {__index = function(_, key) return key .. key end})',
];
const ORDERS = ['a < b', 'a % 3 > b % 3', 'a <= b', 'true', 'calls % 3 == 0', 'rawset(t, calls % 5 + 1, 4) and a < b'];

const text: Generator = (random) => quote(some(random, 14, CHARACTERS));
const position: Generator = (random) => (random.chance(0.3) ? 'nil' : `${random.between(-9, 12)}`);
const list = (random: Random, most: number): string => `{${some(random, most, () => `${random.below(20)}`, ',')}}`;

function item(random: Random): string {
  if (random.chance(0.15)) return random.pick(ODD_ITEMS);
  if (random.chance(0.25)) return `(${some(random, 2, item)})`;
  return random.pick(CLASSES) + random.pick(['', '', '*', '+', '-', '?']);
}

function pattern(random: Random): string {
  return quote(`${random.chance(0.15) ? '^' : ''}${some(random, 4, item)}${random.chance(0.15) ? '$' : ''}`);
}

export function directive(random: Random, letters: string, flags = '-+ #0'): string {
  const width = random.chance(0.4) ? random.between(1, 24) : '';
  const precision = random.pick(['', '', '.', `.${random.below(5)}`, `.${random.below(18)}`, `.${random.below(102)}`]);
  return `%${some(random, 2, [...flags])}${width}${precision}${random.pick([...letters])}`;
}

export const STANDARD_CASES: Record<string, Generator> = {
  find: (r) => `return ${callOf(r, 'string.find', text(r), pattern(r), position(r), `${r.chance(0.1)}`)}`,
  match: (r) => `return ${callOf(r, `(${text(r)}):match`, pattern(r), position(r))}`,
  gmatch: (r) => `local f = ${callOf(r, 'string.gmatch', text(r), pattern(r))} return {f()}, {f()}, {f()}, f()`,
  gsub: (r) =>
    `return ${callOf(r, 'string.gsub', text(r), pattern(r), r.pick(REPLACEMENTS), r.pick(['nil', position(r)]))}`,
  classes: (r) => {
    const set = quote(`[${some(r, 5, [...'%%%%--^]acdlpsuwxzACPX!?@\x01\xff'])}]`);
    return `local t = {} for i = 1, 256 do t[i] = i - 1 end return string.char(unpack(t)):gsub(${set}, '')`;
  },
  'long strings': (r) =>
    `local part = ('ab'):rep(${r.below(40)}) .. 'c' ` +
    `local s = ('ab'):rep(${r.pick([512, 2048, 4096]) + r.between(-20, 20)}) .. part .. ${text(r)} ` +
    `local t = table.concat({s:gsub('b', 'b', ${r.below(5000)}), 12345678, part, ('%q'):format(s:reverse())}) ` +
    `return s:find(part, ${r.below(4)}), s:match('[ab]*()'), s:match('()c'), (t:gsub('ab', ''):gsub('ba', '')), #t`,
  slices: (r) => {
    const name = r.pick(words('sub sub byte byte rep len upper lower reverse'));
    return `return ${callOf(r, `string.${name}`, text(r), position(r), position(r))}`;
  },
  char: (r) => `return ${callOf(r, 'string.char', r.between(-9, 265), r.below(256))}`,
  'format of floats': (r) => `return ${callOf(r, 'string.format', quote(directive(r, 'eEffgG')), numeral(r))}`,
  'format of others': (r) => {
    const source = quote(`a%%${directive(r, 'diouxX')}\0${directive(r, 'sssqy', '-')}%-2c!`);
    return `return ${callOf(r, 'string.format', source, r.pick([0, r.below(1e6) / 4]), text(r), r.below(300))}`;
  },
  tostring: (r) => `return tostring(${numeral(r)}), ${numeral(r)} .. ''`,
  tonumber: (r) =>
    `return tonumber(${quote(some(r, 5, [...'00159..e-+ \t\0fp', '0x1', '0X.a', 'inf', 'nan', numeral(r)]))})`,
  sort: (r) =>
    `local t, calls, seen = ${list(r, 30)}, 0, '' return t, {pcall(table.sort, t, function(a, b) ` +
    `calls, seen = calls + 1, seen .. tostring(a) .. '<' .. tostring(b) .. ' ' return ${r.pick(ORDERS)} end)}, seen`,
  'sort by <': (r) => {
    const elements = some(r, 12, r.pick([text, numeral, words("1 2 3 4 5 6 0/0 'a' {}")]), ',');
    return `local t = {${elements}} return t, ${callOf(r, 'table.sort', 't')}`;
  },
  tables: (r) => {
    const action = r.pick([
      callOf(r, 'table.insert', 't', "'new'"),
      callOf(r, 'table.insert', 't', position(r), "'new'"),
      callOf(r, `table.${r.pick(words('remove remove remove maxn getn setn'))}`, 't', position(r)),
      callOf(r, 'table.concat', 't', text(r), r.pick(['nil', 2]), position(r)),
      callOf(r, r.pick(['table.foreach', 'table.foreachi']), 't', 'function(k, v) return v > 15 and k or nil end'),
    ]);
    return `local t = ${list(r, 10)} ${r.chance(0.2) ? 'if t[3] then t[2] = nil end' : ''} return t, ${action}`;
  },
  'exact math': (r) => {
    const name = r.pick(words('abs ceil floor sqrt deg rad fmod mod modf frexp ldexp min max'));
    return `return math.${name}(${numeral(r)}, ${name === 'ldexp' ? r.between(-1200, 1200) : numeral(r)})`;
  },
};
