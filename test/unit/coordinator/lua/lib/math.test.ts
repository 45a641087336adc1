/** The accuracy and the special cases of our elementary functions. test/golden/lua pins their exact bits. */
import { expect, it } from 'vitest';
import { run } from '../../../../support/lua/library/run.js';
import { runOracle } from '../../../../support/lua/oracle.js';

const NAMES = 'exp log log10 sin cos tan asin acos atan sinh cosh tanh pow atan2'.split(' ');

it.each(NAMES)('math.%s agrees with the C library to the last bits', (name) => {
  const source = `
    local results = {}
    local function add(x, y) for _, v in ipairs {x, y, math.${name}(x, y)} do results[#results + 1] = v end end
    local special = {0, tonumber('-0'), 1, -1, 2, -2, 3, -3, 0.5, 1/0, -1/0, 0/0, 1e308, 1e-300, math.pi, 710, -1e22}
    for _, x in ipairs(special) do for _, y in ipairs(special) do add(x, y) end end
    for i = 1, 900 do add(math.ldexp(i * 0.618034 % 1 - 0.3, i % 3 == 0 and i - 100 or i % 11 - 3), i % 61 / 3 - 9) end
    return unpack(results)`;
  const actual = run(source) as number[];
  const { values } = runOracle(source) as { values: number[] };
  expect(actual).toHaveLength(values.length);
  for (const [i, expected] of values.entries()) {
    if (Object.is(actual[i], expected)) continue;
    expect(Math.abs((actual[i] as number) / expected - 1), `${values.slice(i - 2, i)}`).toBeLessThan(5e-16);
  }
});

it('gives exact results where there are any', () => {
  for (let n = -22; n <= 22; n++) expect(run(`return 10 ^ ${n}, math.log10(1e${n})`)).toEqual([Number(`1e${n}`), n]);
  expect(run('return 1.5 ^ 3, 81 ^ 0.25, 2 ^ -1074, 4 ^ 32')).toEqual([3.375, 3, 5e-324, Number(1n << 64n)]);
});
