/** Random writes of lists, sorted sets and streams at the memory limit. */

import { describe, expect, it } from 'vitest';
import { PAGE } from '../../../../src/engine/layout/memory.js';
import { Random } from '../../../support/random.js';
import { type Arg, request } from '../../../support/resp.js';
import { SEED } from '../../../support/seed.js';
import { runShortSlices } from '../../../support/short-slices.js';
import { Stack } from '../../../support/stack.js';
import { TREE_TYPES, treeRead, treeWrite } from '../../../support/tree-writes.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const NAMES = ['a', 'b', 'c'];
const KEYS = NAMES.flatMap((name) => TREE_TYPES.map((type) => `${type}:${name}`));
const LENGTHS = [0, 400, 3000, 480, 0, 600, 100];
const SIZES = { many: 1200, lengths: [...LENGTHS, 40_000, ...Array<number[]>(40).fill(LENGTHS).flat()] };
const MIB = 1024 ** 2;

/** Sets the limit relative to what is in use. */
async function leaveRoom(stack: Stack, bytes: number): Promise<void> {
  const used = stack.shards.reduce((sum, { exports }) => sum + exports.usedPages() * PAGE, 0);
  expect(await stack.ask('CONFIG', 'SET', 'maxmemory', Math.max(MIB, used + bytes))).toBe('+OK\r\n');
}

/** What may happen to a key while a job works on it. */
function disturbance(random: Random): Arg[] {
  const key = random.pick(KEYS);
  if (random.chance(0.02)) return ['FLUSHDB'];
  return random.pick<Arg[]>([
    treeRead(key),
    ['DUMP', key],
    ['PEXPIRE', key, random.below(40)],
    ['SWAPDB', 0, 1],
    ['MOVE', key, 1],
    ['DEL', key, ...names('key:', random.pick([2, 1500]))],
    ['MSET', ...names('key:', 4).flatMap((name) => [name, '1'.repeat(random.pick([1, 1, 100_000]))])],
    ['SET', `filler:${random.word()}`, 'v'.repeat(500_000)],
  ]);
}

describe.each([1, 4])(`with %i shards (SEED=${SEED})`, { timeout: 120_000 }, (shards) => {
  it('without eviction, a write happens as with ample memory or not at all', async () => {
    const random = new Random(SEED + shards);
    const tight = new Stack({ shards, maxmemoryPolicy: 'noeviction' });
    const ample = new Stack({ zsetMaxListpackEntries: 0 });
    const refused = new Set<string>();
    for (let round = 0; round < 8; round++) {
      for (let i = 0; i < 80; i++) {
        // Far enough below the usage, the reserve runs out too.
        if (i >= 30) await leaveRoom(tight, random.between(-random.pick([0, 3, 8]) * MIB, MIB));
        const words = treeWrite(random, NAMES, SIZES);
        const reply = await tight.ask(...words);
        const label = `${round}.${i}: ${words.slice(0, 9).map((word) => `${word}`.slice(-20))}: ${reply.slice(0, 60)}`;
        if (reply.startsWith('-OOM')) refused.add(`${words[0]}`);
        else expect(reply === (await ample.ask(...words)), label).toBe(true);
      }
      checkValues(tight);
      await leaveRoom(tight, 256 * MIB);
      for (const key of KEYS) {
        const isSame = (await tight.ask(...treeRead(key))) === (await ample.ask(...treeRead(key)));
        expect(isSame, `${key} after round ${round}`).toBe(true);
      }
    }
    expect([...refused]).toEqual(expect.arrayContaining(['RPUSH', 'ZADD', 'XADD']));
    await expectNoLeak(tight);
  });

  it('jobs end and leak nothing amid eviction, expiry, flushes and swaps', async () => {
    const random = new Random(SEED + shards);
    const stack = new Stack({ shards, dispatch: 'ring', maxmemoryPolicy: 'allkeys-lru' });
    const clients = Array.from({ length: 5 }, () => stack.connect());
    const draw = () => (random.chance(0.25) ? disturbance(random) : treeWrite(random, NAMES, SIZES));
    for (let round = 0; round < 50; round++) {
      if (round % 5 === 0) await leaveRoom(stack, round % 10 === 0 ? 64 * MIB : 0);
      for (const client of clients) {
        client.send(Buffer.concat(Array.from({ length: 4 }, () => request(...draw()))));
        await runShortSlices(stack, random.below(4));
        stack.clock.advance(random.below(5));
        checkValues(stack);
      }
      await stack.settle();
      for (const client of clients) expect(client.takeReplies().length).toBe(4);
    }
    expect(await stack.line('INFO stats')).toMatch(/evicted_keys:[1-9]/);
    await expectNoLeak(stack);
  });
});
