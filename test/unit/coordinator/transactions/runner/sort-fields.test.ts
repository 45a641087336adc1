import { expect, it } from 'vitest';
import { sortFields } from '../../../../../src/coordinator/transactions/runner/ordered/sort-fields.js';

const bulks = (texts: readonly string[]) => texts.map((text) => `$${text.length}\r\n${text}\r\n`).join('');
const LONG = 'n'.repeat(200);
const SORTED = ['', '\n', '$1\r\n', 'B', 'a', 'a\0', 'ab', LONG, `${LONG}a`, `${LONG}b`, `${LONG}\xff`, '\x7f', '\xff'];
const valueFor = (name: string) => (name === 'a' ? '' : `\r\n${name}`);
const pairsOf = (names: readonly string[]) => bulks(names.flatMap((name) => [name, valueFor(name)]));

function sorted(reply: string, valuesOnly: boolean): string {
  const bytes = Buffer.from(`before${reply}after`, 'latin1');
  const result = sortFields({ bytes, start: 6, end: 6 + reply.length }, valuesOnly);
  return result.bytes.toString('latin1', result.start, result.end);
}

it.each(['*26\r\n', '%13\r\n'])('sorts the pairs after %j by the bytes of their fields', (header) => {
  const reply = header + pairsOf(SORTED.map((_, i) => SORTED[(5 * i + 9) % SORTED.length] as string));
  expect(sorted(reply, false)).toBe(header + pairsOf(SORTED));
  expect(sorted(reply, true)).toBe(`*13\r\n${bulks(SORTED.map(valueFor))}`);
});

it('leaves a missing hash empty', () => {
  expect([sorted('%0\r\n', false), sorted('%0\r\n', true)]).toEqual(['%0\r\n', '*0\r\n']);
});
