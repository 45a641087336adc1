import { expect, test } from 'vitest';
import { Slices } from '../../../../../../src/acceptor/scheduling/slices.js';
import { areEdits } from '../../../../../../src/coordinator/handlers/compare-and-set/check-edits.js';
import {
  type CollectionType,
  collectionTypeOf,
} from '../../../../../../src/coordinator/handlers/compare-and-set/collection-types.js';
import * as E from '../../../../../../src/engine/layout/edits.js';

function edit(name: Buffer, value: string | undefined): Buffer {
  const head = Buffer.alloc(E.EDIT_HEADER);
  head.writeUInt32LE(name.length, E.EDIT_NAME_BYTES);
  head.writeUInt32LE(value?.length ?? E.EDIT_REMOVES, E.EDIT_VALUE_BYTES);
  return Buffer.concat([head, name, Buffer.from(value ?? '')]);
}

const field = (value?: string): Buffer => edit(Buffer.from('field'), value);
const step = (operation: number, ...operands: bigint[]): Buffer =>
  edit(Buffer.concat([Buffer.of(operation), Buffer.from(BigInt64Array.from(operands).buffer)]), 'value');
const STRING = step(E.EDIT_STRING);

test.each<[string, string, Buffer[], boolean]>([
  ['fields', 'hash', [field('a'), field()], true],
  ['a cut value', 'hash', [field('abc').subarray(0, -1)], false],
  ['a cut header', 'hash', [field('a'), Buffer.of(1)], false],
  ['a member with a value', 'set', [field('a')], false],
  ['list operations', 'list', [step(E.EDIT_LREM), step(E.EDIT_LPUSH), step(E.EDIT_LTRIM, 0n, 1n)], true],
  ['a removal between two prepends', 'list', [step(E.EDIT_LPUSH), step(E.EDIT_LREM), step(E.EDIT_LPUSH)], false],
  ['a missing operand', 'list', [step(E.EDIT_LSET)], false],
  ["another type's operation", 'zset', [step(E.EDIT_RPUSH)], false],
  ['a score that is no number', 'zset', [step(E.EDIT_ZADD, -1n)], false],
  ['an entry', 'stream', [step(E.EDIT_XADD, 0n, 0n, 2n), STRING, STRING, step(E.EDIT_XTRIM, 1n)], true],
  ['an unfinished entry', 'stream', [step(E.EDIT_XADD, 0n, 0n, 2n), STRING], false],
  ['a string outside an entry', 'stream', [STRING], false],
])('checks %s', async (_, type, edits, isValid) => {
  expect(await new Slices().run(areEdits(Buffer.concat(edits), collectionTypeOf(type) as CollectionType))).toBe(
    isValid,
  );
});
