import { expect, it } from 'vitest';
import { Duplicates } from '../../../../../src/lifecycle/snapshot/rdb/duplicates.js';
import { Random } from '../../../../support/random.js';

const SHARDS = 2;
const SEGMENTS = 16;
const BUCKETS = 60;
const PER_BUCKET = 8;

interface Record {
  readonly hash: bigint;
  readonly cas?: bigint;
}

/** A random hash that maps to this segment and bucket. */
function hashIn(random: Random, segment: number, bucket: number): bigint {
  const low = Math.floor(((segment + random.below(1000) / 1000) * 2 ** 32) / SEGMENTS);
  const home = Math.ceil((bucket * 65536) / BUCKETS) + random.below(1000);
  return (BigInt(random.below(65536) * 65536 + home) << 32n) | BigInt(low);
}

function orderly(random: Random): Record[] {
  return Array.from({ length: SEGMENTS * BUCKETS * PER_BUCKET }, (_, i) => {
    const bucket = Math.floor(i / PER_BUCKET);
    return { hash: hashIn(random, Math.floor(bucket / BUCKETS), bucket % BUCKETS) };
  });
}

function winnersOf(records: readonly Record[], shards = SHARDS): Record[] {
  const duplicates = new Duplicates(records.length, shards);
  for (const { hash, cas = 0n } of records) duplicates.add(hash, 0, cas);
  return [...duplicates.winners()].map((i) => records[i] as Record);
}

it('finds nothing in a file that has each key once', () => {
  expect(winnersOf(orderly(new Random(1)))).toEqual([]);
});

it.each(['before', 'after'])('picks the reachable record if the other one is %s it', (place) => {
  const random = new Random(2);
  const records = orderly(random);
  const found = [1, 2, 3, 4, 5].map((i) => records[i * 1200 + 600] as Record);
  const lost = found.map(({ hash }) => ({ hash }));
  for (const record of lost)
    records.splice(random.below(500) + (place === 'before' ? 0 : records.length - 500), 0, record);
  const taken = winnersOf(records);
  expect(taken).toHaveLength(found.length);
  for (const record of taken) expect(found).toContain(record);
});

it('picks the first of two records in one bucket, as a lookup does', () => {
  const records = orderly(new Random(3));
  const first = records[4000] as Record;
  records.splice(4002, 0, { hash: first.hash });
  expect(winnersOf(records)[0]).toBe(first);
});

it('picks the greater CAS id regardless of position', () => {
  const records = orderly(new Random(4));
  const { hash } = records[4000] as Record;
  records[4000] = { hash, cas: 5n };
  const later = { hash, cas: 9n };
  expect(winnersOf([later, ...records])).toEqual([later]);
});

it('picks the last record if the writer is unknown', () => {
  const last = { hash: 1n };
  expect(winnersOf([{ hash: 1n }, { hash: 1n }, { hash: 2n }, last], 0)[0]).toBe(last);
});

it('distinguishes databases', () => {
  const duplicates = new Duplicates(2, 0);
  duplicates.add(1n, 0, 0n);
  duplicates.add(1n, 1, 0n);
  expect(duplicates.winners()).toHaveLength(0);
});
