/** Lists, sorted sets and streams in every RDB encoding, intact and damaged, in files and in DUMP payloads. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readElements } from '../../../../../src/lifecycle/snapshot/rdb/elements.js';
import type { SnapshotKey } from '../../../../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { payload } from '../../../../support/dicts.js';
import { BAD_FORMAT, dump, expectDamageHandled, fileOf } from '../../../../support/payloads.js';
import { savedStream } from '../../../../support/saved-stream.js';
import { NEWER_STREAMS, SMALL_TREES } from '../../../../support/saved-trees.js';
import { codecEngine, decodeFile } from '../../../../support/snapshot.js';
import { snapshotOf } from '../../../../support/snapshot-reader.js';
import { Stack } from '../../../../support/stack.js';
import { expectNoLeak } from '../../../../support/values.js';

const engine = codecEngine();

function textOf({ type, value }: SnapshotKey): string {
  const elements = readElements(value);
  if (type === 'list') return String(elements.map((each) => each.value));
  if (type === 'zset') return String(elements.map((each) => `${each.value}=${each.name.readDoubleLE()}`).sort());
  const { entries, lastId, maxDeletedId, entriesAdded, groups } = savedStream(value);
  return [
    ...entries.map(({ id, strings }) => `${id} ${strings}`),
    `last ${lastId} deleted ${maxDeletedId} added ${entriesAdded}`,
    ...groups.flatMap((group) => [
      `${group.name} ${group.lastId} read ${group.entriesRead} released [${group.released}]`,
      ...group.pending.map(({ id, time, deliveries }) => `${id} at ${time} x${deliveries}`),
      ...group.consumers.map((each) => `${each.name} seen ${each.seenTime} active ${each.activeTime} [${each.owned}]`),
    ]),
  ].join('; ');
}

it.each([
  ['redis-7.0', SMALL_TREES],
  ['redis-8.8', [...SMALL_TREES, ...NEWER_STREAMS]],
])('reads a file of %s', async (writer, requests) => {
  const file = readFileSync(new URL(`../../../../fixtures/${writer}-trees.rdb`, import.meta.url));
  const linesOf = (keys: readonly SnapshotKey[]) =>
    keys.map((each) => `${each.key} ${each.expiry} ${textOf(each).replace(/(seen|active) \d+/g, '$1')}`).sort();
  const stack = new Stack();
  await stack.askAll(...requests);
  const expected = linesOf(await snapshotOf(stack));
  for (const chunkBytes of [1, 1e9]) {
    expect(linesOf(decodeFile(engine, file, { chunkBytes, shards: 3 }).keys)).toEqual(expected);
  }
});

/** `a` and 2. */
const ZIPLIST = '10 10000000 0d000000 0200 000161 03f3 ff';
const LISTPACK = '0c 0c000000 0200 816102 0201 ff';
const NO_ZIPLIST = '0b 0b000000 0a000000 0000 ff';
const NO_LISTPACK = '07 07000000 0000 ff';

const id = (ms: number) => `000000000000000${ms} 0000000000000001`;
const time = (ms: number) => `0${ms}00000000000000`;
/** 1-1 has the shared field, 2-1 is deleted, and 3-1 has its own field. */
const NODE = `10 ${id(1)} 38 38000000 1600 0201 0101 0101 816102 0001
  0201 0001 0001 816202 0401  0301 0101 0001 816202 0401  0001 0201 0001 0101 816302 816402 0601 ff`.replace('\n', '');
const ENTRIES = `01 ${NODE} 02 0301`;
const COUNTED = `${ENTRIES} 0101 0201 03`;
const PENDING = `${id(1)} ${time(5)} 02`;
const RELEASED = `${id(2)} ${time(0)} 01 ${id(3)} ${time(0)} 00`;
const CONSUMER = `0163 ${time(7)} ${time(6)} 01 ${id(1)}`;
const OLDER_CONSUMER = `0163 ${time(7)} 01 ${id(1)}`;
const ACTIVE_TIMES = `fa 16 ${Buffer.from('ringshard-active-times').toString('hex')}`;
const PRODUCERS = '4064 4064 01 0170 02 0169 0101 016a 0301 02 04';
/** The start of a stream with one group, up to its pending entries. */
const GROUP = `${COUNTED} 01 0167 0301 03`;
const TEXT = '1-1 a,b; 3-1 c,d; last 3-1 deleted 2-1 added 3; g 3-1 read 3 released';
const ACTIVE = `${TEXT} []; 1-1 at 5 x2; c seen 7 active 6 [1-1]`;

