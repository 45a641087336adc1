/** Unit tests of bench:cache's policies and traces, and a smoke run. */

import { describe, expect, it } from 'vitest';
import { type ExactCache, ExactFifo, ExactLru, replayExact } from '../../bench/cache/exact.js';
import type { JsonReport } from '../../bench/cache/main.js';
import { ExactS3Fifo } from '../../bench/cache/s3-fifo.js';
import { makeTraces, type Trace, traceNames } from '../../bench/cache/traces.js';
import { Random } from '../../bench/support/requests.js';
import { HAS_FRAMEWORKS } from '../support/frameworks.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

const SCALE = { items: 1000, warmup: 4, counted: 4, seed: 3 };

/** A simple model: an array of keys in eviction order. */
class NaiveCache implements ExactCache {
  readonly #keys: number[] = [];
  readonly #items: number;
  readonly #movesUp: boolean;

  constructor(items: number, movesUp: boolean) {
    this.#items = items;
    this.#movesUp = movesUp;
  }

  access(key: number): boolean {
    const at = this.#keys.indexOf(key);
    if (at >= 0 && !this.#movesUp) return true;
    if (at >= 0) this.#keys.splice(at, 1);
    else if (this.#keys.length === this.#items) this.#keys.shift();
    this.#keys.push(key);
    return at >= 0;
  }
}

function traceOf(name: string): Trace {
  return makeTraces(SCALE, [name])[0] as Trace;
}

describe('exact policies', () => {
  it.each([
    ['LRU', (items: number, keys: number) => new ExactLru(items, keys), true],
    ['FIFO', (items: number, keys: number) => new ExactFifo(items, keys), false],
  ] as const)('%s matches a naive implementation', (_name, make, movesUp) => {
    const random = new Random(1);
    for (const items of [1, 2, 7, 50]) {
      const cache = make(items, 100);
      const naive = new NaiveCache(items, movesUp);
      for (let i = 0; i < 3000; i++) {
        const key = Math.min(random.below(100), random.below(100));
        expect(cache.access(key)).toBe(naive.access(key));
      }
    }
  });

  it('always miss on a loop longer than the cache, and always hit on one that fits', () => {
    const trace = traceOf('loop of 1.1');
    expect(replayExact(trace, new ExactLru(1000, trace.keyCount))).toEqual({ gets: 4000, hits: 0 });
    expect(replayExact(trace, new ExactFifo(1000, trace.keyCount))).toEqual({ gets: 4000, hits: 0 });
    expect(replayExact(trace, new ExactLru(1100, trace.keyCount))).toEqual({ gets: 4000, hits: 4000 });
  });
});

describe('S3-FIFO as published', () => {
  /** Ten items: one in the small queue, nine in the main one. */
  const access = (cache: ExactS3Fifo, keys: readonly number[]) => keys.map((key) => cache.access(key));

  it('evicts keys accessed once and keeps keys accessed three times', () => {
    const cache = new ExactS3Fifo(10, 100);
    expect(access(cache, [0, 0, 0])).toEqual([false, true, true]);
    access(cache, [1, 2, 3, 4, 5, 6, 7, 8, 9]);
    access(cache, [20, 21, 22]);
    expect(access(cache, [0, 1])).toEqual([true, false]);
  });

  it('readmits a recently evicted key to the main queue, where it survives a scan', () => {
    const cache = new ExactS3Fifo(10, 100);
    access(cache, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    expect(cache.access(0)).toBe(false);
    access(cache, [20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32]);
    expect(access(cache, [0, 20])).toEqual([true, false]);
  });

  it('never exceeds its capacity', () => {
    const random = new Random(2);
    const cache = new ExactS3Fifo(10, 40);
    for (let i = 0; i < 2000; i++) cache.access(Math.min(random.below(40), random.below(40)));
    const held = Array.from({ length: 40 }, (_, key) => key).filter((key) => cache.isIn(key));
    expect(held).toHaveLength(10);
  });
});

describe('traces', () => {
  it('are the same for a seed, and have keys in their range', () => {
    const again = makeTraces(SCALE);
    expect(again.map(({ name }) => name)).toEqual(traceNames());
    for (const [i, { name, keys, keyCount, warmup }] of makeTraces(SCALE).entries()) {
      expect(keys, name).toEqual(again[i]?.keys);
      expect(Math.max(...keys), name).toBeLessThan(keyCount);
      expect(keys.length - warmup, name).toBe(4000);
    }
    expect(makeTraces({ ...SCALE, seed: 4 }, ['Zipf 0.8'])[0]?.keys).not.toEqual(traceOf('Zipf 0.8').keys);
  });

  it('have the access patterns that they are named for', () => {
    expect([...traceOf('loop of 2').keys.subarray(1998, 2002)]).toEqual([1998, 1999, 0, 1]);
    const scanned = traceOf('steady scan').keys.filter((key) => key >= 10_000);
    expect(scanned.length / (4096 + 4000)).toBeCloseTo(0.2, 1);
    expect(new Set(scanned).size).toBe(scanned.length);
    const most = (keys: Uint32Array) => {
      const counts = new Map<number, number>();
      for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
      return [...counts].sort((a, b) => b[1] - a[1])[0]?.[0];
    };
    const jumping = traceOf('jumping').keys;
    expect(most(jumping.subarray(0, 4000))).not.toBe(most(jumping.subarray(-500)));
    const ofSessions = traceOf('+ sessions').keys.filter((key) => key >= 10_000);
    expect(ofSessions.length / new Set(ofSessions).size).toBeCloseTo(3.7, 0);
    const deploy = traceOf('deploy').keys;
    expect(Math.max(...deploy.subarray(0, 4000))).toBeLessThan(Math.min(...deploy.subarray(4000)));
    expect(most(traceOf('Zipf 1.2').keys)).toBe(0);
  });
});

describe('bench:cache', () => {
  it.runIf(IS_THOROUGH)('measures tags', { timeout: LIMIT_MS }, async () => {
    const { json } = await runBench<JsonReport>('cache', ['--smoke', '--tags']);
    expect(json.failures).toEqual([]);
    expect(json.figures.map(({ id }) => id).sort()).toEqual(['get', 'memory', 'p999', 'reply']);
  });

  it.runIf(IS_THOROUGH && HAS_FRAMEWORKS)('measures a page of Next.js', { timeout: LIMIT_MS }, async () => {
    const { json } = await runBench<JsonReport>('cache', ['--smoke', '--next']);
    expect(json.figures.map(({ id }) => id).sort()).toEqual(['down', 'silent', 'up']);
  });

  it.runIf(IS_THOROUGH)('measures hits of cached()', { timeout: LIMIT_MS }, async () => {
    const { json } = await runBench<JsonReport>('cache', ['--smoke', '--hits']);
    expect(json.figures.map(({ id }) => id)).toEqual(['hits/1', 'hits/50']);
  });

  it.runIf(IS_THOROUGH).each([[['--values', 'packages']], [['--log']]])(
    'measures a real cache that evicts %j',
    { timeout: LIMIT_MS },
    async (args) => {
      const { json } = await runBench('cache', ['--smoke', '--real', ...args]);
      const peers = Object.keys(json.machine.peers).map((program) => program.replace('-server', ''));
      expect(Object.keys(sampled(json, 'cpu'))).toEqual(['ringshard', ...peers]);
      for (const server of [...peers, 'ringshard']) {
        for (const id of ['misses', 'missed-bytes', 'p99', 'p999', 'resident', 'anonymous', 'limit']) {
          expect(sampled(json, id)[server], `${id} of ${server}`).toBeGreaterThan(0);
        }
        expect(sampled(json, 'misses')[server]).toBeLessThan(100);
      }
    },
  );

  it.runIf(IS_THOROUGH)('counts fewer misses with text than with random values', { timeout: LIMIT_MS }, async () => {
    const { json } = await runBench('cache', ['--smoke', '--curve', '--servers', 'ringshard']);
    const misses = sampled(json, 'misses/6');
    expect(misses['ringshard-text']).toBeLessThan(misses.ringshard as number);
  });

  it.runIf(IS_THOROUGH)('compares all policies on the traces asked for', { timeout: LIMIT_MS }, async () => {
    const { stdout, json } = await runBench<JsonReport>('cache', ['--smoke', '--only', 'Zipf 0.8,loop of 1.1']);
    expect(json.comparisons.map(({ trace }) => trace)).toEqual(['Zipf 0.8', 'loop of 1.1 x items']);
    const installed = ['redis', 'valkey'].filter((name) => `${name}-server` in json.machine.peers);
    const ratioOf = (policy: string) => {
      const { hits = Number.NaN, gets = 1 } = json.comparisons[0]?.sameItems.find((one) => one.policy === policy) ?? {};
      return hits / gets;
    };
    // The tolerance allows for the random hash seed, which changes key placement between runs.
    expect(Math.abs(ratioOf('ringshard') - ratioOf('exact S3-FIFO'))).toBeLessThan(0.04);
    const peers = installed.flatMap((name) => [`${name} LRU`, `${name} LFU`]);
    for (const { trace, sameMemory, sameItems } of json.comparisons) {
      expect(stdout).toContain(`\n${trace} `);
      expect(sameMemory.map(({ policy }) => policy)).toEqual(peers.length > 0 ? ['ringshard', ...peers] : []);
      expect(sameItems.map(({ policy }) => policy)).toEqual([
        'ringshard',
        'ringshard LFU',
        ...peers,
        'exact LRU',
        'exact FIFO',
        'exact S3-FIFO',
      ]);
      const gets = sameItems[0]?.gets;
      for (const result of [...sameMemory, ...sameItems]) {
        const what = `${trace}, ${result.policy}`;
        expect(result.gets, what).toBe(gets);
        expect(Number.isInteger(result.hits), what).toBe(true);
        expect(result.hits, what).toBeGreaterThanOrEqual(0);
        expect(result.hits, what).toBeLessThanOrEqual(result.gets);
        expect(result.items, what).toBeGreaterThan(0);
        // Each miss inserts one item, so evictions cannot exceed the misses plus the items already cached.
        if (result.evicted !== undefined) {
          expect(result.evicted, what).toBeLessThanOrEqual(result.gets - result.hits + 2 * result.items);
        }
      }
    }
  });
});
