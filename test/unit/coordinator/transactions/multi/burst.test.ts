import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { atOnce } from '../../../../../src/acceptor/scheduling/slices.js';
import { SplitReplies } from '../../../../../src/coordinator/transactions/multi/split-replies.js';
import { ExecReplies } from '../../../../../src/coordinator/transactions/scheduler/exec-replies.js';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';
import { heard, speaker } from '../../../../support/transactions.js';
import { expectNoLeak } from '../../../../support/values.js';

const stack = new Stack({ shards: 4, maxmemoryPolicy: 'noeviction' });
const client = stack.connect();
/** Inline requests form no bursts. */
const say = speaker(stack, client);

async function pipeline(lines: string): Promise<string> {
  client.send(Buffer.concat(lines.split('; ').map((line) => request(...line.split(' ')))));
  await stack.settle();
  return heard(client);
}

beforeEach(async () => void (await say('FLUSHALL; MULTI; SET a 0; EXEC')));
afterEach(() => void vi.restoreAllMocks());

it('runs a pipeline as one unit, with long replies and jobs in their places', async () => {
  await stack.askAll(['SETRANGE', 'b', 1_000_000, 'x'], ['RPUSH', 'c', ...Array<string>(9000).fill('element')]);
  const lines = 'MULTI; GET a; GET b; LRANGE c 0 -1; GET d; EXEC; MULTI; BITCOUNT b; GET c; GET a; EXEC';
  const expected = await say(lines);
  const submit = vi.spyOn(stack.parts.units, 'submit');
  expect((await pipeline(lines)) === expected).toBe(true);
  expect(submit).toHaveBeenCalledTimes(1);
  await expectNoLeak(stack);
});

it.each(['GET', 'NO a', 'MSET a', 'EXEC x', 'MULTI', 'DISCARD', 'MGET a b'])('stops before %s', async (odd) => {
  const lines = `MULTI; SET a 0; EXEC; MULTI; INCR a; ${odd}; EXEC; MULTI; INCR a; EXEC`;
  expect(await pipeline(lines)).toBe(await say(lines));
});

it('respects watches and waiters', async () => {
  await say('WATCH a; INCR a');
  expect(await pipeline('MULTI; INCR a; EXEC')).toBe('+OK +QUEUED *-1');
  await speaker(stack)('BLPOP q 0');
  expect(await pipeline('MULTI; RPUSH q 1; EXEC; MULTI; RPUSH q 2; EXEC')).toBe('+OK +QUEUED *1 :1 +OK +QUEUED *1 :1');
});

it('refuses only the transactions that need memory', async () => {
  await say('CONFIG SET maxmemory 1');
  // As if memory had filled by itself.
  stack.engine.exports.setMayBeFull(false);
  const replies = await pipeline('MULTI; INCR a; EXEC; MULTI; INCR b; EXEC; MULTI; GET a; EXEC');
  await say('CONFIG SET maxmemory 256mb');
  expect(replies).toMatch(/^(\+OK \+QUEUED -EXECABORT [^+]* OOM [^+]*){2}\+OK \+QUEUED \*1 \$1 0$/);
});

it('finds replies in chunks of any size', () => {
  const replies = ['$-1', '*2|*0|$12|*1|34567|1', '%1|+a|~2|_|,-1.5', ':12', '$0|', '-ERR 5', '=5|txt:a', '*-1'];
  const texts = replies.map((reply) => `${reply}|`.replaceAll('|', '\r\n'));
  const all = Buffer.from(texts.join(''));
  for (let size = 1; size <= all.length; size++) {
    const chunks = Array.from({ length: Math.ceil(all.length / size) }, (_, i) =>
      all.subarray(i * size, (i + 1) * size),
    );
    const split = new SplitReplies(chunks);
    const builder = new ExecReplies([]);
    atOnce(split.index());
    for (let i = texts.length - 1; i >= 0; i--) split.move(i, builder);
    expect(builder.take().join('')).toBe([...texts].reverse().join(''));
  }
});
