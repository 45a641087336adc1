/** What the model leaves out: errors, encodings, events and the fairness of ZRANDMEMBER. */
import { expect, it } from 'vitest';
import { STATS } from '../../../../src/engine/layout/memory.js';
import { STAT_DIRTY } from '../../../../src/engine/layout/stats.js';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, names, stringsOf } from '../../../support/values.js';
import { play } from '../script.js';

const pairs = (count: number) => names('1 m', count).join(' ');

it('refuses invalid arguments before it looks at the key', () =>
  play(
    new Stack(),
    `SET s text
     ZADD s NX XX 1 a => -ERR XX and NX options at the same time are not compatible
     ZADD s gt lt 1 a => -ERR GT, LT, and/or NX options at the same time are not compatible
     ZADD s INCR 1 a 2 b => -ERR INCR option supports a single increment-element pair
     ZADD s CH NX => -ERR syntax error
     ZADD s 1 a 2 => -ERR syntax error
     ZADD s ${pairs(300)} x a => -ERR value is not a valid float
     ZADD s ${pairs(300)} => -WRONGTYPE Operation against a key holding the wrong kind of value
     ZINCRBY s "" a => -ERR value is not a valid float
     ZRANK s a WITHSCORES => -ERR syntax error
     ZREVRANK s a WITHSCORE x => -ERR wrong number of arguments for 'zrevrank' command
     ZCOUNT s 1 [2 => -ERR min or max is not a float
     ZLEXCOUNT s -a + => -ERR min or max not valid string range item
     ZREMRANGEBYLEX s - "" => -ERR min or max not valid string range item
     ZRANGE s 0 1.5 => -ERR value is not an integer or out of range
     ZRANGE s 0 1 LIMIT 0 1 => -ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX
     ZRANGEBYLEX s - + WITHSCORES => -ERR syntax error, WITHSCORES not supported in combination with BYLEX
     ZRANGE s 0 1 BYSCORE LIMIT 0 => -ERR syntax error
     ZRANGE s 0 1 REV REV => -ERR syntax error
     ZRANGEBYSCORE s 0 1 REV => -ERR syntax error
     ZRANGESTORE d s 0 1 WITHSCORES => -ERR syntax error
     ZPOPMIN s -1 => -ERR value is out of range, must be positive
     ZMPOP 1 s LEFT => -ERR syntax error
     ZRANDMEMBER s 1 WITHVALUES => -ERR syntax error`,
  ));

it('treats both zeros as one score, and takes counts beyond 32 bits', () =>
  play(
    new Stack(),
    `ZADD z -0 b 0 a 5e-324 c => 3
     ZRANGEBYSCORE z 0 -0 WITHSCORES => ["a" "0" "b" "0"]
     ZRANGEBYSCORE z (-0 inf => ["c"]
     ZRANGEBYSCORE z 0 1 LIMIT 4294967296 1 => []
     ZRANGEBYSCORE z 0 1 LIMIT 1 4294967296 => ["b" "c"]
     ZRANDMEMBER z -4294967296 => -ERR value is out of range, the reply would exceed 16777216 elements or 512 MB
     ZPOPMAX z 4294967296 => ["c" "5e-324" "b" "0" "a" "0"]`,
  ));

it("reports Redis's encodings", () =>
  play(
    new Stack(),
    `ZADD z ${pairs(128)}
     OBJECT ENCODING z => "listpack"
     ZADD z 1 more
     ZREMRANGEBYRANK z 1 -1
     OBJECT ENCODING z => "skiplist"
     ZRANGESTORE z z 0 -1
     OBJECT ENCODING z => "listpack"
     ZADD z ${'1 m0 '.repeat(129)}
     OBJECT ENCODING z => "skiplist"`,
  ));

it('picks all members about equally often', async () => {
  const stack = new Stack();
  await stack.line(`ZADD z ${pairs(10)}`);
  const distinct = await stack.askAll(...Array.from({ length: 1000 }, () => ['ZRANDMEMBER', 'z', 3]));
  for (const picks of [distinct.flatMap(stringsOf), await askStrings(stack, 'ZRANDMEMBER', 'z', -3000)]) {
    // The mean is 300, and the standard deviation 16.
    for (const name of names('m', 10)) expect(picks.filter((pick) => pick === name).length).toBeGreaterThan(190);
  }
});

it('emits events and counts changes', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const listener = stack.connect();
  listener.send(request('PSUBSCRIBE', '*'));
  await stack.line('CONFIG SET notify-keyspace-events Egz');
  listener.takeReplies();
  let total = 0;
  for (const [line, changes, events] of [
    [`ZADD a ${pairs(1000)}`, 1000, 'zadd a'],
    ['ZADD a 1 m0', 0, ''],
    ['ZINCRBY a 0 m0', 0, ''],
    ['ZADD a 2 m0 3 x', 2, 'zadd a'],
    ['ZADD a INCR 1 x', 1, 'zincr a'],
    ['ZREM a y', 0, ''],
    ['ZRANGESTORE b a -1 -1', 1, 'zrangestore b'],
    ['ZREM b x y', 1, 'zrem b,del b'],
    ['ZRANGESTORE b b 0 -1', 0, ''],
    ['ZRANGESTORE b a 0 -1', 1, 'zrangestore b'],
    ['ZRANGESTORE b a 1 0', 1, 'del b'],
    ['ZREMRANGEBYSCORE a 2 9', 2, 'zremrangebyscore a'],
    ['ZREMRANGEBYLEX a - [m1', 1, 'zremrangebylex a'],
    ['ZREMRANGEBYRANK a 0 299', 300, 'zremrangebyrank a'],
    ['ZPOPMIN a 0', 0, ''],
    ['ZMPOP 2 b a MIN', 1, 'zpopmin a'],
    ['ZMPOP 2 b a MAX COUNT 1000', 697, 'zpopmax a,del a'],
  ] as const) {
    await stack.line(line);
    total += changes;
    expect(stack.shards[0]?.unsigned[(STATS + STAT_DIRTY) >> 2], line).toBe(total);
    const heard = listener.takeReplies().map((message) => stringsOf(message).join(' ').split(':')[1]);
    expect(heard.join(), line).toBe(events);
  }
});
