import { expect, it } from 'vitest';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';

it('does not report an earlier command for a request that has to wait', async () => {
  const stack = new Stack({ dispatch: 'ring', slowFrom: 0, slowlogLogSlowerThan: 0 });
  await stack.line('SETRANGE long 30000000 x');
  await stack.line('SLOWLOG RESET');
  const [counter, waiter] = [stack.connect(), stack.connect()];
  counter.send(request('BITCOUNT', 'long'));
  waiter.send(Buffer.concat([request('CLIENT', 'SETNAME', 'waiter'), request('SETBIT', 'long', '0', '1')]));
  await stack.settle();

  const entries = (await stack.line('SLOWLOG GET 100')).split('*6\r\n').filter((entry) => /bitcount/i.test(entry));
  expect(entries).not.toEqual([]);
  expect(entries.filter((entry) => entry.includes('waiter'))).toEqual([]);
});

it.each([129, 8000, 9000, 15_000, 40_000])('tells the true length of an argument of %i bytes', async (length) => {
  const stack = new Stack({ slowFrom: 0, slowlogLogSlowerThan: 0 });
  stack.connect().send(request('SET', 'k', 'x'.repeat(length)));
  await stack.settle();
  expect(await stack.line('SLOWLOG GET 100')).toContain(`\n${'x'.repeat(128)}... (${length - 128} more bytes)\r\n`);
});
