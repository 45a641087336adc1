/** A command with `numkeys`, through routing, ACL, tracking and COMMAND. */
import { describe, expect, it } from 'vitest';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';

const NOT_POSITIVE = '-ERR numkeys should be greater than 0\r\n';

describe.each([1, 4])('SINTERCARD with %i shards', (shards) => {
  it('needs permission for the counted keys only, and reads none if the count is bad', async () => {
    const stack = new Stack({ shards });
    await stack.askAll(['SADD', 'mine', 'a', 'b'], ['SADD', 'secret', 'a']);
    const client = stack.connectAs('user', 'on +@all %R~mine');
    const cases = Object.entries({
      '1 mine LIMIT 1': ':1\r\n',
      '2 mine secret': '-NOPERM No permissions to access a key\r\n',
      '1 mine secret': '-ERR syntax error\r\n',
      '2 secret': "-ERR Number of keys can't be greater than number of args\r\n",
      '4294967297 secret': "-ERR Number of keys can't be greater than number of args\r\n",
      '0 secret': NOT_POSITIVE,
      '01 secret': NOT_POSITIVE,
      '+1 secret': NOT_POSITIVE,
      [`${'1'.repeat(20_000)} secret`]: NOT_POSITIVE,
    });
    for (const [args] of cases) client.send(request('SINTERCARD', ...args.split(' ')));
    await stack.settle();
    expect(client.takeReplies().map(String)).toEqual(cases.map(([, reply]) => reply));
  });

  it('tracks the counted keys, which changes of hashes and sets invalidate', async () => {
    // In a Stack, the duty cycle takes all notes of its shard, so the direct lane has none.
    const stack = new Stack({ shards, dispatch: 'ring' });
    await stack.askAll(['HELLO', 3], ['CLIENT', 'TRACKING', 'ON']);
    for (const write of ['HSET a f v', 'SADD b m']) {
      const [name = '', key = '', ...rest] = write.split(' ');
      await stack.line(`SINTERCARD 1 ${key} LIMIT 1`);
      const replies = await stack.askAll(['SET', 'LIMIT', 'x'], [name, key, ...rest]);
      // Pushes leave before the next reply at the latest.
      replies.push(...(await stack.askAll(['PING'])));
      expect(replies.join('')).toBe(`+OK\r\n:1\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\n${key}\r\n+PONG\r\n`);
    }
  });
});

it('COMMAND describes counted keys', async () => {
  const stack = new Stack();
  expect(await stack.line('COMMAND GETKEYS SINTERCARD 1 a LIMIT 1')).toBe('*1\r\n$1\r\na\r\n');
  expect(await stack.line('COMMAND GETKEYS SINTERCARD 2 a')).toBe('-ERR Invalid arguments specified for command\r\n');
  expect(await stack.line('COMMAND INFO SINTERCARD')).toMatch(/movablekeys\r\n(:0\r\n){3}.*keynumidx/s);
});
