/** XADD without options bypasses the task that other forms run as. Both must store the same. */
import { expect, it } from 'vitest';
import { STATS } from '../../../../src/engine/layout/memory.js';
import { STAT_DIRTY } from '../../../../src/engine/layout/stats.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const ENTRIES = [
  ['', ''],
  ['f', 'v'],
  // Around the weight at which an entry becomes large, and the most strings of one phase.
  ...[4090, 4091, 4092, 40_000].map((length) => ['f', 'v'.repeat(length)]),
  ...[62, 64, 66].map((count) => names('s', count)),
];

/** Without the IDs and their lengths, which follow the clock. */
const withoutIds = (reply: string): string => reply.replace(/\$\d+\r\n\d+-\d+\r\n/g, '');

it('stores and counts entries as the general form does', async () => {
  const stack = new Stack();
  await stack.askAll(...ENTRIES.map((entry) => ['XADD', 'a', '*', ...entry]));
  expect(stack.shards[0]?.unsigned[(STATS + STAT_DIRTY) >> 2]).toBe(ENTRIES.length);
  await stack.askAll(...ENTRIES.map((entry) => ['XADD', 'b', 'MAXLEN', 100, '*', ...entry]));
  checkValues(stack);
  expect(await stack.line('XLEN a')).toBe(`:${ENTRIES.length}\r\n`);
  expect(withoutIds(await stack.line('XRANGE a - +'))).toBe(withoutIds(await stack.line('XRANGE b - +')));
  await stack.line('DEL a b');
  await expectNoLeak(stack);
});

it('continues after an ID in the future', async () => {
  const stack = new Stack();
  await stack.line('XADD a 99999999999999-18446744073709551614 f v');
  expect(await stack.line('XADD a * f v')).toContain('\n99999999999999-18446744073709551615\r');
  expect(await stack.line('XADD a * f v')).toContain('\n100000000000000-0\r');
});
