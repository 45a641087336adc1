/** Whether a logged write applies depends on these sizes, so they are a stored format. */
import { expect, it } from 'vitest';
import { commandId } from '../../../src/config/commands/table.js';
import { Stack } from '../../support/stack.js';

const LONG = 'x'.repeat(5000);

async function outgrew(stack: Stack, bytes: number): Promise<string> {
  const result = stack.internal.call(0, commandId('_outgrew'), [Buffer.from('k'), Buffer.from(String(bytes))]);
  await stack.line('EXISTS k');
  return (await result).payload.toString();
}

it.each([
  ['a string', ['SET k 12345'], 5],
  ['a packed set', ['SADD k 1 22'], 7],
  ['that set as a trie', [`SADD k 1 22 ${LONG}`, `SREM k ${LONG}`], 7],
  ['a hash', [`HSET k a 1 b ${LONG}`, 'HEXPIRE k 1000 FIELDS 1 a'], 5007],
  ['a list', [`RPUSH k a ${LONG}${' b'.repeat(1000)}`], 8005],
  ['a sorted set', [`ZADD k 1 a 2 ${LONG}`], 5005],
  [
    'a stream',
    ['XADD k 1 name abc', `XADD k 2 a 1 b ${LONG}`, 'XGROUP CREATE k g 0', 'XREADGROUP GROUP g c STREAMS k >'],
    5012,
  ],
  ['a document', ['JSON.SET k $ [1,2]'], 21],
])('the content size of %s', async (_, lines, size) => {
  const stack = new Stack();
  for (const line of lines) await stack.line(line);
  expect([await outgrew(stack, size - 1), await outgrew(stack, size)]).toEqual([':1\r\n', ':0\r\n']);
});

it('a bound is rounded up to an eighth of a power of two', () => {
  const { exports } = new Stack().parts.acceptor.engine;
  const sizes = [0, 1024, 1025, 1152, 1153, 2047, 2 ** 32, Number.POSITIVE_INFINITY];
  expect(sizes.map((bytes) => exports.sizeCode(bytes))).toEqual([1, 56, 57, 57, 58, 64, 232, 255]);
});
