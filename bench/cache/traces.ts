/** Generates key sequences, deterministically for a given seed. */
import { matchesFilter } from '../support/options.js';
import { Random } from '../support/requests.js';
import { Zipf } from '../support/zipf.js';

export interface Trace {
  readonly name: string;
  /** Key numbers in request order. */
  readonly keys: Uint32Array;
  /** Exclusive upper bound of the key numbers. */
  readonly keyCount: number;
  /** Number of initial requests that fill the cache and are not counted. */
  readonly warmup: number;
}

export interface Scale {
  /** Cache size in items. `warmup` and `counted` are multiples of it. */
  readonly items: number;
  readonly warmup: number;
  readonly counted: number;
  readonly seed: number;
}

/** Returns the key for a position in the trace. */
type Source = (position: number) => number;

interface Kind {
  readonly name: string;
  /** Number of keys, as a multiple of the cache size. */
  readonly keys: number;
  readonly source: (scale: Scale, keyCount: number, random: Random) => Source;
}

/** The warm-up is rounded up to a multiple of this, so that no batch straddles its end. */
const BATCH_ALIGNMENT = 1024;
/** Size of the Zipf population, as a multiple of the cache size. */
const POPULATION = 10;
const SKEW = 0.99;

const KINDS: readonly Kind[] = [
  ...[0.8, 0.9, 0.99, 1.1, 1.2].map(zipf),
  { name: 'Zipf 0.99 + steady scan', keys: 2 * POPULATION, source: steadyScan },
  { name: 'Zipf 0.99 + bursts of scans', keys: 2 * POPULATION, source: burstsOfScans },
  loop(1.1),
  loop(2),
  { name: 'Zipf 0.99 drifting', keys: POPULATION, source: drift },
  { name: 'Zipf 0.99 jumping', keys: POPULATION, source: jumps },
  { name: 'Zipf 0.99 + sessions', keys: 2 * POPULATION, source: sessions },
  { name: 'sessions after a deploy', keys: 3 * POPULATION, source: deploy },
];

/** Returns the trace names that match `only`, or all if it is empty. */
export function traceNames(only: readonly string[] = []): string[] {
  return wanted(only).map(({ name }) => name);
}

export function makeTraces(scale: Scale, only: readonly string[] = []): Trace[] {
  return wanted(only).map((kind) => makeTrace(kind, scale));
}

function wanted(only: readonly string[]): Kind[] {
  return KINDS.filter(({ name }) => matchesFilter(only, name));
}

function makeTrace({ name, keys, source }: Kind, scale: Scale): Trace {
  const keyCount = Math.ceil(keys * scale.items);
  const warmup = Math.ceil((scale.warmup * scale.items) / BATCH_ALIGNMENT) * BATCH_ALIGNMENT;
  const next = source(scale, keyCount, new Random(scale.seed));
  const all = new Uint32Array(warmup + Math.round(scale.counted * scale.items));
  for (let position = 0; position < all.length; position++) all[position] = next(position);
  return { name, keys: all, keyCount, warmup };
}

function zipf(skew: number): Kind {
  return {
    name: `Zipf ${skew}`,
    keys: POPULATION,
    source: (_scale, keyCount, random) => {
      const ranks = new Zipf(random, keyCount, skew);
      return () => ranks.next();
    },
  };
}

/** The same keys in the same order, over and over. */
function loop(length: number): Kind {
  return {
    name: `loop of ${length} x items`,
    keys: length,
    source: (_scale, keyCount) => (position) => position % keyCount,
  };
}

/** Zipf traffic in which a random fifth of the requests belong to a long scan. */
function steadyScan(_scale: Scale, keyCount: number, random: Random): Source {
  const ranks = new Zipf(random, keyCount / 2, SKEW);
  const scanned = scanOf(keyCount);
  return () => (random.below(5) === 0 ? scanned() : ranks.next());
}

/** Zipf traffic interrupted by scans as long as the cache size, which make up a fifth of the requests. */
function burstsOfScans(scale: Scale, keyCount: number, random: Random): Source {
  const ranks = new Zipf(random, keyCount / 2, SKEW);
  const scanned = scanOf(keyCount);
  return (position) => (position % (5 * scale.items) >= 4 * scale.items ? scanned() : ranks.next());
}

/** The upper half of the keys, in order. */
function scanOf(keyCount: number): () => number {
  const first = Math.ceil(keyCount / 2);
  let at = 0;
  return () => first + (at++ % (keyCount - first));
}

/** Every 25 requests a new key becomes the most popular, and all others drop one rank. */
function drift(_scale: Scale, keyCount: number, random: Random): Source {
  const ranks = new Zipf(random, keyCount, SKEW);
  return (position) => {
    const newest = keyCount - 1 - (Math.floor(position / 25) % keyCount);
    return (newest + ranks.next()) % keyCount;
  };
}

/** Shifts all ranks by a third of the keyspace, twice during the counted requests. */
function jumps({ items, warmup, counted }: Scale, keyCount: number, random: Random): Source {
  const ranks = new Zipf(random, keyCount, SKEW);
  const step = Math.floor(keyCount / 3);
  const every = (counted * items) / 2;
  const first = (warmup + counted / 4) * items;
  return (position) => (Math.max(0, Math.ceil((position - first) / every)) * step + ranks.next()) % keyCount;
}

/** A session is written and then read three times, each time after about half as many requests as the cache has items. */
const SESSION_REQUESTS = 4;

/** Half of the requests belong to sessions, which have the upper half of the keys. */
function sessions({ items }: Scale, keyCount: number, random: Random): Source {
  const ranks = new Zipf(random, keyCount / 2, SKEW);
  const newKey = scanOf(keyCount);
  const open = Array.from({ length: Math.ceil(items / 4) }, () => ({ key: 0, left: 0 }));
  return () => {
    if (random.below(2) === 0) return ranks.next();
    const session = open[random.below(open.length)] as (typeof open)[number];
    if (session.left === 0) [session.key, session.left] = [newKey(), SESSION_REQUESTS];
    session.left--;
    return session.key;
  };
}

/** The warm-up has Zipf traffic. Then a deploy changes the prefix of every key, and adds sessions. */
function deploy(scale: Scale, keyCount: number, random: Random): Source {
  const oldKeys = keyCount / 3;
  const before = new Zipf(random, oldKeys, SKEW);
  const after = sessions(scale, keyCount - oldKeys, random);
  return (position) => (position < scale.warmup * scale.items ? before.next() : oldKeys + after(position));
}