describe.each([
  ['a list', '01 03 0161 c002 c3050a0061e00000', 'a,2,aaaaaaaaaa', [1, 9]],
  ['a list in a ziplist', `0a ${ZIPLIST}`, 'a,2', [1, 9]],
  ['a quicklist of ziplists', `0e 03 ${ZIPLIST} ${NO_ZIPLIST} ${ZIPLIST}`, 'a,2,a,2', [1, 9]],
  [
    'a quicklist with plain and compressed nodes',
    `12 04 02 c30f1307130000000100 8a61e00000010bff 01 c3050a0062e00000 02 ${NO_LISTPACK} 02 ${LISTPACK}`,
    'aaaaaaaaaa,bbbbbbbbbb,a,2',
    [1, 9],
  ],
  ['scores as text', '03 03 0161 03312e35 0162 fe 0163 ff', 'a=1.5,b=Infinity,c=-Infinity', [5, 9]],
  ['binary scores', '05 02 0162 000000000000f07f 0163 000000000000f83f', 'b=Infinity,c=1.5', [5, 9]],
  ['a sorted set in a ziplist', `0c ${ZIPLIST}`, 'a=2', [5, 9]],
  ['a sorted set in a listpack', `11 ${LISTPACK}`, 'a=2', [5, 9]],
  ['a stream of Redis 5', `0f ${ENTRIES} 00`, '1-1 a,b; 3-1 c,d; last 3-1 deleted 0-0 added 2', [15, 9]],
  ['an empty stream', '0f 00 00 0500 00', 'last 5-0 deleted 0-0 added 0', [15, 9]],
  [
    'a stream of Redis 7.0',
    `13 ${GROUP} 01 ${PENDING} 01 ${OLDER_CONSUMER}`,
    ACTIVE.replace('active 6', 'active 7'),
    [19, 10],
  ],
  [
    'a stream with active times',
    `13 ${GROUP} 01 ${PENDING} 01 ${OLDER_CONSUMER} ${ACTIVE_TIMES} 08 ${time(6)}`,
    ACTIVE,
    [19, 10],
  ],
  ['a stream of Redis 7.2', `15 ${GROUP} 01 ${PENDING} 01 ${CONSUMER}`, ACTIVE, [19, 10]],
  ['a stream of Redis 8.6', `1a ${GROUP} 01 ${PENDING} 01 ${CONSUMER} ${PRODUCERS}`, ACTIVE, [26, 13]],
  [
    'a stream of Redis 8.8',
    `1b ${GROUP} 03 ${PENDING} ${RELEASED} 01 ${CONSUMER} 02 ${id(3)} ${id(2)} ${PRODUCERS}`,
    `${TEXT} [3-1,2-1]; 1-1 at 5 x2; 2-1 at 0 x1; 3-1 at 0 x0; c seen 7 active 6 [1-1]`,
    [27, 14],
  ],
])('%s', (name, body, text, typeAndVersion) => {
  const intact = payload(body, 14);

  it('is loaded, restored, and dumped with the lowest version', async () => {
    expect(decodeFile(engine, fileOf(intact), { chunkBytes: 1 }).keys.map(textOf)).toEqual([text]);
    const stack = new Stack();
    expect(await stack.ask('RESTORE', 'k', 0, intact)).toBe('+OK\r\n');
    expect((await snapshotOf(stack)).map(textOf)).toEqual([text]);
    const dumped = await dump(stack, 'k');
    expect([dumped[0], dumped.at(-10)]).toEqual(typeAndVersion);
  });

  it('is skipped at feature level 2', () => {
    const older = codecEngine();
    older.exports.setLevel(2);
    expect(Object.values(decodeFile(older, fileOf(intact), { chunkBytes: 1 }).decoder.skipped)).toEqual([1]);
  });

  // The stream of 8.8 has all that the others have. One that is cut before its active times is valid.
  if (!/Redis (5|7|8\.6)|active/.test(name))
    it('is refused or valid when damaged', () => expectDamageHandled(engine, intact));
});

