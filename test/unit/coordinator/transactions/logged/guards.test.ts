/** A guard decides the same on a node that saw its entry and on one that has it from a snapshot. */
import { describe, expect, it } from 'vitest';
import { atOnce } from '../../../../../src/acceptor/scheduling/slices.js';
import { type ClusterMap, newGroup, withGroup } from '../../../../../src/coordinator/partition/protocol/map.js';
import {
  boundOf,
  type UnitRecord,
  writeUnits,
} from '../../../../../src/coordinator/transactions/logged/units-entry.js';
import { FRAMES, GUARD, UNIT } from '../../../../../src/rings/messages/unit-records.js';
import { binOfKey } from '../../../../support/groups.js';
import { Stack, type StackOptions } from '../../../../support/stack.js';
import { framesOf } from '../../../../support/test-session.js';

async function finish<T>(stack: Stack, work: Promise<T>): Promise<T> {
  let isDone = false;
  const result = work.finally(() => {
    isDone = true;
  });
  while (!isDone) await stack.settle();
  return result;
}

function apply(stack: Stack, ...records: UnitRecord[]): Promise<void> {
  const data = atOnce(writeUnits(records, boundOf(records.flat())));
  const entry = {
    index: 1,
    timeMs: stack.clock.now(),
    aheadMs: 0,
    databases: 16,
    start: 0,
    end: data.length,
    isOwn: false,
  };
  const next = { type: 'units', index: 1, entries: [entry], data } as const;
  return finish(stack, new Promise((done) => stack.parts.loggedUnits.apply(next, done)));
}

function unit(line: string, guard = ''): UnitRecord[] {
  const [{ bytes }, start, end] = framesOf([line.split(' ')]);
  return [
    [FRAMES, 0, 2, bytes.subarray(start, end)],
    [UNIT, 0, guard],
  ];
}

async function guarded(options: StackOptions, forMs = 1000): Promise<Stack> {
  const stack = new Stack({ ...options, dispatch: 'ring' });
  await stack.line('SET k v');
  await apply(stack, [GUARD, 0, 'g', String(stack.clock.now() + forMs), ['\0k', '\0missing\xff']]);
  return stack;
}

async function commits(stack: Stack, ...earlier: UnitRecord[]): Promise<boolean> {
  await apply(stack, ...earlier, ...unit('SET done 1', 'g'));
  return (await stack.line('DEL done')) === ':1\r\n';
}

async function restored(from: Stack): Promise<Stack> {
  const stack = new Stack({ shards: 3 });
  if ((await from.line('EXISTS k')) === ':1\r\n') await stack.line('SET k v');
  const saved = Object.entries(await finish(from, from.parts.loggedUnits.save(from.clock.now())));
  const fields = Object.fromEntries(saved.map(([name, text]) => [name, Buffer.from(text)]));
  await finish(stack, stack.parts.loggedUnits.load(fields, from.clock.now()));
  return stack;
}

describe.each<StackOptions>([{ shards: 1 }, { shards: 4 }])('with %o', (options) => {
  it.each([
    ['SET k v', false],
    ['RENAME k other', false],
    ['FLUSHALL', false],
    ['SWAPDB 0 1', false],
    ['SETNX k w', true],
    ['COPY k k DB 1', true],
  ])('%s before the cut, or in the entry of the transaction', async (line, isIntact) => {
    const stack = await guarded(options);
    const early = await restored(stack);
    await stack.line(line);
    const late = await restored(stack);
    expect([await commits(stack), await commits(late), await commits(early, ...unit(line))]).toEqual(
      Array(3).fill(isIntact),
    );
    expect([await commits(stack), stack.parts.watches.size]).toEqual([false, 0]);
  });
});

it.each([
  [1000, 999, true],
  [1000, 1000, false],
  [1e9, 60_000, false],
])('a guard on a key that lives %i ms, after %i ms', async (forMs, afterMs, isIntact) => {
  const stack = await guarded({}, forMs);
  stack.clock.advance(afterMs);
  expect(await commits(stack)).toBe(isIntact);
});

describe('in a partitioned cluster', () => {
  const [own, other] = ['00000001', '00000002'];
  const bins = [binOfKey('k')];
  const withOther = (map: ClusterMap): ClusterMap => withGroup(map, newGroup(other));

  async function partitioned(): Promise<Stack> {
    const stack = await guarded({ shards: 1 });
    await finish(stack, stack.parts.groups.apply({ type: 'found', id: own, cluster: 'c', replicas: 1 }));
    return stack;
  }

  it.each<[string, (map: ClusterMap) => ClusterMap]>([
    ['a second group', withOther],
    [
      'a later owner of the key',
      (map) => ({ ...withOther(map), claims: map.claims.with(binOfKey('k'), { owner: other, epoch: 3 }) }),
    ],
  ])('a guard does not depend on whether this replica has heard of %s', async (_, change) => {
    const stack = await partitioned();
    stack.parts.groups.hear(change(stack.parts.groups.map as ClusterMap));
    expect(await commits(stack)).toBe(true);
  });

  it("the entry that closes its key's bin breaks a guard", async () => {
    const stack = await partitioned();
    const { groups } = stack.parts;
    await finish(stack, groups.apply({ type: 'learn', map: withOther(groups.map as ClusterMap) }));
    await finish(stack, groups.apply({ type: 'export', number: 1, to: other, bins }));
    await finish(stack, groups.apply({ type: 'close', number: 1 }));
    expect(await commits(stack)).toBe(false);
  });
});
