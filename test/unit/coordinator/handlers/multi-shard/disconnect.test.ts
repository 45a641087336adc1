/** If a client disconnects during a multi-step command, the remaining steps still use its database. */
import { expect, it } from 'vitest';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';

const SHARDS = 4;
const DATABASE = 5;

/** The parameter is the number of server steps before the client disconnects. */
it.each([0, 1, 2])('changes no other database, after %i steps', async (steps) => {
  const stack = new Stack({ shards: SHARDS, dispatch: 'ring' });
  const [source, other, target, free] = stack.keyOfEach() as [string, string, string, string];
  const leaving = stack.connect();
  leaving.send(
    Buffer.concat([request('SELECT', DATABASE), request('MSET', source, 'a', other, 'b', target, 'old', free, 'x')]),
  );
  await stack.settle();
  leaving.send(request('BITOP', 'OR', target, source, other));
  for (let i = 0; i < steps; i++) {
    stack.step();
    await new Promise(setImmediate);
  }
  stack.disconnect(leaving);
  const next = stack.connect();
  next.send(request('SELECT', DATABASE + 1));
  await stack.settle();

  const [, inFirst, , inNext, , there] = await stack.askAll(
    ['SELECT', 0],
    ['DBSIZE'],
    ['SELECT', DATABASE + 1],
    ['DBSIZE'],
    ['SELECT', DATABASE],
    ['GET', target],
  );
  expect([inFirst, inNext]).toEqual([':0\r\n', ':0\r\n']);
  expect(there).toBe('$1\r\nc\r\n');
});
