/** Replies, errors, encodings and events of the set commands. */

import { describe, expect, it } from 'vitest';
import { STATS } from '../../../../src/engine/layout/memory.js';
import { STAT_DIRTY } from '../../../../src/engine/layout/stats.js';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { names, stringsOf } from '../../../support/values.js';
import { play } from '../script.js';

const WRONG_TYPE = '-WRONGTYPE Operation against a key holding the wrong kind of value';

describe.each([1, 4])('with %i shards', (shards) => {
  it('combines sets', () =>
    play(
      new Stack({ shards }),
      `SADD a 3 -1 20 4
       SADD d 4 5 3
       SET x text EX 100
       SMISMEMBER a 3 5 03 => [1 0 0]
       SINTER a d a => ["3" "4"]
       SUNION a none d => ["-1" "3" "4" "5" "20"]
       SDIFF a none d => ["-1" "20"]
       SDIFF none a => []
       SDIFF a a => []
       SINTER none x => ${WRONG_TYPE}
       SUNIONSTORE a d x => ${WRONG_TYPE}
       SDIFFSTORE x a d => 2
       TTL x => -1
       SINTERSTORE x a none => 0
       EXISTS x => 0
       SUNIONCARD 2 a d APPROX LIMIT 0 => 5
       SUNIONCARD 2 a d LIMIT 2 => 2
       SDIFFCARD 2 a d LIMIT 4294967297 => 2
       SINTERCARD 2 a d LIMIT 5 limit 1 => 1
       SDIFFCARD 2 a d APPROX => -ERR syntax error
       SINTERCARD 1 a LIMIT => -ERR syntax error
       SINTERCARD 1 a LIMIT -1 => -ERR LIMIT can't be negative
       SINTERCARD 0 a => -ERR numkeys should be greater than 0
       SINTERCARD 2 a => -ERR Number of keys can't be greater than number of args`,
    ));

  it('moves a member', () =>
    play(
      new Stack({ shards }),
      `SADD a m n
       SET x text
       SMOVE none x m => 0
       SMOVE a x other => ${WRONG_TYPE}
       SMOVE x a m => ${WRONG_TYPE}
       SMOVE a a m => 1
       SMOVE a d other => 0
       EXISTS d => 0
       SMOVE a d m => 1
       EXPIRE d 100
       SMOVE a d n => 1
       EXISTS a => 0
       TTL d => 100
       SMEMBERS d => ["m" "n"]`,
    ));
});

it('checks arguments in the order of Redis', () =>
  play(
    new Stack(),
    `SET x text
     SADD s m
     SPOP x -1 => -ERR value is out of range, must be positive
     SPOP x y z => -ERR syntax error
     SPOP x 0 => ${WRONG_TYPE}
     SRANDMEMBER x y z => -ERR syntax error
     HRANDFIELD x y z => -ERR value is not an integer or out of range
     HRANDFIELD x 1 withvaluez => -ERR syntax error
     HRANDFIELD x 4611686018427387904 WITHVALUES => -ERR value is out of range
     SRANDMEMBER none -1000000000000 => []
     SSCAN x y => -ERR invalid cursor
     SSCAN x 0 COUNT 0 => ${WRONG_TYPE}
     SSCAN none 0 COUNT 0 => ["0" []]
     SSCAN s 0 COUNT 0 => -ERR syntax error
     SSCAN s 0 MATCH => -ERR syntax error
     SSCAN s 0 NOVALUES => -ERR NOVALUES option can only be used in HSCAN`,
  ));

it('uses the types of RESP3', async () => {
  const stack = new Stack();
  await play(
    stack,
    `SADD s m
     HSET h f v
     HRANDFIELD h -2 WithValues => ["f" "v" "f" "v"]
     HELLO 3
     HRANDFIELD h -2 WITHVALUES => [["f" "v"] ["f" "v"]]
     HSCAN h 0 => ["0" ["f" "v"]]
     SRANDMEMBER s 2 => ["m"]
     SPOP none => null`,
  );
  const replies = await stack.askAll(['SUNION', 's'], ['SPOP', 's', 2], ['SPOP', 's', 2]);
  expect(replies).toEqual(['~1\r\n$1\r\nm\r\n', '~1\r\n$1\r\nm\r\n', '~0\r\n']);
});

it('gives a stored result the encoding of its members', () =>
  play(
    new Stack(),
    `SADD large m ${names('', 600).join(' ')}
     SADD small 1 2 n
     SINTERSTORE s large small => 2
     OBJECT ENCODING s => "intset"
     SDIFFSTORE s small large => 1
     OBJECT ENCODING s => "listpack"
     SADD s ${'n '.repeat(129).trim()} => 0
     OBJECT ENCODING s => "hashtable"
     SUNIONSTORE s s => 1
     OBJECT ENCODING s => "listpack"`,
  ));

it('keeps integers in numeric order', async () => {
  const stack = new Stack();
  const sorted = [-100000000002, -100000000001, -10, -9, 0, 19, 91, 100000000001, 100000000002].map(String);
  await stack.ask('SADD', 'a', ...sorted.filter((_, i) => i % 3 !== 0).sort());
  await stack.ask('SADD', 'b', ...sorted.filter((_, i) => i % 3 === 0).reverse());
  expect(stringsOf(await stack.line('SUNION a b'))).toEqual(sorted);
});

it('emits events and counts changes', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const listener = stack.connect();
  listener.send(request('PSUBSCRIBE', '*'));
  await stack.line('CONFIG SET notify-keyspace-events EA');
  listener.takeReplies();
  let total = 0;
  for (const [line, changes, events] of [
    ['SADD a 1 2 3 3', 3, 'sadd a'],
    ['SADD a 1', 0, ''],
    ['SUNIONSTORE b a', 1, 'sunionstore b'],
    ['SINTERSTORE b a b', 1, 'sinterstore b'],
    ['SMOVE a b 1', 1, 'srem a'],
    ['SDIFFSTORE b b a', 1, 'sdiffstore b'],
    ['SMOVE b a 1', 2, 'srem b,del b,sadd a'],
    ['SINTERSTORE b a b', 0, ''],
    ['SPOP a 0', 0, ''],
    ['SPOP a 2', 2, 'spop a'],
    ['SDIFFSTORE a a a', 1, 'del a'],
    [`SADD a ${names('', 300).join(' ')}`, 300, 'sadd a'],
    ['SPOP a', 1, 'spop a'],
    ['SPOP a 1000', 299, 'spop a,del a'],
  ] as const) {
    await stack.line(line);
    total += changes;
    expect(stack.shards[0]?.unsigned[(STATS + STAT_DIRTY) >> 2], line).toBe(total);
    const heard = listener.takeReplies().map((message) => stringsOf(message).join(' ').split(':')[1]);
    expect(heard.join(), line).toBe(events);
  }
});
