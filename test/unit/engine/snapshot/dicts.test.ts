/** Snapshots of hashes and sets that change meanwhile, and the memory that they keep. */
import { expect, it } from 'vitest';
import { SNAPSHOT_COMPLETE, SNAPSHOT_TOO_LARGE } from '../../../../src/engine/layout/snapshot.js';
import type { Engine } from '../../../../src/shards/wasm/engine.js';
import { dict, linesOf } from '../../../support/dicts.js';
import { Random } from '../../../support/random.js';
import type { Arg } from '../../../support/resp.js';
import { SnapshotReader, snapshotOf } from '../../../support/snapshot-reader.js';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak, housekeep, names } from '../../../support/values.js';

const MIB = 1024 ** 2;

function anyWrite(random: Random): Arg[] {
  const tag = random.below(12);
  const [hash, set] = [`{${tag}}h`, `{${tag}}s`];
  const some = Array.from({ length: random.pick([1, 3, tag < 6 ? 5 : 300]) }, () => random.below(1500));
  const value = () => String(random.word()).repeat(random.chance(0.002) ? 2000 : random.pick([1, 1, tag * 4]));
  if (random.chance(0.3)) return ['HSET', hash, ...some.flatMap((name) => [name, value()])];
  if (random.chance(0.3)) return ['SADD', set, ...some];
  return random.pick<Arg[]>([
    ['HDEL', hash, ...some],
    ['SREM', set, ...some],
    ['HPEXPIRE', hash, random.between(1, 300), 'FIELDS', some.length, ...some],
    ['SPOP', set, 5],
    ['PEXPIRE', random.pick([hash, set]), random.below(500)],
    ['COPY', hash, `${hash}2`, 'REPLACE'],
    ['RENAME', `${hash}2`, hash],
    ['SUNIONSTORE', `${set}2`, set, `${set}2`],
    random.chance(0.05) ? ['FLUSHALL'] : ['DEL', random.pick([hash, set])],
  ]);
}

it.each([
  [1, 1],
  [4, 2],
])('has the data of the cut (%i shards, seed %i)', async (shards, seed) => {
  const random = new Random(seed);
  const stack = new Stack({ shards });
  const write = async (count: number) => {
    for (let i = 0; i < count; i++) await stack.askAll(anyWrite(random));
    stack.clock.advance(random.below(20));
    housekeep(stack);
  };
  let compared = 0;
  for (let round = 0; round < 4; round++) {
    await write(100);
    const expected = linesOf(await snapshotOf(stack));
    // With a limit of 0 the walk waits for the reader after every record, so writes find keys unsaved.
    const reader = new SnapshotReader(stack, 0, 1024 * MIB);
    for (let i = 0; i < 10; i++) {
      await write(15);
      if (i > 4) reader.read(random.below(shards));
    }
    if (round !== 1) {
      await reader.readAll();
      expect(linesOf(reader.keys.values())).toEqual(expected);
      compared += expected.length;
    }
    await reader.end();
  }
  expect(compared).toBeGreaterThan(3000);
  await expectNoLeak(stack);
});

it.each([3, 3000])('omits expired fields that are still stored, of %i', async (count) => {
  const stack = new Stack({ enableDebugCommand: 'yes' });
  await stack.line('DEBUG SET-ACTIVE-EXPIRE 0');
  const fields = names('f', count);
  for (const key of ['all', 'most']) {
    await stack.ask('HSET', key, ...fields.flatMap((name) => [name, 'v']));
    await stack.ask('HPEXPIRE', key, 10, 'FIELDS', count, ...fields);
  }
  await stack.line('HPERSIST most FIELDS 1 f1');
  stack.clock.advance(11);
  expect(linesOf(await snapshotOf(stack))).toEqual(linesOf([dict('hash', 'most', [['f1', 'v']])]));
});

/** Writes 6 MB of fields, spread over `keys` hashes. */
async function writeAll(stack: Stack, keys: number, valueBytes: number, fill: string): Promise<void> {
  const perRequest = Math.ceil(10_000 / valueBytes);
  for (let i = 0; i * perRequest * valueBytes < 6e6; i++) {
    const pairs = names(`${i}:`, perRequest).flatMap((name) => [name, fill.repeat(valueBytes)]);
    expect(await stack.ask('HSET', `h${i % keys}`, ...pairs)).toMatch(/^:/);
  }
}

it.each([
  { keys: 1, valueBytes: 200, free: 0, end: SNAPSHOT_COMPLETE },
  { keys: 1, valueBytes: 20_000, free: 0, end: SNAPSHOT_COMPLETE },
  { keys: 20, valueBytes: 1000, free: 20 * MIB, end: SNAPSHOT_COMPLETE },
  { keys: 20, valueBytes: 1000, free: 0, end: SNAPSHOT_TOO_LARGE },
])('counts copied nodes and evicts nothing for them: %o', async ({ keys, valueBytes, free, end }) => {
  const stack = new Stack({ maxmemory: 9 * MIB, maxmemoryPolicy: 'allkeys-lru' });
  const { exports } = stack.shards[0] as Engine;
  await writeAll(stack, keys, valueBytes, 'a');
  const data = exports.usedBytes();
  const reader = new SnapshotReader(stack, MIB, free);
  await stack.settle();
  expect(exports.snapshotBytes()).toBeLessThan(data / 20);
  await writeAll(stack, keys, valueBytes, 'b');
  expect(Math.abs(exports.usedBytes() - exports.snapshotBytes() - data)).toBeLessThan(data / 20);
  expect(exports.snapshotPeak()).toBeLessThan(data * 1.1);
  await reader.readAll();
  expect(reader.ended).toEqual([end]);
  await reader.end();
  expect(exports.hasSnapshot()).toBe(0);
  expect(await stack.line('INFO stats')).toContain('evicted_keys:0\r\n');
  // The limit is back in force.
  for (let i = 0; i < 60; i++) await stack.ask('SET', `s${i}`, Buffer.alloc(100_000));
  expect(await stack.line('INFO stats')).not.toContain('evicted_keys:0\r\n');
  await expectNoLeak(stack);
});
