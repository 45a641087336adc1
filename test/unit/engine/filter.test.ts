import { expect, it } from 'vitest';
import { commandId } from '../../../src/config/commands/table.js';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';
import { names } from '../../support/values.js';

it('lets commands on other keys pass while some keys are held', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const args = ['1', '0', ...names('held', 32)].map((word) => Buffer.from(word));
  void stack.internal.call(0, commandId('_hold'), args, {});
  await stack.settle();

  expect(await stack.askAll(...names('other', 10_000).map((key) => ['GET', key]))).toHaveLength(10_000);
  const waiter = stack.connect();
  waiter.send(request('GET', 'held7'));
  for (let i = 0; i < 5; i++) stack.step();
  expect(waiter.takeReplies()).toEqual([]);
});
