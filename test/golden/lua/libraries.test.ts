/**
 * Replicas and replays run logged scripts again, so the libraries' last bits and their charges are part of the stored
 * format. A change to these records needs a new feature level, unless only the cases have changed.
 */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { bytesUsed, stepsUsed } from '../../../src/coordinator/lua/index.js';
import { generate, numeral, programOf } from '../../support/lua/library/program.js';
import { REDIS_CASES } from '../../support/lua/library/redis-cases.js';
import { run } from '../../support/lua/library/run.js';
import { STANDARD_CASES } from '../../support/lua/library/standard-cases.js';

const NUMERALS = generate(numeral, 1, 300).join();
const mathCase = (name: string): string =>
  `local f, t = math.${name}, {${NUMERALS}} for i, x in ipairs(t) do t[i] = {f(x, 1.7), f(i / 307, x)} end return t`;

const GROUPS: (readonly [string, string[]])[] = [
  ...Object.entries({ ...STANDARD_CASES, ...REDIS_CASES }).map(
    ([name, next]) => [name, generate(next, 2, 40)] as const,
  ),
  ...'exp log log10 sin cos tan asin acos atan sinh cosh tanh pow atan2'
    .split(' ')
    .map((name): [string, string[]] => [`math.${name}`, [mathCase(name)]]),
  [
    'NaN',
    ["for _, x in ipairs {0/0} do return struct.pack('fd', x, -x), cmsgpack.pack(x, -x), x .. -x, bit.bnot(x) end"],
  ],
  ['key order', [`return cjson.encode(cmsgpack.unpack(cmsgpack.pack(cjson.decode('{"z":1,"a":2,"m":3,"z":4}'))))`]],
];

it('keeps results, steps and bytes, with cold or warm caches and however often the host checks', async () => {
  const records = GROUPS.map(([name, cases]) => {
    const [cold, warm] = [1e6, 7].map((interval) => {
      const outcomes = run(programOf(cases), { interval, maxBytes: Infinity, check() {} }) as string;
      const digest = createHash('sha1').update(outcomes).digest('hex').slice(0, 12);
      return `${name}: results ${digest}, ${stepsUsed()} steps, ${bytesUsed()} bytes\n`;
    });
    expect(warm).toBe(cold);
    return cold;
  });
  await expect(records.join('')).toMatchFileSnapshot('libraries.txt');
});
