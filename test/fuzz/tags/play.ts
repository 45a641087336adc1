/** Random commands on tags and leases, each compared with the model. */
import { expect } from 'vitest';
import type { Random } from '../../support/random.js';
import type { Word } from '../../support/raw-client.js';
import type { TagModel } from './model.js';

const KEYS = Array.from({ length: 12 }, (_, i) => `key:${i}`);
const TAGS = ['a', 'b', 'c', '', 'long'.repeat(250)];
/** Within the item, in a blob, and copied by a job. */
const LENGTHS = [0, 1, 5, 5, 5, 40, 300, 16_330, 17_000, 600_000];

const NO_TOKEN = 'none';
/** No period ends between these two, so that the time which a restart takes does not matter. */
export const SHORT_MAX_MS = 2000;
const LONG_MS = 36_000_000;

export interface Table {
  readonly random: Random;
  readonly model: TagModel;
  call(...words: Word[]): Promise<unknown>;
  advance(ms: number): void;
  /** Tokens that were granted, valid or not. */
  readonly tokens: { key: string; token: string }[];
}

type Move = (table: Table, key: string) => Promise<void> | void;

const someTags = ({ random }: Table, least = 0) =>
  Array.from({ length: random.between(least, 3) }, () => random.pick(TAGS));
const newValue = ({ random }: Table) =>
  String(random.below(10)).repeat(random.pick(random.chance(0.9) ? LENGTHS.slice(0, 7) : LENGTHS));
const tagWords = (tags: string[]) => (tags.length === 0 ? [] : ['TAGS', ...tags]);

function tokenFor({ random, model, tokens }: Table, key: string): string {
  const own = model.keys.get(key)?.lease?.token;
  if (own !== undefined && own !== NO_TOKEN && random.chance(0.7)) return own;
  // The model does not know an edited key's CAS id. Each shard counts its own, so another key's token may equal it.
  const earlier = own === NO_TOKEN ? tokens.filter((granted) => granted.key === key) : tokens;
  return earlier.at(-random.between(1, 6))?.token ?? '1';
}

async function check({ model, call }: Table, key: string): Promise<void> {
  const entry = model.find(key);
  const seen = [await call('CACHE.GET', key), await call('GET', key), await call('CACHE.TAGS', key)];
  const value = entry?.value ?? null;
  expect(seen, key).toEqual([[model.state(key), value, null], value, entry?.tags ?? []]);
}

const set: Move = async (table, key) => {
  const { random, model, call } = table;
  const [value, tags] = [newValue(table), someTags(table)];
  const ttl = random.pick([undefined, 100, 1000, LONG_MS]);
  const stale = ttl === undefined ? 0 : random.pick([0, 500, LONG_MS]);
  const token = random.chance(0.6) ? tokenFor(table, key) : undefined;
  const options = [ttl ? ['PX', ttl] : [], stale ? ['STALE', stale] : [], token ? ['LEASE', token] : []].flat();
  const reply = await call('CACHE.SET', key, value, ...options, ...tagWords(tags));
  const leased = token === undefined ? undefined : model.find(key);
  if (token !== undefined && !model.isLeased(leased, token)) return void expect(reply).toBeNull();
  if (leased && tags.some((tag) => !leased.tags.includes(tag))) return void expect(reply).toMatch(/^-ERR each tag/);
  expect(reply).toBe('OK');
  model.set(key, value, tags.length === 0 && leased ? leased.tags : tags, ttl, stale);
};

const lease: Move = async (table, key) => {
  const { random, model, call, tokens } = table;
  const [ms, tags, isStrict] = [random.pick([50, 500, LONG_MS]), someTags(table), random.chance(0.5)];
  const expected = model.read(key, isStrict ? tags : undefined);
  const [state, , , freshMs = 0] = expected;
  // A restart takes time that the model does not know.
  if (freshMs > SHORT_MAX_MS) expected[3] = expect.closeTo(freshMs, -7);
  if (isStrict) expect(await call('CACHE.GET', key, 'STRICT', ...tags)).toEqual(expected);
  const wins = state === 'miss' || state === 'stale';
  if (wins) expected[2] = expect.stringMatching(/^\d+$/);
  const args = isStrict ? [key, 'strict', ms] : [key, ms];
  const words = state !== 'loading' && random.chance(0.3) ? ['CACHE.BLEASE', ...args, 0] : ['CACHE.LEASE', ...args];
  const reply = (await call(...words, ...tags)) as string[];
  expect(reply).toEqual(expected);
  if (!wins) return;
  tokens.push({ key, token: reply[2] as string });
  model.lease(key, ms, tags, reply[2] as string, isStrict);
};

const release: Move = async (table, key) => {
  const { model, call } = table;
  const [token, entry] = [tokenFor(table, key), model.find(key)];
  const holds = model.isLeased(entry, token);
  expect(await call('CACHE.RELEASE', key, token)).toBe(Number(holds));
  if (holds && entry?.value === undefined) model.keys.delete(key);
  else if (holds && entry) entry.lease = undefined;
};

