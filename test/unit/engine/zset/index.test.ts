/** What depends on the hash index: ZSCAN, and members with equal hashes. */
import { describe, expect, it } from 'vitest';
import { SCRATCH_TEXT } from '../../../../src/engine/layout/memory.js';
import { type Arg, bulkBytes, elementsOf } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, expectNoLeak, names, stringsOf } from '../../../support/values.js';
import { play } from '../script.js';

/** The members that each call of a whole scan returns. */
async function scan(stack: Stack, options: Arg[], between?: (calls: number) => Promise<unknown>): Promise<string[][]> {
  const calls: string[][] = [];
  for (let cursor = '0'; cursor !== '0' || calls.length === 0; await between?.(calls.length)) {
    const [next, found] = elementsOf(Buffer.from(await stack.ask('ZSCAN', 'z', cursor, ...options)));
    cursor = bulkBytes(next as Buffer).toString();
    calls.push(stringsOf(found as Buffer).filter((_, i) => i % 2 === 0));
  }
  return calls;
}

function add(stack: Stack, members: readonly string[], scoreOf: (i: number) => number): Promise<string> {
  return stack.ask('ZADD', 'z', ...members.flatMap((member, i) => [scoreOf(i), member]));
}

it.each([1, 100, 1e9])('returns each lasting member once amid changes, with up to %i scores', async (scores) => {
  const stack = new Stack();
  const lasting = names('lasting', 600);
  const change = async (calls: number) => {
    await add(stack, lasting, (i) => (calls % 2 === 0 ? 1 : -1) * (1 + (i % scores)));
    if (calls % 2 === 0) await add(stack, names('passing', 300), (i) => i % scores);
    else await stack.ask('ZREM', 'z', ...names('passing', 300));
  };
  await change(0);
  const calls = await scan(stack, ['COUNT', 15, 'MATCH', 'l*'], change);
  expect(calls.length).toBeGreaterThan(30);
  expect(calls.flat().sort()).toEqual(lasting.sort());
  await expectNoLeak(stack);
});

it('honours COUNT, unless very many members share a few scores', async () => {
  const stack = new Stack();
  const members = names('m', 10_000).sort();
  await add(stack, members, (i) => i);
  for (const count of [150, 250, 6000]) {
    const calls = await scan(stack, ['COUNT', count]);
    expect(calls[0]).toHaveLength(count);
    expect(calls.flat().sort()).toEqual(members);
  }
  await add(stack, members, (i) => i % 2);
  const calls = await scan(stack, ['COUNT', 1]);
  expect(calls.length).toBeLessThanOrEqual(256);
  expect(calls.flat().sort()).toEqual(members);
});

describe('a scan of a set with one score', () => {
  const members = names('m', 3000).sort();

  it('honours COUNT and repeats nothing, while ranks shift both ways', async () => {
    const stack = new Stack();
    await add(stack, members, () => 0);
    expect((await scan(stack, ['COUNT', 1])).map(String)).toEqual(members.toReversed());
    const calls = await scan(stack, ['COUNT', 200, 'MATCH', 'm*'], async (calls) => {
      if (calls > 10) return;
      if (calls % 2 === 1) await add(stack, names('a', 500 * calls), () => 0);
      else await stack.line('ZREMRANGEBYLEX z - (m');
    });
    expect(calls.toReversed().flat()).toEqual(members);
    await expectNoLeak(stack);
  });

  it.each([
    ['the next member is removed', 'ZREMRANGEBYRANK z -101 -101'],
    ['a member moves behind the cursor', 'ZADD z 1 m0'],
    ['the set becomes small', 'ZREMRANGEBYRANK z 20 -1'],
  ])('misses nothing if %s', async (_, change) => {
    const stack = new Stack();
    await add(stack, members, () => 0);
    const seen = new Set((await scan(stack, ['COUNT', 100], async (n) => n === 1 && stack.line(change))).flat());
    expect((await askStrings(stack, 'ZRANGE', 'z', 0, -1)).filter((member) => !seen.has(member))).toEqual([]);
  });

  it('never stops at a member that shares its hash', async () => {
    const stack = new Stack();
    const all = [...withEqualHashes(stack), ...members].sort();
    await add(stack, all, () => 0);
    expect(await scan(stack, ['COUNT', members.length])).toEqual([all]);
  });
});

function withEqualHashes({ engine }: Stack): [string, string] {
  const seen = new Map<number, string>();
  const scratch = Buffer.from(engine.unsigned.buffer, SCRATCH_TEXT, 16);
  for (let i = 0; ; i++) {
    const hash = Number(BigInt.asIntN(32, engine.exports.hashOf(SCRATCH_TEXT, scratch.write(`c${i}`))));
    const earlier = seen.get(hash);
    if (earlier !== undefined) return [earlier, `c${i}`];
    seen.set(hash, `c${i}`);
  }
}

it('tells members with equal hashes apart', async () => {
  const stack = new Stack();
  const [a, b] = withEqualHashes(stack);
  await add(stack, names('m', 200), (i) => 100 + i);
  await stack.ask('ZADD', 'z', 1, a);
  expect(await stack.ask('ZSCORE', 'z', b)).toBe('$-1\r\n');
  for (const score of [2, 1]) {
    await stack.ask('ZADD', 'z', score, b);
    const together = (await scan(stack, ['COUNT', 1])).filter((call) => call.length > 1);
    expect(together.map((call) => call.sort())).toEqual([[a, b].sort()]);
  }
  await play(
    stack,
    `ZINCRBY z 2 ${b} => "3"
     ZMSCORE z ${a} ${b} => ["1" "3"]
     ZPOPMIN z => ["${a}" "1"]
     ZMSCORE z ${a} ${b} => [nil "3"]
     ZADD z 4 ${a} => 1
     ZREM z ${a} ${a} => 1
     ZMSCORE z ${a} ${b} => [nil "3"]`,
  );
});
