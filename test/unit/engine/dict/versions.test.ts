import { expect, it } from 'vitest';
import { SCRATCH } from '../../../../src/engine/layout/memory.js';
import type { Engine } from '../../../../src/shards/wasm/engine.js';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, housekeep, names, stringsOf } from '../../../support/values.js';

const MEMBERS = names('member', 30_000);

async function withSet() {
  const stack = new Stack({ dispatch: 'ring' });
  await stack.ask('SADD', 'set', ...MEMBERS);
  return stack;
}

it('copies only one path when a copy is changed', async () => {
  const stack = await withSet();
  const nodes = checkValues(stack);
  await stack.line('COPY set copy');
  expect(checkValues(stack)).toBe(nodes);
  await stack.line('SREM copy member7');
  expect(checkValues(stack) - nodes).toBeLessThanOrEqual(4);
  expect(await stack.line('SISMEMBER set member7')).toBe(':1\r\n');
});

it('frees a deleted value in steps', async () => {
  const stack = await withSet();
  const nodes = checkValues(stack);
  await stack.line('DEL set');
  stack.shards[0]?.exports.housekeep();
  expect(checkValues(stack)).toBeGreaterThan(nodes / 2);
  housekeep(stack);
  expect(checkValues(stack)).toBe(0);
});

it('merges nodes when most members are gone', async () => {
  const stack = await withSet();
  await stack.ask('SREM', 'set', ...MEMBERS.slice(5));
  housekeep(stack);
  expect(checkValues(stack)).toBe(1);
});

it('replies with the members as they were when the command began', async () => {
  const stack = await withSet();
  const [reader, writer] = [stack.connect(), stack.connect()];
  reader.send(request('SMEMBERS', 'set'));
  writer.send(Buffer.concat([request('SREM', 'set', 'member1'), request('SADD', 'set', 'new'), request('DEL', 'set')]));
  await stack.settle();
  expect(stringsOf(reader.takeReplies()[0] as Buffer).sort()).toEqual([...MEMBERS].sort());
  await expectNoLeak(stack);
});

it.each([
  ['FLUSHALL', 0, 0],
  ['SWAPDB 0 1', 0, 31_000],
])('applies %s to the result of a long write that it interrupts', async (line, inFirst, inSecond) => {
  const stack = await withSet();
  stack.connect().send(request('SADD', 'set', ...names('more', 1000)));
  stack.connect().send(request(...line.split(' ')));
  await stack.settle();
  const replies = await stack.askAll(['SCARD', 'set'], ['SELECT', 1], ['SCARD', 'set']);
  expect(replies).toEqual([`:${inFirst}\r\n`, '+OK\r\n', `:${inSecond}\r\n`]);
  await expectNoLeak(stack);
});

it('keeps names with equal hashes apart, in one order', async () => {
  const stack = await withSet();
  const { bytes, exports } = stack.shards[0] as Engine;
  const seen = new Map<number, string>();
  let twins: string[] = [];
  for (let i = 0; twins.length === 0; i++) {
    const name = `twin${i}`;
    bytes.set(Buffer.from(name), SCRATCH);
    const hash = Number(BigInt.asIntN(32, exports.hashOf(SCRATCH, name.length)));
    if (seen.has(hash)) twins = [seen.get(hash) as string, name];
    seen.set(hash, name);
  }
  await stack.line('COPY set other');
  expect(await stack.ask('SADD', 'set', ...twins)).toBe(':2\r\n');
  await stack.ask('SADD', 'other', ...twins.toReversed());
  expect(await askStrings(stack, 'SMEMBERS', 'other')).toEqual(await askStrings(stack, 'SMEMBERS', 'set'));
  await stack.line(`SREM set ${twins[0]}`);
  expect(await stack.askAll(...twins.map((name) => ['SISMEMBER', 'set', name]))).toEqual([':0\r\n', ':1\r\n']);
});
