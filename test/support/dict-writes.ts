/** Random writes of hashes and sets, for tests that compare replicas. Many depend on what the key holds. */
import type { Random } from './random.js';

type Words = (string | number)[];

/** Encoding thresholds under which the same value takes different forms. */
export function anyThresholds(random: Random): Record<string, number> {
  const entries = () => random.pick([0, 8, 512]);
  return {
    hashMaxListpackEntries: entries(),
    setMaxListpackEntries: entries(),
    setMaxIntsetEntries: entries(),
    zsetMaxListpackEntries: entries(),
    listMaxListpackSize: entries(),
    streamNodeMaxEntries: entries(),
  };
}

/** A write of the keys `hash:NAME` or `set:NAME`. Fields expire within `soonMs` or after hours. */
export function dictWrite(random: Random, names: readonly string[], soonMs: number): Words {
  const hash = () => `hash:${random.pick(names)}`;
  const set = () => `set:${random.pick(names)}`;
  // The largest count runs in slices.
  const count = random.chance(0.1) ? 300 : random.between(1, 8);
  const prefix = random.pick(['', '', '', 'e']);
  const element = () => `${prefix}${random.below(count + 10)}`;
  const elements = Array.from({ length: count }, element);
  const pairs = elements.flatMap((name) => [name, random.below(1000)]);
  const ms = random.chance(0.6) ? random.between(0, soonMs) : 10_000_000;
  return random.pick<() => Words>([
    () => ['SADD', set(), ...elements],
    () => [random.pick(['SADD', 'SREM']), set(), ...elements],
    () => ['SPOP', set(), ...random.pick([[], [], [3], [70]])],
    () => ['SMOVE', set(), set(), element()],
    () => [random.pick(['SUNIONSTORE', 'SUNIONSTORE', 'SDIFFSTORE', 'SINTERSTORE']), set(), set(), set()],
    () => ['HSET', hash(), ...pairs],
    () => ['HSETEX', hash(), ...random.pick([[], [], ['FNX'], ['FXX']]), 'PX', ms, 'FIELDS', count, ...pairs],
    () => ['HPEXPIRE', hash(), ms, random.pick(['NX', 'XX', 'GT', 'LT']), 'FIELDS', count, ...elements],
    () => [random.pick(['HPERSIST', 'HGETDEL']), hash(), 'FIELDS', count, ...elements],
    () => [random.pick(['HINCRBY', 'HINCRBYFLOAT', 'HSETNX']), hash(), element(), 3],
    () => [random.pick(['COPY', 'RENAMENX', 'RENAME']), hash(), hash()],
  ])();
}
