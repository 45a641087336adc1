/** Sample lists, sorted sets and streams for tests of saving and loading, and a form in which to compare them. */
import { createHash } from 'node:crypto';
import { INTEGERS, LATER } from './dicts.js';
import { Random } from './random.js';
import type { RawClient } from './raw-client.js';
import { names } from './values.js';

type Requests = (string | number)[][];

const LAST_ID = `${2n ** 64n - 1n}`;
const SCORES = ['-inf', '-1e300', '-70000', '-0.1', '0', '5e-324', '1', '1', '3.141592653589793', '1e17', 'inf'];

function lines(text: string): Requests {
  return text
    .trim()
    .split('\n')
    .map((line) => line.trim().split(' '));
}

/**
 * Creates the keys of test/fixtures/*-trees.rdb. The servers that saved them had `list-max-listpack-size 4`,
 * `list-compress-depth 1`, `stream-node-max-entries 4` and `DEBUG QUICKLIST-PACKED-THRESHOLD 100`.
 */
export const SMALL_TREES: Requests = [
  ['RPUSH', 'list', 'b', '', '007', 'b'],
  ['RPUSH', 'nodes', ...INTEGERS, 'plain '.repeat(50), ...names('compressed '.repeat(4), 9)],
  ['PEXPIREAT', 'nodes', LATER],
  ['ZADD', 'packed', ...SCORES.flatMap((score, i) => [score, INTEGERS[i] as string]), 2, ''],
  ['ZADD', 'skiplist', ...SCORES.flatMap((score, i) => [score, `m${i}`]), 1, 'long '.repeat(120)],
  ...lines(`
    XADD plain 1-9 a 1 b two
    XADD plain 70000-0 a -5000 b 007
    XADD plain 70000-1 b 1 a 2
    XADD plain ${LAST_ID}-${LAST_ID} a 1 a 2 a ${'z'.repeat(600)}
    PEXPIREAT plain ${LATER}
    XADD emptied MAXLEN 0 5-5 a 1
    XGROUP CREATE unused g $ MKSTREAM`),
  ...names('', 10).map((i) => ['XADD', 'groups', `${i}-1`, i === '6' ? 'other' : 'field', i]),
  ...lines(`
    XGROUP CREATE groups workers 7-1 ENTRIESREAD 8
    XGROUP CREATE groups 42 0
    XCLAIM groups workers bob 0 0-1 4-1 7-1 FORCE TIME 1000 RETRYCOUNT 3
    XCLAIM groups workers alice 0 2-1 5-1 FORCE TIME 2000 RETRYCOUNT 70000
    XCLAIM groups 42 7 0 4-1 FORCE TIME 3000 RETRYCOUNT 1
    XDEL groups 4-1 9-1
    XTRIM groups MINID 1`),
];

/** Streams that Redis 7.0 cannot store. They are in the fixture of 8.8. */
export const NEWER_STREAMS: Requests = lines(`
  XGROUP CREATE inactive g 0 MKSTREAM
  XGROUP CREATECONSUMER inactive g c
  XADD released 1-1 a 1
  XADD released 2-1 a 2
  XADD released 3-1 a 3
  XGROUP CREATE released g 0
  XCLAIM released g c 0 1-1 2-1 3-1 FORCE TIME 1000 RETRYCOUNT 1
  XNACK released g FAIL IDS 1 3-1
  XNACK released g FATAL IDS 1 1-1`);

/** Values that take several steps, nodes, parts and buffers. */
export function largeTrees(): Requests {
  const random = new Random(1);
  const noise = (length: number) => random.bytes(length).toString('base64').slice(0, length);
  const sizes = [63, 64, 125, 126, 501, 4095, 4096, 7600, 16_377, 16_379, 16_384, 16_385, 32_768, 70_000];
  const long = sizes.flatMap((size) => [noise(size), 'z'.repeat(size), `${size}`]);
  const ids = names('1-', 601).slice(1);
  return [
    ['RPUSH', 'long list', ...names('', 4000), ...long],
    ['PEXPIREAT', 'long list', LATER],
    ['ZADD', 'long zset', ...[...names('m', 3000), ...long].flatMap((member) => [random.below(999) / 4, member])],
    ...ids.map((id, i) => ['XADD', 'long stream', id, 'n', i, i % 7 === 0 ? 'odd' : 'text', noise(i % 90)]),
    ...long.map((text, i) => ['XADD', 'long stream', `2-${i}`, 'n', text, text, i]),
    ['XADD', 'long stream', '3-0', ...names('', 4200)],
    ...['g', noise(40_000)].flatMap((name) => [
      ['XGROUP', 'CREATE', 'long stream', name, '2-0', 'ENTRIESREAD', 601],
      ['XCLAIM', 'long stream', name, name, 0, ...ids, 'FORCE', 'TIME', 5, 'RETRYCOUNT', 2, 'JUSTID'],
    ]),
  ];
}

/** The fields of XINFO STREAM FULL that are stored, and that all versions of Redis report. */
const STORED = /^(entries.*|.*-id|length|name|pending|seen-time|groups|consumers)$/;

function storedFields(reply: unknown): unknown[] {
  return (reply as unknown[]).flatMap((name, i, all) => {
    if (i % 2 !== 0 || !STORED.test(String(name))) return [];
    return [name, name === 'groups' || name === 'consumers' ? (all[i + 1] as unknown[]).map(storedFields) : all[i + 1]];
  });
}

async function contentOf(client: RawClient, key: string): Promise<unknown> {
  const type = await client.call('TYPE', key);
  if (type === 'list') return client.call('LRANGE', key, 0, -1);
  if (type === 'stream') return storedFields(await client.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0));
  const words = (await client.call('ZRANGE', key, 0, -1, 'WITHSCORES')) as string[];
  return words.map((word, i) => (i % 2 === 0 || word.endsWith('inf') ? word : Number(word)));
}

/** Reads database 0, which has only these types, with ordinary commands. Long contents are hashed. */
export async function fetchTrees(client: RawClient): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const key of (await client.call('KEYS', '*')) as string[]) {
    const text = JSON.stringify([(await client.call('TTL', key)) !== -1, await contentOf(client, key)]);
    found[key] = text.length < 2000 ? text : createHash('sha1').update(text).digest('hex');
  }
  return found;
}