const invalidate: Move = async (table) => {
  const [tags, keepsStale] = [someTags(table, 1).slice(0, 2), table.random.chance(0.5)];
  const words = [keepsStale ? 'CACHE.STALE' : 'CACHE.INVALIDATE', ...tags];
  const script = ['EVAL', 'return redis.call(unpack(ARGV))', 0];
  expect(await table.call(...(table.random.chance(0.2) ? script : []), ...words)).toBe('OK');
  table.model.invalidate(tags, keepsStale);
};

/** A write that keeps the expiry keeps the tags. The lease still runs, but its token stores nothing. */
const edit: Move = async (table, key) => {
  const { random, model, call } = table;
  const [entry, more] = [model.find(key), `${newValue(table)}1`];
  const appends = random.chance(0.5) && (entry?.value?.length ?? 0) < 100_000;
  await (appends ? call('APPEND', key, more) : call('SET', key, more, 'KEEPTTL'));
  if (entry?.value === undefined) return void model.set(key, more);
  entry.value = (appends ? entry.value : '') + more;
  if (entry.lease) entry.lease.token = NO_TOKEN;
};

const overwrite: Move = async ({ random, model, call }, key) => {
  if (random.chance(0.5)) {
    expect(await call('DEL', key)).toBe(Number(model.find(key) !== undefined));
    model.keys.delete(key);
  } else {
    await call('SET', key, 'plain');
    model.set(key, 'plain');
  }
};

const copy: Move = async ({ random, model, call }, key) => {
  const [entry, command] = [model.find(key), random.pick(['RENAME', 'COPY', 'MOVE'])];
  const target = command === 'MOVE' ? key : random.pick(KEYS.filter((other) => other !== key));
  const keys = command === 'MOVE' ? model.databases[1 - model.database] : model.keys;
  await call(
    command,
    key,
    command === 'MOVE' ? 1 - model.database : target,
    ...(command === 'COPY' ? ['REPLACE'] : []),
  );
  if (entry?.value === undefined || (command === 'MOVE' && model.find(key, keys)?.value !== undefined)) return;
  if (command !== 'COPY') model.keys.delete(key);
  keys?.set(target, { ...entry, lease: undefined });
};

/** The script outgrows the main thread after its writes, so it is rolled back and runs again. */
const rolledBack: Move = async ({ model, call }, key) => {
  const script = `local had = redis.call('CACHE.TAGS', KEYS[1])
    redis.call('CACHE.STALE', 'a') redis.call('CACHE.INVALIDATE', 'b')
    redis.call('CACHE.SET', KEYS[1], 'new', 'TAGS', 'b', 'other') redis.call('CACHE.INVALIDATE', 'other')
    redis.call('CACHE.SET', KEYS[1], 'new', 'TAGS', 'b')
    local long = string.rep('x', 5 * 2^20) return had`;
  expect(await call('EVAL', script, 1, key)).toEqual(model.find(key)?.tags ?? []);
  model.invalidate(['a'], true);
  model.invalidate(['b'], false);
  model.set(key, 'new', ['b']);
};

const databases: Move = async ({ random, model, call }) => {
  const command = random.pick(['SELECT', 'SELECT', 'SWAPDB', 'FLUSHDB', 'DELMATCH']);
  if (command === 'SELECT') model.database = 1 - model.database;
  if (command === 'SWAPDB') model.databases.reverse();
  if (command === 'FLUSHDB') model.keys.clear();
  const args: Record<string, number[]> = { SELECT: [model.database], SWAPDB: [0, 1] };
  if (command !== 'DELMATCH') return void (await call(command, ...(args[command] ?? [])));
  const matching = KEYS.filter((key) => key.startsWith('key:1') && model.find(key));
  expect(await call('DELMATCH', 'key:1*')).toBe(matching.length);
  for (const key of matching) model.keys.delete(key);
};

const wait: Move = ({ random, model, advance }) => {
  const ms = random.pick([1, 49, 50, 100, 400]);
  advance(ms);
  model.now += ms;
};

const WEIGHTS: [Move, number][] = [[set, 20], [lease, 20], [release, 3], [invalidate, 6], [edit, 5], [overwrite, 2], [copy, 6], [rolledBack, 1], [databases, 2], [wait, 4]]; // biome-ignore format: a table
const MOVES = WEIGHTS.flatMap(([move, weight]) => Array<Move>(weight).fill(move));

export async function play(table: Table, moves: number): Promise<void> {
  for (let i = 0; i < moves; i++) {
    const key = table.random.pick(KEYS);
    await table.random.pick(MOVES)(table, key);
    await check(table, table.random.chance(0.5) ? key : table.random.pick(KEYS));
  }
  for (const key of KEYS) await check(table, key);
}
