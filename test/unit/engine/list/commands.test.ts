/** Errors, encodings and events of the list commands. model.test.ts covers their results. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { stringsOf } from '../../../support/values.js';
import { play } from '../script.js';

it.each([1, 4])('checks arguments with %i shards', (shards) =>
  play(
    new Stack({ shards }),
    `RPUSH a x y x
     LPOP a 1 2 => -ERR wrong number of arguments for 'lpop' command
     RPOP a -1 => -ERR value is out of range, must be positive
     LINDEX none x => nil
     LINDEX a x => -ERR value is not an integer or out of range
     LINDEX a 4294967296 => nil
     LSET none x v => -ERR no such key
     LSET a -9223372036854775808 v => -ERR index out of range
     LINSERT a ON x v => -ERR syntax error
     LPOS a x RANK => -ERR syntax error
     LPOS a x COUNT -1 => -ERR COUNT can't be negative
     LPOS a x MAXLEN x => -ERR MAXLEN can't be negative
     LPOS a x RANK 4294967297 => nil
     LPOS a x ${'RANK 1 '.repeat(3000)}RANK 2 => 2
     LMPOP 0 a LEFT => -ERR numkeys should be greater than 0
     LMPOP 2 a LEFT => -ERR syntax error
     LMPOP 2 a b LEFT COUNT 0 => -ERR count should be greater than 0
     LMPOP 1 a LEFT COUNT 1 COUNT 1 => -ERR syntax error
     LMOVE a b LEFT UP => -ERR syntax error
     LMOVEM a b LEFT LEFT COUNT 2 => -ERR syntax error
     LMOVEM a b LEFT LEFT EXACTLY 0 OBO => -ERR count should be greater than 0
     LMOVEM a a LEFT LEFT EXACTLY 2 OBO => ["y" "x"]
     LRANGE a -9223372036854775808 9223372036854775807 => ["y" "x" "x"]
     LPOP a 4294967296 => ["y" "x" "x"]`,
  ),
);

it('reports the encoding that fits list-max-listpack-size', () =>
  play(
    new Stack(),
    `RPUSH a ${'x'.repeat(8176)} 1
     OBJECT ENCODING a => "listpack"
     LSET a 1 128
     OBJECT ENCODING a => "quicklist"
     CONFIG SET list-max-listpack-size 2
     RPUSH b 1 2 3
     OBJECT ENCODING b => "quicklist"
     LPOP b
     OBJECT ENCODING b => "listpack"`,
  ));

it.each([1, 4])('emits events with %i shards', async (shards) => {
  const stack = new Stack({ shards, dispatch: 'ring' });
  const listener = stack.connect();
  listener.send(request('PSUBSCRIBE', '*'));
  await stack.line('CONFIG SET notify-keyspace-events Egl');
  listener.takeReplies();
  for (const [line, events] of [
    ['LPUSHX a 1', ''],
    ['RPUSH a 1 2 3', 'rpush a'],
    ['LSET a 0 4', 'lset a'],
    ['LINSERT a AFTER 2 5', 'linsert a'],
    ['LREM a 0 9', ''],
    ['LREM a 0 5', 'lrem a'],
    ['LPOP a 0', ''],
    ['RPOPLPUSH a b', 'lpush b,rpop a'],
    ['RPOPLPUSH b b', 'lpush b,rpop b'],
    ['LMOVEM a b LEFT RIGHT COUNT 5 BULK', 'rpush b,lpop a,del a'],
    ['LMPOP 2 b a RIGHT', 'rpop b'],
    ['SORT b STORE a', 'sortstore a'],
    ['LTRIM b 1 0', 'ltrim b,del b'],
    ['SORT b STORE a', 'del a'],
    ['SORT b STORE a', ''],
  ] as const) {
    await stack.line(line);
    const heard = listener.takeReplies().map((message) => stringsOf(message).join(' ').split(':')[1]);
    expect(heard.join(), line).toBe(events);
  }
});
