/**
 * Every kind of key. integration/snapshots/ways.test.ts sends them along every way that data travels, and torture writes
 * them under faults. lifecycle/snapshot/key-kinds.test.ts fails while the engine has a type or attribute that no row
 * covers.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Word } from './raw-client.js';

export type Call = (...words: Word[]) => Promise<unknown>;

export interface KeyKind {
  readonly name: string;
  /** The engine's names for its type and attributes. */
  readonly covers: string;
  /** Commands, in which `@` stands for the key. */
  readonly writes: readonly string[];
  /** Commands and their replies, also with `@`. A pattern is matched against the reply's words, joined by commas. */
  readonly reads: Readonly<Record<string, unknown>>;
}

/** In the year 2100. */
const LATER = 4_102_444_800_000;
/** Strings are JSON, so that HTTP can patch them. */
const SHORT = '{"a":1}';
const MANY = Array.from({ length: 1500 }, (_, i) => `${i}`);
const LONG = JSON.stringify({ a: MANY.map((n) => n.repeat(15)) });
/** Compressed, LONG fits into its item, and this still needs a blob. */
const VARIED = JSON.stringify({ a: Array.from({ length: 6000 }, (_, i) => `item-number-${(i * 7919) % 99991}`) });
const PAIRS = MANY.flatMap((n) => [n, n]);

function kind(name: string, covers: string, writes: string, reads: KeyKind['reads']): KeyKind {
  return { name, covers, writes: writes.split('; '), reads };
}

function string({
  value = SHORT,
  flags = 0,
  period = 0,
  mark = 0,
  tags = [] as string[],
  isStale = false,
}): KeyKind['reads'] {
  return {
    'CACHE.ENTRY @': [value, flags, period, mark, tags],
    'CACHE.GET @': [isStale || mark !== 0 ? 'stale' : 'fresh', value, null],
  };
}

// biome-ignore format: a table
const LASTING: readonly KeyKind[] = [
  kind('string', 'TYPE_STRING', `SET @ ${SHORT}`, string({})),
  kind('long-string', 'TYPE_STRING', `SET @ ${LONG}`, string({ value: LONG })),
  kind('varied-string', 'TYPE_STRING SNAPSHOT_COMPRESSED', `SET @ ${VARIED}`, string({ value: VARIED })),
  kind('flagged', 'TYPE_STRING SNAPSHOT_CLIENT_FLAGS', `CACHE.SET @ ${SHORT} MCFLAGS 4294967295`, string({ flags: 2 ** 32 - 1 })),
  kind('tagged', 'TYPE_STRING SNAPSHOT_TAGS', `CACHE.SET @ ${SHORT} TAGS @ all`, string({ tags: ['@', 'all'] })),
  kind('stale-by-tag', 'TYPE_STRING STALE', `CACHE.SET @ ${SHORT} TAGS @; CACHE.STALE @`, string({ tags: ['@'], mark: 1 })),
  kind('stale-untagged', 'TYPE_STRING SNAPSHOT_MARKS', `CACHE.SET @ ${SHORT} OUTDATED`, string({ mark: 1 })),
  kind('long-flagged-tagged', 'TYPE_STRING', `CACHE.SET @ ${LONG} MCFLAGS 7 TAGS all`, string({ value: LONG, flags: 7, tags: ['all'] })),
  kind('list', 'TYPE_LIST', 'RPUSH @ b a b', { 'LRANGE @ 0 -1': ['b', 'a', 'b'] }),
  kind('long-list', 'TYPE_LIST', `RPUSH @ ${MANY.join(' ')}`, { 'LRANGE @ 0 -1': MANY }),
  kind('set', 'TYPE_SET', 'SADD @ a b', { 'SORT_RO @ ALPHA': ['a', 'b'] }),
  kind('long-set', 'TYPE_SET', `SADD @ ${MANY.join(' ')}`, { 'SORT_RO @': MANY }),
  kind('zset', 'TYPE_ZSET', 'ZADD @ 1.5 a -inf b', { 'ZRANGE @ 0 -1 WITHSCORES': ['b', '-inf', 'a', '1.5'] }),
  kind('long-zset', 'TYPE_ZSET', `ZADD @ ${PAIRS.join(' ')}`, { 'ZRANGE @ 0 -1 WITHSCORES': PAIRS }),
  kind('long-hash', 'TYPE_HASH', `HSET @ ${PAIRS.join(' ')}`, { [`HMGET @ ${MANY.join(' ')}`]: MANY }),
  kind('hash', 'TYPE_HASH ELEMENT_EXPIRY', `HSET @ f 1 g 2; HPEXPIREAT @ ${LATER - 1} FIELDS 1 f`, {
    'HMGET @ f g': ['1', '2'], 'HPEXPIRETIME @ FIELDS 2 f g': [LATER - 1, -1],
  }),
  kind('stream', 'TYPE_STREAM RDB_STREAM', 'XADD @ 1-1 f v', { 'XRANGE @ - +': [['1-1', ['f', 'v']]] }),
  kind('stream-group', 'TYPE_STREAM RDB_STREAM_COUNTERS RDB_STREAM_ACTIVITY',
    'XADD @ 1-1 f v; XADD @ 2-1 f w; XDEL @ 2-1; XGROUP CREATE @ g 0; XREADGROUP GROUP g c STREAMS @ >', {
      'XPENDING @ g': [1, '1-1', '1-1', [['c', '1']]], 'XINFO STREAM @ FULL': /entries-added,2,.*active-time,\d{13}/,
    }),
  kind('stream-producer', 'TYPE_STREAM RDB_STREAM_PRODUCERS', 'XADD @ 1-1 f v; XCFGSET @ IDMP-DURATION 86400; XADD @ IDMP p i * f v', {
    'XINFO STREAM @': /idmp-duration,86400,.*iids-tracked,1,/,
  }),
  kind('stream-released', 'TYPE_STREAM RDB_STREAM_NACKS',
    'XADD @ 1-1 f v; XGROUP CREATE @ g 0; XREADGROUP GROUP g c STREAMS @ >; XNACK @ g FAIL IDS 1 1-1', {
      'XPENDING @ g - + 9': /^1-1,,/,
    }),
  kind('json', 'TYPE_MODULE MODULE_JSON', `JSON.SET @ $ ${SHORT}`, { 'JSON.GET @': SHORT }),
  kind('long-json', 'TYPE_MODULE MODULE_JSON', `JSON.SET @ $ ${LONG}`, { 'JSON.GET @': LONG }),
  kind('bloom', 'TYPE_MODULE MODULE_BLOOM', 'BF.RESERVE @ 0.000000001 2; BF.MADD @ a b c', {
    'BF.MEXISTS @ a b c d': [1, 1, 1, 0], 'BF.CARD @': 3,
  }),
];