it('accepts a count of added entries that has overflowed in Redis', async () => {
  const stack = new Stack();
  await stack.ask('RESTORE', 'k', 0, payload(`13 ${ENTRIES} 0101 0201 818000000000000001 00`, 10));
  expect(String((await snapshotOf(stack)).map(textOf))).toContain(`added ${2n ** 63n - 1n}`);
});

it('works out how many entries a group of Redis 5 has read', async () => {
  const stack = new Stack();
  await stack.ask('RESTORE', 'k', 0, payload(`0f ${ENTRIES} 02 0167 0301 00 00 0168 0201 00 00`, 9));
  expect(String((await snapshotOf(stack)).map(textOf))).toMatch(/g 3-1 read 2 .* h 2-1 read -1 /);
});

it.each([
  ...['01', '02', '03', '04', '05', '0e', '12'].map((type) => `${type} 00`),
  ...['0a', '0c', '0d', '0e 01'].map((type) => `${type} ${NO_ZIPLIST}`),
  ...['10', '11', '14', '12 01 02'].map((type) => `${type} ${NO_LISTPACK}`),
  '0b 08 02000000 00000000',
  '09 02 00ff',
])('skips an empty value in a file, and does not restore it: %s', async (body) => {
  const { keys, decoder } = decodeFile(engine, fileOf(payload(body, 11)));
  expect([keys, decoder.keys, decoder.expired]).toEqual([[], 0, 0]);
  expect(await new Stack().ask('RESTORE', 'k', 0, payload(body, 11))).toBe(BAD_FORMAT);
});

it.each([
  ['an unknown kind of node', '12 01 03 0161'],
  ['a NaN as text', '03 01 0161 fd'],
  ['a binary NaN', '05 01 0161 000000000000f87f'],
  ['a score that is no number', '11 0d 0d000000 0200 816102 816102 ff'],
  ['a member without a score', '11 0a 0a000000 0100 816102 ff'],
  ['a member twice', '03 02 0161 fe 0161 ff'],
  ['an empty node of a stream', `0f 01 10 ${id(1)} ${NO_LISTPACK} 00 0301 00`],
  ['entries out of order', `0f 02 ${NODE} ${NODE} 04 0301 00`],
  ['a wrong length', `0f 01 ${NODE} 03 0301 00`],
  ['a last ID before the last entry', `0f 01 ${NODE} 02 0201 00`],
  ['a group twice', `0f ${ENTRIES} 02 0167 0301 00 00 0167 0301 00 00`],
  ['an active time without a consumer', `13 ${GROUP} 00 00 ${ACTIVE_TIMES} 08 ${time(6)}`],
  ['half an active time', `13 ${GROUP} 01 ${PENDING} 01 ${OLDER_CONSUMER} ${ACTIVE_TIMES} 08 06000000`],
  ['another field after a stream', `13 ${GROUP} 00 00 fa 0161 00`],
  ['a pending entry twice', `15 ${GROUP} 02 ${PENDING} ${PENDING} 01 ${CONSUMER}`],
  ['a pending entry without an owner', `15 ${GROUP} 01 ${PENDING} 00`],
  ['an owned entry that is not pending', `15 ${GROUP} 00 01 ${CONSUMER}`],
  ['an entry that is owned and released', `1b ${GROUP} 01 ${PENDING} 01 ${CONSUMER} 01 ${id(1)} ${PRODUCERS}`],
])('does not restore %s', async (_, body) => {
  const stack = new Stack();
  expect(await stack.ask('RESTORE', 'k', 0, payload(body, 14))).toBe(BAD_FORMAT);
  await expectNoLeak(stack);
});
