/** Lua prints 14 digits of a number, so no cursor may have more. */
import { expect, it } from 'vitest';
import { longCursor } from '../../../src/rings/messages/scan-cursor.js';
import { Stack } from '../../support/stack.js';
import { names } from '../../support/values.js';

const MEMBERS = names('m', 4000);

it.each([
  ['SCAN', ['MSET', ...MEMBERS.flatMap((name) => [name, 0])]],
  ['SSCAN k', ['SADD', 'k', ...MEMBERS]],
  ['HSCAN k', ['HSET', 'k', ...MEMBERS.flatMap((name) => [name, 0])]],
  ['ZSCAN k', ['ZADD', 'k', ...MEMBERS.flatMap((name) => [0, name])]],
])('%s has short cursors', async (scan, fill) => {
  const stack = new Stack({ shards: 3 });
  await stack.ask(...fill);
  const found: string[] = [];
  let cursor = 0;
  do {
    const reply = await stack.line(`${scan} ${cursor} COUNT 50`);
    // Nodes exchange the long form.
    if (scan === 'SCAN') expect(await stack.line(`SCAN ${longCursor(cursor)} COUNT 50`)).toBe(reply);
    found.push(...(reply.match(/m\d+/g) ?? []));
    cursor = Number(reply.split('\r\n')[2]);
    expect(cursor).toBeLessThan(10 ** 14);
  } while (cursor !== 0);
  expect(found.sort()).toEqual(MEMBERS.toSorted());
});
