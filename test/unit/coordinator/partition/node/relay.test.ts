import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import type { Environment } from '../../../../../src/acceptor/environment.js';
import { Relay, unpack } from '../../../../../src/coordinator/partition/everywhere/publish.js';
import { firstMap } from '../../../../../src/coordinator/partition/protocol/map.js';

/** A relay to one group, which answers when `answer` is called. */
function relayToSlowGroup() {
  const batches: string[][] = [];
  const waiting: (() => void)[] = [];
  const warning = vi.fn();
  const callGroup = (_group: string, words: readonly unknown[]) => {
    batches.push([...unpack(words[2] as Buffer)].map(([isShard, channel]) => `${isShard ? 's:' : ''}${channel}`));
    return new Promise<null>((resolve) => waiting.push(() => resolve(null)));
  };
  const groups = { map: firstMap('id', 1, 'other'), state: undefined, links: { callGroup } };
  const { forward } = new Relay({ log: { warning } as unknown as Environment['log'] }, groups);
  const answerAll = async () => {
    while (waiting.length !== 0) {
      waiting.shift()?.();
      await nextTurn();
    }
  };
  return { forward, batches, warning, answerAll };
}

it('sends one batch at a time, and joins those that wait', async () => {
  const { forward, batches, answerAll } = relayToSlowGroup();
  for (const turn of ['ab', 'c', 'dé']) {
    forward([...turn].map((channel) => [channel === 'c', channel, Buffer.from('payload')]));
    await nextTurn();
  }
  expect(batches).toEqual([['a', 'b']]);
  await answerAll();
  expect(batches[1]).toEqual(['s:c', 'd', 'é']);
});

it('drops what exceeds the backlog of a slow group, and says so once', async () => {
  const { forward, batches, warning, answerAll } = relayToSlowGroup();
  const payload = Buffer.alloc(8 * 1024 ** 2);
  for (const channel of 'abcdefg') forward([[false, channel, payload]]);
  await answerAll();
  expect(batches.flat().join('')).toBe('abcde');
  expect(warning).toHaveBeenCalledOnce();
});
