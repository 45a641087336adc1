/** COMMANDLOG's logs of large commands, and the sessions of HOTKEYS. */
import { describe, expect, it } from 'vitest';
import { plain } from '../../../support/raw-client.js';
import { ReplyReader } from '../../../support/reply-reader.js';
import type { Arg } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { names } from '../../../support/values.js';

async function call(stack: Stack, ...args: Arg[]): Promise<unknown> {
  const [reply] = new ReplyReader().add(Buffer.from(await stack.ask(...args), 'latin1'));
  return plain(reply);
}

async function session(stack: Stack): Promise<Record<string, unknown>> {
  const [fields] = (await call(stack, 'HOTKEYS', 'GET')) as [unknown[]];
  return Object.fromEntries(fields.flatMap((name, i) => (i % 2 === 0 ? [[name, fields[i + 1]]] : [])));
}

describe.each([
  { shards: 1, dispatch: 'direct' },
  { shards: 4, dispatch: 'ring' },
] as const)('with $shards shards and $dispatch dispatch', (options) => {
  it('COMMANDLOG records a mebibyte by default, also in a transaction', async () => {
    const stack = new Stack(options);
    const logged = async (log: string) =>
      ((await call(stack, 'COMMANDLOG', 'GET', -1, log)) as unknown[][]).map(([, , bytes, words]) => [bytes, words]);
    await stack.askAll(['SET', 'small', 'v'.repeat(1_000_000)], ['GET', 'small']);
    await stack.askAll(['MULTI'], ['SET', 'large', 'v'.repeat(1_100_000)], ['EXEC'], ['GET', 'large']);
    expect(await logged('large-request')).toEqual([[1_100_036, ['set', 'large', '... (1100000 bytes)']]]);
    expect(await logged('large-reply')).toEqual([[1_100_012, ['GET', 'large']]]);
    await stack.line('COMMANDLOG RESET large-reply');
    await stack.line('CONFIG SET commandlog-reply-larger-than -1 commandlog-large-request-max-len 0');
    await stack.line('GET large');
    expect([await logged('large-request'), await logged('large-reply')]).toEqual([[], []]);
  });

  it('HOTKEYS charges each key with the bytes and the time of its commands', async () => {
    const stack = new Stack(options);
    await stack.askAll(['RPUSH', 'list', ...names('e', 20_000)], ['SET', 'k', 'v']);
    await stack.line('HOTKEYS START METRICS 2 NET CPU COUNT 3 DURATION 10');
    const [range = ''] = await stack.askAll(
      ['LRANGE', 'list', 0, -1],
      ['GET', 'k'],
      ['GET', 'k'],
      ['SUNION', 'a', 'a'],
      ['GET', 'b'],
    );
    stack.clock.advance(11_000);
    await stack.line('GET k');
    const result = await session(stack);
    expect(result).toMatchObject({ 'tracking-active': 0, 'collection-duration-ms': 10_000 });
    expect(result['by-net-bytes']).toEqual(['list', 41 + range.length, 'k', 54, 'a', 34]);
    expect(result['by-cpu-time-us']).toContain('list');
    expect(await stack.line('HOTKEYS COUNT 1')).toContain('sampled-every');
  });
});

it.each([1, 20])('HOTKEYS estimates heavy traffic from a sample, with SAMPLE %i', async (ratio) => {
  const stack = new Stack();
  await stack.line(`HOTKEYS START METRICS 1 NET COUNT 1 SAMPLE ${ratio}`);
  for (let round = 0; round < 20; round++) {
    await stack.askAll(...names(`k${round}:`, 1000).map((key, i) => ['GET', i % 2 === 0 ? 'h' : key]));
  }
  const [key, bytes] = (await session(stack))['by-net-bytes'] as [string, number];
  expect(key).toBe('h');
  expect(Math.abs((bytes * ratio) / (10_000 * 25) - 1)).toBeLessThan(0.2);
});
