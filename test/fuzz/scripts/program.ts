/** Writes random scripts that call given commands in order and return all their replies. */
import type { Random } from '../../support/random.js';
import type { Words } from '../privacy.js';

/** How a script ends: with its replies, with a Lua error that keeps its writes, or at a limit that undoes them. */
export type Ending = 'return' | 'error' | 'limit';

/** The value of `script-max-memory`, which the ending 'limit' exceeds. */
export const SCRIPT_MEMORY = '128mb';

const ENDINGS: Readonly<Record<Ending, string>> = {
  return: 'return r',
  error: "error('as planned')",
  limit: "return string.rep('x', 5e8)",
};

const CALLS: readonly ((args: string) => string)[] = [
  (args) => `redis.pcall(${args})`,
  (args) => `select(2, xpcall(function() return redis.call(${args}) end, function(e) return e end))`,
  (args) => `coroutine.wrap(function(...) coroutine.yield(redis.pcall(...)) end)(${args})`,
  (args) => `setmetatable({}, {__index = function() return redis.pcall(${args}) end}).x`,
];

/** Each makes the acceptor undo the script and run it again on a thread, whatever the machine's speed. */
const ABORTS: readonly string[] = [
  "pcall(string.rep, 'x', 5e6)",
  "do local function f(n) if n == 0 then redis.call('ping') else f(n - 1) end end f(100) end",
];

/** Returns an EVAL request. */
export function scriptFor(random: Random, commands: readonly Words[], ending: Ending): Buffer[] {
  const values: Buffer[] = [];
  const lines = commands.map((words) => {
    const isLiteral = words.length < 20 && words.every(({ length }) => length < 200) && random.chance(0.5);
    const args = isLiteral
      ? words.map(literal).join(', ')
      : `unpack(ARGV, ${values.length + 1}, ${values.push(...words)})`;
    return `r[#r + 1] = ${random.pick(CALLS)(args)}`;
  });
  if (random.chance(0.2)) lines.splice(random.below(lines.length + 1), 0, random.pick(ABORTS));
  const keys = commands.flatMap(([, key]) => (key !== undefined && random.chance(0.3) ? [key] : []));
  const source = [random.pick(['', '#!lua']), 'local r = {}', ...lines, ENDINGS[ending]].join('\n');
  return [...['EVAL', source, `${keys.length}`].map((word) => Buffer.from(word)), ...keys, ...values];
}

function literal(word: Buffer): string {
  const text = word.toString('latin1');
  if (/^(0|-?[1-9]\d{0,14}|-?[1-9]\d{0,3}\.\d?[1-9])$/.test(text)) return text;
  return `'${text.replace(/[^\w:]/g, (byte) => `\\${`${byte.charCodeAt(0)}`.padStart(3, '0')}`)}'`;
}
