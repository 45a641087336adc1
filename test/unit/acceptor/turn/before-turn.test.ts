/** In-process clients are read before a turn, even if reading one causes another to write. */
import { expect, it } from 'vitest';
import { Stack } from '../../../support/stack.js';
import { waitFor } from '../../../support/wait.js';

it('runs a beforeTurn callback that another one registered', async () => {
  const { dispatcher } = new Stack();
  const read: string[] = [];
  dispatcher.beforeTurn(() => {
    read.push('first');
    dispatcher.beforeTurn(() => read.push('second'));
  });
  await waitFor(() => read.length === 2, 1000);
  expect(read).toEqual(['first', 'second']);
});
