/** Parsing and printing of doubles, through scores. */
import { expect, it } from 'vitest';
import { binaryParts, doubleText } from '../../support/double-text.js';
import { Random } from '../../support/random.js';
import { SEED } from '../../support/seed.js';
import { Stack } from '../../support/stack.js';
import { askStrings } from '../../support/values.js';

const stack = new Stack();

/** Expects each text to come back as the other. */
async function expectScores(cases: readonly (readonly [text: string, printed: string])[]): Promise<void> {
  expect(await stack.ask('ZADD', 'z', ...cases.flatMap(([text], i) => [text, i]))).toMatch(/^:/);
  const printed = await askStrings(stack, 'ZMSCORE', 'z', ...cases.keys());
  expect(cases.filter(([, expected], i) => printed[i] !== expected).slice(0, 3)).toEqual([]);
}

/** Positive, and sometimes subnormal. */
function anyDouble(random: Random): number {
  const high = random.below(random.chance(0.1) ? 0x200000 : 0x7ff00000);
  return new Float64Array(Uint32Array.of(random.word(), high).buffer)[0] as number;
}

it('gives the texts of Redis 8', () =>
  expectScores([
    ['+1.', '1'],
    ['.5', '0.5'],
    ['0x1.8p1', '3'],
    ['-Infinity', '-inf'],
    ['1e18', '1000000000000000000'],
    ['5E18', '5e+18'],
    ['1e23', '99999999999999990000000'],
    ['1e-5', '0.00001'],
    ['0.000002682209014892578', '2.682209014892578e-6'],
    ['4e-324', '5e-324'],
    ['0e99999999999', '0'],
  ]));

const OUT_OF_RANGE = ['1.7976931348623159e308', '2.4703282292062327e-324', '1e99999999999', '0x1p1024'];
const LOOSE = ['', ' 1', '1\0x', ...OUT_OF_RANGE];

it.each([...LOOSE, ' ', '1 ', '.', '-', '+-1', '1e', '1e+', '1..', '0x', '0x.', 'nan', 'infi'])(
  'refuses the score %j, but perhaps not the bound',
  async (text) => {
    expect(await stack.ask('ZADD', 'z', text, 'm')).toBe('-ERR value is not a valid float\r\n');
    expect(await stack.ask('ZCOUNT', 'z', text, 1)).toMatch(LOOSE.includes(text) ? /^:/ : /^-ERR/);
  },
);

it(`prints what it has parsed (SEED=${SEED})`, async () => {
  const random = new Random(SEED);
  const numbers = Array.from({ length: 2098 }, (_, i) => [
    2 ** (i - 1074),
    anyDouble(random),
    -Number(`${1 + random.below(10 ** random.below(9))}e${random.between(-20, 30)}`),
  ]).flat();
  expect(numbers.map(doubleText).map(Number)).toEqual(numbers);
  await expectScores(numbers.map((x) => [`${x}`, doubleText(x)]));
});

it(`rounds correctly at and around the middle between two doubles (SEED=${SEED})`, () => {
  const random = new Random(SEED);
  const cases = Array.from({ length: 300 }, () => binaryParts(anyDouble(random))).flatMap(([mantissa, exponent]) => {
    const [odd, shift] = [2n * mantissa + 1n, exponent - 1];
    const [digits, power] = shift < 0 ? [odd * 5n ** BigInt(-shift), shift] : [odd << BigInt(shift), 0];
    const middle = `${digits}e${power}`;
    const cut = [19, 20, 25].map((length) => `.${`${digits}`.slice(0, length)}e${power + `${digits}`.length}`);
    const texts = [middle, `${digits}.${'0'.repeat(800)}1e${power}`, `${digits - 1n}.9e${power}`, ...cut];
    return [
      [`0x${odd.toString(16)}p${shift}`, doubleText(Number(middle))] as const,
      ...texts.map((text) => [text, doubleText(Number(text))] as const),
    ];
  });
  return expectScores(cases);
});
