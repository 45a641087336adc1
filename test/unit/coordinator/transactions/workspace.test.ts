/** The shard in which a command over slots runs on copies. */
import { expect, it, vi } from 'vitest';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';
import { withWorkspace } from '../../../../src/coordinator/transactions/split/workspace.js';

const append = (value: string, nowMs = 1000) =>
  withWorkspace({ run: atOnce } as never, nowMs, async ({ run }) => {
    const length = await run(['append', ['key', Buffer.from(value)]], 2);
    await run(['pexpireat', ['key', 1500]], 2);
    return `${length}${await run(['pttl', ['key']], 2)}`.replaceAll('\r\n', '');
  });

it('is used again, empty and at any time, unless it has grown much', async () => {
  await append('first');
  using instances = vi.spyOn(WebAssembly, 'Instance');
  expect([await append('a', 2000), await append('bc', 1000), await append('d', 500)]).toEqual([
    ':1:-2',
    ':2:500',
    ':1:1000',
  ]);
  expect(instances).not.toHaveBeenCalled();
  await append('x'.repeat(80 * 1024 ** 2));
  expect(await append('e')).toBe(':1:500');
  expect(instances).toHaveBeenCalledOnce();
});
