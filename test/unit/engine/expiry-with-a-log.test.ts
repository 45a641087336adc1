/** With a log, reads take keys and fields for expired only by the safe time. */
import { expect, it } from 'vitest';
import { SafeTime } from '../../../src/acceptor/replication/reads/safe-time.js';
import { Stack } from '../../support/stack.js';

it('finds what has become due since the safe time', async () => {
  const stack = new Stack({ shards: 1 });
  const start = stack.clock.now();
  await stack.ask('SET', 'key', 'v', 'PX', 100);
  await stack.ask('HSETEX', 'hash', 'PX', 100, 'FIELDS', 1, 'field', 'v');
  await stack.ask('HSET', 'hash', 'other', 'v');
  stack.shards[0].exports.setReplicated(1);
  stack.clock.advance(500);
  const safeTime = new SafeTime(stack.ports);
  const read = async () => {
    const replies: string[] = [];
    for (const line of ['EXISTS key', 'PTTL key', 'HLEN hash', 'KEYS key']) replies.push(await stack.line(line));
    return replies.join('').replaceAll('\r\n', ' ');
  };
  safeTime.advanceTo(start + 99);
  expect(await read()).toBe(':1 :1 :2 *1 $3 key ');
  safeTime.advanceTo(start + 100);
  expect(await read()).toBe(':0 :-2 :1 *0 ');
});