// biome-ignore format: a table
const WITH_PERIOD: readonly KeyKind[] = [
  kind('before-period', 'TYPE_STRING ENCODED_STALE_MS', `CACHE.SET @ ${SHORT} PXAT ${LATER} STALE 5000`, string({ period: 5000 })),
  kind('in-period', 'TYPE_STRING', `CACHE.SET @ ${SHORT} PXAT 1000 STALE ${LATER - 1000} TAGS all`,
    string({ period: LATER - 1000, tags: ['all'], isStale: true })),
];

export const KEY_KINDS: readonly KeyKind[] = [
  ...LASTING.map((one) => ({ ...one, reads: { ...one.reads, 'PEXPIRETIME @': -1 } })),
  ...[...LASTING, ...WITH_PERIOD].map(({ name, covers, writes, reads }) => ({
    name: `${name}-expiring`,
    covers: `${covers} SNAPSHOT_EXPIRY`,
    writes: [...writes, `PEXPIREAT @ ${LATER}`],
    reads: { ...reads, 'PEXPIRETIME @': LATER },
  })),
];

/** It stays within its server or cluster. Tools leave it out, because its holder does not write to the copy. */
export const LEASE: KeyKind = kind(
  'lease',
  'TOKEN_SENT ENCODED_LEASE_END ENCODED_IS_VALUELESS',
  'CACHE.LEASE @ 3600000 all',
  {
    'CACHE.GET @': ['loading', null, null],
    'CACHE.TAGS @': ['all'],
  },
);

/** A search index for each type of document. `matches` are the keys of KEY_KINDS that the query finds. */
export const INDEX_KINDS = [
  { source: 'hashes SCHEMA g NUMERIC f TAG', query: '@g:[2 2] @f:{1}', matches: ['hash', 'hash-expiring'] },
  { source: 'documents ON JSON SCHEMA $.a AS a NUMERIC', query: '@a:[1 1]', matches: ['json', 'json-expiring'] },
].map(({ source, ...rest }) => ({ source: source.split(' '), name: source.split(' ')[0] as string, ...rest }));

/** The sorted keys that the query of an index finds, or the error. */
export async function searchKind(call: Call, { name, query }: (typeof INDEX_KINDS)[number]): Promise<unknown> {
  const reply = await call('FT.SEARCH', name, query, 'NOCONTENT', 'LIMIT', 0, 10_000);
  return Array.isArray(reply) ? reply.slice(1).sort() : reply;
}

const wordsOf = (command: string, key: string): string[] => command.replaceAll('@', key).split(' ');

/** Rejects unless all writes were acknowledged. */
export async function writeKind(call: Call, { name, writes }: KeyKind, key = name): Promise<void> {
  for (const command of writes) {
    const reply = await call(...wordsOf(command, key));
    if (typeof reply === 'string' && reply.startsWith('-')) throw new Error(`${key}: ${reply}`);
  }
}

function isNear(reply: unknown, wanted: unknown, skewMs: number): boolean {
  if (!Array.isArray(wanted))
    return reply === wanted || (wanted !== -1 && Math.abs(Number(reply) - Number(wanted)) <= skewMs);
  return Array.isArray(reply) && wanted.every((time, i) => isNear(reply[i], time, skewMs));
}

/** A line for each wrong reply. A clock that is set back keeps TTLs, and so moves expiry times by up to `skewMs`. */
export async function faultsOfKind(call: Call, { name, reads }: KeyKind, key = name, skewMs = 0): Promise<string[]> {
  const faults: string[] = [];
  for (const [command, wanted] of Object.entries(reads)) {
    const reply = await call(...wordsOf(command, key));
    if (command.includes('EXPIRETIME') && isNear(reply, wanted, skewMs)) continue;
    const hasPeriod = command.startsWith('CACHE.ENTRY') && Array.isArray(reply) && Array.isArray(wanted);
    if (hasPeriod && wanted[2] > skewMs && isNear(reply[2], wanted[2], skewMs)) reply[2] = wanted[2];
    const isRight =
      wanted instanceof RegExp
        ? wanted.test(String(reply))
        : isDeepStrictEqual(reply, JSON.parse(JSON.stringify(wanted).replaceAll('@', key)));
    if (!isRight) faults.push(`${key}: ${command.slice(0, 30)} replies ${String(reply).slice(-200)}`);
  }
  return faults;
}
