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
