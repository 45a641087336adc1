/** Sample hashes and sets for tests of saving and loading, and a text form in which to compare them. */
import { createHash } from 'node:crypto';
import { type Element, readElements, writeElements } from '../../src/lifecycle/snapshot/rdb/elements.js';
import type { SnapshotKey } from '../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { Random } from './random.js';
import type { RawClient, Word } from './raw-client.js';
import { names } from './values.js';

/** The year 2100. */
export const LATER = 4_102_444_800_000;

type Row = readonly [name: string, value?: string, expiry?: number];

export function dict(type: 'hash' | 'set', key: string, rows: readonly (Row | string)[], expiry = 0): SnapshotKey {
  const elements = rows.map((row): Element => {
    const [name, value = '', expiry = 0] = typeof row === 'string' ? [row] : row;
    return { name: Buffer.from(name), value: Buffer.from(value), expiry };
  });
  return { database: 0, type, key: Buffer.from(key), value: writeElements(elements), expiry };
}

/** Both ends of every integer width that Redis packs. */
export const INTEGERS = [7n, 12n, 15n, 23n, 31n, 63n].flatMap((bits) => [`${2n ** bits - 1n}`, `${-(2n ** bits)}`]);

/** The keys of test/fixtures/*-dicts.rdb, which real servers have saved after `requestsFor`. */
export function smallDicts(withFieldExpiry: boolean): SnapshotKey[] {
  const expiring: Row[] = [
    ['late', '1', LATER + 2 ** 33],
    ['never', '2'],
    ['soon', '3', LATER],
  ];
  return [
    dict(
      'hash',
      'ordered',
      [
        ['z', '1'],
        ['', ''],
        ['m', '007'],
        ['a', 'x'.repeat(64)],
      ],
      LATER,
    ),
    dict(
      'hash',
      'numbers',
      INTEGERS.map((n) => [n, n]),
    ),
    dict('hash', '12345', [
      ['long', 'ring shard '.repeat(2000)],
      ['n'.repeat(200), '-70000'],
    ]),
    dict('set', 'int16', INTEGERS.slice(0, 6)),
    dict('set', 'int32', INTEGERS.slice(0, 10)),
    dict('set', 'int64', INTEGERS),
    dict('set', 'words', ['b', '', '5', 'a']),
    dict('set', 'table', ['m'.repeat(300), '1'], LATER),
    ...(withFieldExpiry
      ? [
          dict('hash', 'expiring', expiring),
          dict('hash', 'expiring table', [...expiring, ['long', 'y'.repeat(300), LATER + 1]]),
        ]
      : []),
  ];
}

/** Values that take several steps, parts and buffers. */
export function largeDicts(withFieldExpiry: boolean): SnapshotKey[] {
  const random = new Random(1);
  const noise = (length: number) => random.bytes(length).toString('base64').slice(0, length);
  const sizes = [16_368, 16_369, 16_384, 16_385, 32_767, 32_768, 140_000];
  return [
    dict(
      'hash',
      'fields',
      names('f', 5000).map((name, i) => [name, noise(i % 300), withFieldExpiry && i % 50 === 7 ? LATER + i : 0]),
      LATER,
    ),
    dict('set', 'members', names('', 6000)),
    dict(
      'hash',
      'long values',
      sizes.flatMap((size): Row[] => [[`a${size}`, noise(size)], [`b${size}`, 'z'.repeat(size)], [`c${size}`]]),
    ),
    dict(
      'set',
      'long members',
      sizes.flatMap((size) => [noise(size), 'z'.repeat(size), `${size}`]),
    ),
    dict('hash', noise(130_000), [...names('f', 900), [noise(130_000), noise(40_000)]]),
  ];
}

/** The requests that create a key. */
export function requestsFor({ type, key, value, expiry }: SnapshotKey): Word[][] {
  const elements = readElements(value);
  return [
    type === 'hash'
      ? ['HSET', key, ...elements.flatMap((each) => [each.name, each.value])]
      : ['SADD', key, ...elements.map(({ name }) => name)],
    ...elements
      .filter((each) => each.expiry !== 0)
      .map((each) => ['HPEXPIREAT', key, each.expiry, 'FIELDS', 1, each.name]),
    ...(expiry === 0 ? [] : [['PEXPIREAT', key, expiry]]),
  ];
}

/** Reads database 0, which has only hashes and sets, with ordinary commands. */
export async function fetchDicts(client: RawClient): Promise<SnapshotKey[]> {
  const found: SnapshotKey[] = [];
  for (const key of (await client.call('KEYS', '*')) as string[]) {
    const expiry = Math.max(0, Number(await client.call('PEXPIRETIME', key)));
    if ((await client.call('TYPE', key)) === 'set') {
      found.push(dict('set', key, (await client.call('SMEMBERS', key)) as string[], expiry));
      continue;
    }
    const words = (await client.call('HGETALL', key)) as string[];
    const fields = words.filter((_, i) => i % 2 === 0);
    const times = await client.callWith(['HPEXPIRETIME', key, 'FIELDS', fields.length, ...fields]);
    const timeOf = (i: number) => (Array.isArray(times) ? Math.max(0, Number(times[i])) : 0);
    found.push(
      dict(
        'hash',
        key,
        fields.map((name, i) => [name, words[2 * i + 1] as string, timeOf(i)]),
        expiry,
      ),
    );
  }
  return found;
}

/** A sorted line for each key and element. Times are rounded to `precision` milliseconds. */
export function linesOf(keys: Iterable<SnapshotKey>, precision = 1): string[] {
  const short = (bytes: Buffer) =>
    bytes.length < 400 ? bytes.toString('latin1') : createHash('sha1').update(bytes).digest('hex');
  const time = (ms: number) => Math.round(ms / precision);
  return [...keys]
    .flatMap(({ type, key, value, expiry }) => {
      const head = `${type} ${short(key)} ${time(expiry)}`;
      return [
        head,
        ...readElements(value).map((each) => `${head} ${short(each.name)}=${short(each.value)} ${time(each.expiry)}`),
      ];
    })
    .sort();
}

/** A DUMP payload: `body` (hexadecimal), the format version and a zero checksum. */
export function payload(body: string, version: number): Buffer {
  const footer = Buffer.alloc(10);
  footer.writeUInt16LE(version);
  return Buffer.concat([Buffer.from(body.replaceAll(' ', ''), 'hex'), footer]);
}
