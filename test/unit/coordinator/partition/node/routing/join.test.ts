/** Joins the replies to the shares of an MGET or a DEL. */
import { expect, it } from 'vitest';
import { atOnce } from '../../../../../../src/acceptor/scheduling/slices.js';
import { commandByName } from '../../../../../../src/config/commands/table.js';
import { divide, join } from '../../../../../../src/coordinator/partition/routing/split.js';

/** A key's first letter is its group. The replies arrive in pieces of `size` bytes. */
function joined(name: string, keys: string[], replies: string[], size = 1000): string {
  const command = commandByName(name);
  const args = keys.map((key) => Buffer.from(key));
  const shares = atOnce(divide(command, args, (key) => key[0]));
  const pieces = replies.map((reply) => reply.match(new RegExp(`[^]{1,${size}}`, 'g')).map((one) => Buffer.from(one)));
  return Buffer.concat(atOnce(join(command, shares, pieces)) as Buffer[]).toString();
}

it.each([1, 2, 3, 4, 5, 11, 1000])('puts the values in the order of the keys, from pieces of %d bytes', (size) => {
  const replies = ['*3\r\n$5\r\n*1\r\n_\r\n$-1\r\n$0\r\n\r\n', '*2\r\n_\r\n$1\r\n\n\r\n'];
  expect(joined('mget', ['a1', 'b1', 'a2', 'a3', 'b2'], replies, size)).toBe(
    '*5\r\n$5\r\n*1\r\n_\r\n_\r\n$-1\r\n$0\r\n\r\n$1\r\n\n\r\n',
  );
});

it('has room for a count with more digits than any share has', () => {
  const keys = Array.from({ length: 10 }, (_, i) => (i < 9 ? `a${i}` : 'b'));
  expect(joined('mget', keys, [`*9\r\n${'_\r\n'.repeat(9)}`, '*1\r\n_\r\n'])).toBe(`*10\r\n${'_\r\n'.repeat(10)}`);
});

it('adds up the counts, and returns the first error', () => {
  expect(joined('del', ['a', 'b'], [':1\r\n', ':12\r\n'], 2)).toBe(':13\r\n');
  expect(joined('del', ['a', 'b', 'c'], [':1\r\n', '-BUSY b\r\n', '-BUSY c\r\n'])).toBe('-BUSY b\r\n');
});
