/** A list that is doubled again and again by COPY and LMOVEM, which share long elements. */
import { expect, it } from 'vitest';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak } from '../../../support/values.js';

it('cannot grow far beyond the memory limit', async () => {
  const stack = new Stack();
  expect(await stack.line('CONFIG SET maxmemory 16mb')).toBe('+OK\r\n');
  await stack.ask('RPUSH', 'a', 'v'.repeat(1024 ** 2));
  const double = async () => {
    await stack.line('COPY a b');
    return (await stack.line('LMOVEM b a LEFT LEFT COUNT 1000 BULK')).slice(0, 4);
  };
  for (let i = 0; i < 6; i++) expect(await double()).toMatch(/^\*/);
  expect(await double()).toBe('-OOM');
  expect(await stack.line('LLEN a')).toBe(':64\r\n');
  await expectNoLeak(stack);
});
