import { expect, it } from 'vitest';
import { type Arg, bulkBytes, elementsOf } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak, names, stringsOf } from '../../../support/values.js';

async function scan(stack: Stack, ...args: Arg[]): Promise<[string, string[]]> {
  const [cursor, elements] = elementsOf(Buffer.from(await stack.ask(...args))) as [Buffer, Buffer];
  return [bulkBytes(cursor).toString(), stringsOf(elements)];
}

it('returns each lasting member once while the set grows and shrinks', async () => {
  const stack = new Stack();
  const lasting = names('lasting', 500);
  await stack.ask('SADD', 's', ...lasting);
  const seen: string[] = [];
  let calls = 0;
  for (let cursor = '0'; cursor !== '0' || calls === 0; calls++) {
    const [next, members] = await scan(stack, 'SSCAN', 's', cursor, 'COUNT', 30, 'MATCH', 'l*');
    seen.push(...members);
    cursor = next;
    await stack.ask(calls % 2 === 0 ? 'SADD' : 'SREM', 's', ...names('passing', 2000));
  }
  expect(calls).toBeGreaterThan(16);
  expect(seen.sort()).toEqual(lasting.sort());
});

it('honours any COUNT, but returns a compact value whole', async () => {
  const stack = new Stack();
  const fields = names('f', 10_000);
  await stack.ask('HSET', 'h', ...fields.flatMap((field) => [field, `v${field}`]));
  for (const count of [1, 1500, 9999]) {
    const [cursor, first] = await scan(stack, 'HSCAN', 'h', 0, 'COUNT', count);
    expect(first.filter((field, i) => first[i + 1] === `v${field}`)).toHaveLength(count);
    const [end, rest] = await scan(stack, 'HSCAN', 'h', cursor, 'NOVALUES', 'COUNT', 2 ** 40);
    expect([end, rest.length]).toEqual(['0', fields.length - count]);
  }
  const [, matches] = await scan(stack, 'HSCAN', 'h', 0, 'MATCH', '*7', 'COUNT', 10_000, 'NOVALUES');
  expect(matches.sort()).toEqual(fields.filter((field) => field.endsWith('7')).sort());
  await stack.ask('SADD', 's', ...names('', 500));
  expect(await scan(stack, 'SSCAN', 's', 0, 'COUNT', 1)).toEqual(['0', names('', 500)]);
  await expectNoLeak(stack);
});
