/** Reading by index, from the cache and from segments, after overwrites, compaction and snapshots. */
import { expect, it } from 'vitest';
import type { DiskLog } from '../../../../src/consensus/log/disk-log.js';
import { EntryCache } from '../../../../src/consensus/log/entry-cache.js';
import { appended, diskAtOnce, entry, INITIAL, opened, textsOf } from '../../../support/simulated-disk/at-once.js';

const { membership } = INITIAL;

function marked(log: DiskLog, index: number): Promise<Error | undefined> {
  return new Promise((resolve) => log.mark({ index, term: log.term(index), membership }, resolve));
}

async function filled(cacheBytes: number, count = 40): Promise<DiskLog> {
  const log = await opened(diskAtOnce(), { cacheBytes });
  for (let i = 1; i <= count; i++)
    await appended(log, { entries: [entry(i, `${i}`.padEnd(300, '.'), Math.ceil(i / 10))] });
  return log;
}

it.each([0, 2000, 1_000_000])('gives as many entries as fit, with %d bytes in memory', async (cacheBytes) => {
  const log = await filled(cacheBytes);
  const indexes = (from: number, to: number, maxBytes: number) =>
    log.entries(from, to, maxBytes).map(({ index }) => index);
  expect(indexes(1, 40, Number.POSITIVE_INFINITY)).toEqual(Array.from({ length: 40 }, (_, i) => i + 1));
  expect(indexes(5, 40, 900)).toEqual([5, 6, 7]);
  expect(indexes(5, 40, 899)).toEqual([5, 6]);
  expect(indexes(5, 6, 900)).toEqual([5, 6]);
  expect(indexes(38, 40, 1)).toEqual([38]);
  expect(log.entries(12, 12, 0)).toEqual([{ ...entry(12, '12'.padEnd(300, '.'), 2) }]);
  expect(() => log.entries(0, 3, 1)).toThrow('entries 0 to 3 of 1 to 40');
  expect(() => log.entries(39, 41, 1)).toThrow('entries 39 to 41 of 1 to 40');
});

it('returns the term of each entry', async () => {
  const log = await filled(0);
  expect([-1, 0, 1, 10, 11, 40, 41].map((index) => log.term(index))).toEqual([-1, 0, 1, 1, 2, 4, -1]);
});

it('drops an overwritten suffix, also after a restart', async () => {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (let i = 1; i <= 40; i++) await appended(log, { entries: [entry(i, `old ${i}`.padEnd(300))] });
  expect(log.segmentCount).toBeGreaterThan(2);
  await appended(log, { entries: [entry(3, 'new', 2), entry(4, 'newer', 2)] });
  for (const one of [log, await opened(diskAtOnce(disk.files))]) {
    expect([one.lastIndex, one.term(2), one.term(3), one.term(5)]).toEqual([4, 1, 2, -1]);
    expect(textsOf(one).slice(2)).toEqual(['new', 'newer']);
  }
});

it('compaction removes only whole segments that the snapshot covers', async () => {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (let i = 1; i <= 40; i++) await appended(log, { entries: [entry(i, `${i}`.padEnd(300, '.'))] });
  const before = log.segmentCount;
  log.compact(40);
  expect(log.segmentCount).toBe(before);
  expect(await marked(log, 25)).toBeUndefined();
  log.compact(40);
  expect(log.segmentCount).toBeLessThan(before);
  expect(log.firstIndex).toBeGreaterThan(1);
  expect(log.firstIndex).toBeLessThanOrEqual(26);
  const again = await opened(diskAtOnce(disk.files));
  for (const one of [log, again]) {
    expect([one.firstIndex, one.lastIndex, one.snapshot.index]).toEqual([log.firstIndex, 40, 25]);
    expect([one.term(log.firstIndex - 1), one.term(log.firstIndex - 2)]).toEqual([1, -1]);
    expect(textsOf(one)[0]).toMatch(new RegExp(`^${log.firstIndex}\\.`));
  }
});

it('replays a truncation that reaches into compacted segments', async () => {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (let i = 1; i <= 12; i++) await appended(log, { entries: [entry(i, `${i}`.padEnd(900, '.'))] });
  await appended(log, { entries: [entry(6, 'six', 2)] });
  await marked(log, 5);
  log.compact(5);
  expect(log.firstIndex).toBe(6);
  expect(textsOf(await opened(diskAtOnce(disk.files)))).toEqual(textsOf(log));
});

it('a received snapshot replaces the whole log', async () => {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (let i = 1; i <= 12; i++) await appended(log, { entries: [entry(i, `${i}`.padEnd(900, '.'))] });
  const snapshot = { index: 100, term: 7, membership: { ...membership, learners: ['new'] } };
  await appended(log, {
    snapshot,
    entries: [entry(101, 'behind', 7)],
    hardState: { term: 7, votedFor: '', commit: 100 },
  });
  log.compact(100);
  expect(log.segmentCount).toBe(1);
  for (const one of [log, await opened(diskAtOnce(disk.files))]) {
    expect([one.firstIndex, one.lastIndex, one.term(100), one.term(99)]).toEqual([101, 101, 7, -1]);
    expect([one.snapshot, one.hardState]).toEqual([snapshot, { term: 7, votedFor: '', commit: 100 }]);
    expect(textsOf(one)).toEqual(['behind']);
  }
});

it('names an entry that was corrupted after it was written', async () => {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (let i = 1; i <= 3; i++) await appended(log, { entries: [entry(i, `${i}`.padEnd(300, '.'))] });
  disk.open('000000000001.log').write(Buffer.from('?'), 600, () => {});
  expect(() => log.entries(1, 3, 10_000)).toThrow(/000000000001\.log: offset \d+: entry 1 is damaged/);
});

it('the cache keeps the newest entries within its byte limit', () => {
  const cache = new EntryCache(10);
  expect(cache.firstIndex).toBe(Number.POSITIVE_INFINITY);
  for (let i = 1; i <= 5000; i++) cache.push(entry(i, 'abcd'));
  expect(cache.firstIndex).toBe(4998);
  expect(cache.get(5000).index).toBe(5000);
  cache.truncate(5000);
  cache.push(entry(5000, 'longer than ten bytes'));
  expect(cache.firstIndex).toBe(5000);
  cache.truncate(1);
  expect(cache.firstIndex).toBe(Number.POSITIVE_INFINITY);
});
