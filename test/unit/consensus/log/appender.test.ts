/** The order of writes, syncs and answers, step by step. */
import { getSystemErrorMap } from 'node:util';
import { expect, it } from 'vitest';
import type { LogAppend } from '../../../../src/consensus/log/batch.js';
import { DiskLog, type LogSettings, openLog } from '../../../../src/consensus/log/disk-log.js';
import { Random } from '../../../support/random.js';
import { diskAtOnce, entry, INITIAL, opened, textsOf } from '../../../support/simulated-disk/at-once.js';
import { SimulatedDisk } from '../../../support/simulated-disk/simulated-disk.js';

const NOTHING: LogAppend = { snapshot: undefined, entries: [], hardState: undefined, mustSync: true };

/** A log whose disk calls the test completes one by one. */
class Bench {
  readonly calls: { readonly call: string; readonly run: () => void }[] = [];
  readonly disk = new SimulatedDisk(new Random(1), (call, run) => this.calls.push({ call, run }));
  readonly answers: string[] = [];
  readonly failures: string[] = [];
  readonly log: DiskLog;

  constructor(settings: Partial<LogSettings> = {}) {
    let opened: DiskLog | undefined;
    this.disk.canCrash = false;
    const all: LogSettings = {
      clusterId: 'test',
      initial: INITIAL,
      segmentBytes: 16 * 1024,
      cacheBytes: 1024 ** 2,
      sync: 'always',
      onFailure: ({ message }) => this.failures.push(message),
      ...settings,
    };
    openLog(this.disk, all, (_failure, log) => {
      opened = log;
    });
    if (!(opened instanceof DiskLog)) throw new Error('not opened');
    this.log = opened;
    // The first append begins the first segment.
    this.append('first', { entries: [entry(1, 'one')], hardState: { term: 1, votedFor: '', commit: 0 } });
    this.runAll();
    this.answers.length = 0;
  }

  get underway(): string[] {
    return this.calls.map(({ call }) => call);
  }

  append(name: string, append: Partial<LogAppend>): void {
    this.log.append({ ...NOTHING, ...append }, (failure) =>
      this.answers.push(failure === undefined ? name : `${name}: no`),
    );
  }

  run(call: string): void {
    const at = this.calls.findIndex((one) => one.call === call);
    this.calls.splice(at, 1)[0]?.run();
  }

  runAll(): void {
    while (this.calls.length > 0) this.calls.shift()?.run();
  }
}

it('encodes a large entry in steps, to the same bytes', async () => {
  const steps: (() => void)[] = [];
  const text = Array.from({ length: 200_000 }, (_, i) => i).join();
  const bench = new Bench({ segmentBytes: 2 * 1024 ** 2, later: (step) => steps.push(step) });
  bench.append('a', { entries: [entry(2, text), entry(3, 'short')] });
  bench.append('b', { entries: [entry(4, 'b')] });
  // Up to the start of a segment that is large enough.
  bench.runAll();
  let taken = 0;
  for (; steps.length !== 0; taken++) {
    expect(bench.underway).toEqual([]);
    steps.shift()?.();
  }
  bench.runAll();
  expect([taken > 3, bench.answers]).toEqual([true, ['a', 'b']]);
  expect(textsOf(await opened(diskAtOnce(bench.disk.files)))).toEqual(['one', text, 'short', 'b']);
});

it('finishes a large entry if the log is closed while it is encoded', () => {
  const steps: (() => void)[] = [];
  const bench = new Bench({ segmentBytes: 2 * 1024 ** 2, later: (step) => steps.push(step) });
  bench.append('a', { entries: [entry(2, 'x'.repeat(1_100_000))] });
  bench.log.close(() => bench.answers.push('closed'));
  bench.runAll();
  while (steps.length !== 0) steps.shift()?.();
  bench.runAll();
  expect(bench.answers).toEqual(['a', 'closed']);
});

it('overlaps a write with the previous sync, and batches appends that arrive meanwhile', () => {
  const bench = new Bench();
  bench.append('a', { entries: [entry(2, 'a')] });
  expect(bench.underway).toEqual(['write']);
  bench.append('b', { entries: [entry(3, 'b')] });
  bench.append('c', { entries: [entry(4, 'c')] });
  expect(bench.underway).toEqual(['write']);
  bench.run('write');
  expect(bench.underway).toEqual(['sync', 'write']);
  bench.run('write');
  expect(bench.answers).toEqual([]);
  bench.run('sync');
  expect(bench.answers).toEqual(['a']);
  expect(bench.underway).toEqual(['sync']);
  bench.run('sync');
  expect(bench.answers).toEqual(['a', 'b', 'c']);
});

it('completes appends in order even if a later one needs no sync', () => {
  const bench = new Bench();
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.append('commit', { hardState: { term: 1, votedFor: '', commit: 1 }, mustSync: false });
  bench.run('write');
  bench.run('write');
  expect(bench.answers).toEqual([]);
  bench.run('sync');
  expect(bench.answers).toEqual(['a', 'commit']);
  expect(bench.underway).toEqual([]);
  bench.append('alone', { hardState: { term: 1, votedFor: '', commit: 2 }, mustSync: false });
  bench.run('write');
  expect(bench.answers).toEqual(['a', 'commit', 'alone']);
  expect(bench.underway).toEqual([]);
});

it('ignores a local snapshot if a received one has replaced the log meanwhile', async () => {
  const bench = new Bench();
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.append('snapshot', { snapshot: { ...INITIAL, index: 10, term: 2 } });
  bench.log.mark({ ...INITIAL, index: 1, term: 1 }, () => bench.answers.push('marked'));
  bench.runAll();
  expect(bench.answers).toEqual(['a', 'snapshot', 'marked']);
  expect(bench.log.snapshot.index).toBe(10);
  const again = await opened(diskAtOnce(bench.disk.files));
  expect([again.snapshot.index, again.firstIndex]).toEqual([10, 11]);
});

it('later: completes after the write, but syncs for a vote or a flush', () => {
  const bench = new Bench({ sync: 'later' });
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.run('write');
  expect(bench.answers).toEqual(['a']);
  expect(bench.underway).toEqual([]);
  bench.append('vote', { hardState: { term: 1, votedFor: 'x', commit: 0 } });
  bench.run('write');
  expect(bench.answers).toEqual(['a']);
  bench.run('sync');
  expect(bench.answers).toEqual(['a', 'vote']);
  bench.append('b', { entries: [entry(3, 'b')] });
  bench.log.flush(() => bench.answers.push('flushed'));
  bench.run('write');
  expect(bench.answers).toEqual(['a', 'vote', 'b']);
  bench.run('sync');
  expect(bench.answers).toEqual(['a', 'vote', 'b', 'flushed']);
  bench.log.flush(() => bench.answers.push('nothing to do'));
  expect(bench.answers).toContain('nothing to do');
});

it('later: appends wait for a background sync only once the next is due', () => {
  const bench = new Bench({ sync: 'later' });
  for (const [i, text] of ['a', 'b', 'c'].entries()) {
    bench.append(text, { entries: [entry(2 + i, text)] });
    bench.run('write');
    bench.log.syncInBackground();
  }
  expect([bench.answers, bench.underway]).toEqual([['a', 'b'], ['sync']]);
  bench.runAll();
  expect([bench.answers, bench.log.hasUnsynced]).toEqual([['a', 'b', 'c'], false]);
});

it('later: syncs a new term even if the vote is unchanged', () => {
  const bench = new Bench({ sync: 'later' });
  bench.append('term', { hardState: { term: 2, votedFor: '', commit: 0 } });
  bench.run('write');
  expect(bench.answers).toEqual([]);
});

it.each(['ENOSPC', 'EIO'])('fails all appends after a write error (%s), and reports it once', (code) => {
  const bench = new Bench();
  bench.disk.writeFault = code;
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.append('b', { entries: [entry(3, 'b')] });
  bench.runAll();
  bench.append('c', { entries: [entry(4, 'c')] });
  expect(bench.answers).toEqual(['a: no', 'b: no', 'c: no']);
  expect(bench.failures).toEqual([`/simulated: the log can't be written: ${code}: simulated`]);
  bench.log.tryResume((failure) => expect(failure?.code).toBe('failed'));
  bench.runAll();
  bench.disk.writeFault = undefined;
  bench.log.tryResume((failure) => expect(failure).toBeUndefined());
  bench.runAll();
  expect(textsOf(bench.log)).toEqual(['one']);
  bench.append('again', { entries: [entry(2, 'again')] });
  bench.runAll();
  expect(bench.answers.at(-1)).toBe('again');
  expect(textsOf(bench.log)).toEqual(['one', 'again']);
  expect(bench.failures).toHaveLength(1);
});

it('rolls back to the last successful sync after a failed one', () => {
  const bench = new Bench();
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.run('write');
  bench.append('b', { entries: [entry(3, 'b')] });
  bench.run('write');
  bench.run('sync');
  bench.disk.syncFault = 'EIO';
  bench.append('c', { entries: [entry(4, 'c')] });
  bench.runAll();
  // b's sync was issued before the fault, and c's after it.
  expect(bench.answers).toEqual(['a', 'b', 'c: no']);
  bench.disk.syncFault = undefined;
  bench.log.tryResume(() => {});
  bench.runAll();
  expect(textsOf(bench.log)).toEqual(['one', 'a', 'b']);
});

it('fails on a full disk only when it needs a new segment, and resumes when there is space', () => {
  const bench = new Bench();
  bench.disk.capacity = 20 * 1024;
  const text = 'x'.repeat(3000);
  for (let i = 2; i <= 6; i++) {
    bench.append(`${i}`, { entries: [entry(i, text)] });
    bench.runAll();
  }
  expect(bench.answers).toEqual(['2', '3', '4', '5', '6']);
  expect(bench.failures).toEqual([]);
  bench.append('7', { entries: [entry(7, text)] });
  bench.runAll();
  expect(bench.answers.at(-1)).toBe('7: no');
  expect(bench.failures).toEqual(["/simulated: the log can't be written: ENOSPC: no space left on device"]);
  bench.log.tryResume((failure) => expect(failure?.message).toContain('ENOSPC'));
  bench.runAll();
  expect(bench.log.failure).toBeDefined();
  bench.disk.capacity = Number.POSITIVE_INFINITY;
  bench.log.tryResume((failure) => expect(failure).toBeUndefined());
  bench.runAll();
  expect(bench.log.lastIndex).toBe(6);
  bench.append('7', { entries: [entry(7, text)] });
  bench.runAll();
  expect(bench.log.lastIndex).toBe(7);
  expect(bench.log.segmentCount).toBe(2);
});

it('stays closed if closed while resuming, and waits for disk calls in flight', () => {
  const bench = new Bench();
  bench.disk.writeFault = 'EIO';
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.runAll();
  bench.disk.writeFault = undefined;
  bench.log.tryResume((failure) => bench.answers.push(`resumed: ${failure?.code}`));
  bench.log.close((failure) => bench.answers.push(`closed: ${failure?.code}`));
  expect(bench.answers).toEqual(['a: no']);
  bench.runAll();
  expect(bench.answers).toEqual(['a: no', 'resumed: closed', 'closed: failed']);
  expect(bench.failures).toHaveLength(1);
});

it('gives an oversized batch a segment of its own', () => {
  const bench = new Bench();
  const text = 'y'.repeat(40 * 1024);
  bench.append('large', { entries: [entry(2, text)] });
  bench.append('small', { entries: [entry(3, 'small')] });
  bench.runAll();
  expect(bench.answers).toEqual(['large', 'small']);
  expect(bench.log.segmentCount).toBe(3);
  expect(textsOf(bench.log)).toEqual(['one', text, 'small']);
});

it('evicts released entries from the cache and reads them from disk', () => {
  const bench = new Bench();
  const data = Buffer.from('before');
  bench.append('a', { entries: [{ index: 2, term: 1, kind: 1, data }] });
  bench.append('b', { entries: [entry(3, 'after')] });
  bench.runAll();
  expect(bench.log.entries(2, 2, 100)[0]?.data).toBe(data);
  bench.log.release(2);
  data.fill('!');
  expect(textsOf(bench.log)).toEqual(['one', 'before', 'after']);
});

it('reuses its write buffer without corrupting batches', () => {
  const bench = new Bench();
  const texts = Array.from({ length: 50 }, (_, i) => `${i}`.repeat(1 + (i % 7)));
  for (const [i, text] of texts.entries()) {
    bench.append(text, { entries: [entry(2 + i, text)] });
    if (i % 3 === 0) bench.runAll();
  }
  bench.runAll();
  bench.log.release(100);
  expect(textsOf(bench.log)).toEqual(['one', ...texts]);
});

it.each([100, 9000])('begins one segment when an answer appends what does not fit, after %i bytes', async (bytes) => {
  const bench = new Bench();
  const [first, second] = ['a'.repeat(bytes), 'b'.repeat(16_200)];
  bench.log.append({ ...NOTHING, entries: [entry(2, first)] }, () =>
    bench.append('b', { entries: [entry(3, second)] }),
  );
  bench.runAll();
  expect([bench.answers, bench.failures, bench.log.segmentCount]).toEqual([['b'], [], 2]);
  expect(textsOf(await opened(diskAtOnce(bench.disk.files)))).toEqual(['one', first, second]);
});

it.each([
  ['ENOSPC', false],
  ['ENOSPC', true],
  ['EFBIG', false],
])('keeps answered appends when a write finds no room (%s); during a sync: %s', (code, isSyncing) => {
  const bench = new Bench({ sync: 'later' });
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.run('write');
  if (isSyncing) bench.log.flush(() => {});
  bench.append('b', { entries: [entry(3, 'b')] });
  bench.run('write');
  bench.disk.writeFault = code;
  bench.append('c', { entries: [entry(4, 'c')] });
  bench.run('write');
  bench.append('d', { entries: [entry(5, 'd')] });
  bench.runAll();
  expect([bench.answers, bench.failures.length]).toEqual([['a', 'b', 'c: no', 'd: no'], 1]);
  bench.disk.writeFault = undefined;
  bench.log.tryResume(() => {});
  bench.runAll();
  expect(textsOf(bench.log)).toEqual(['one', 'a', 'b']);
});

it('keeps answered appends when a write of the acceptor finds no room', () => {
  const bench = new Bench({ sync: 'later' });
  bench.append('a', { entries: [entry(2, 'a')] });
  bench.run('write');
  expect(bench.log.lendEnd()).toBeDefined();
  // Node's numbers are not the system's on Windows.
  const [errno = 0] = [...getSystemErrorMap()].find(([, [code]]) => code === 'ENOSPC') ?? [];
  bench.log.failLent(4096, errno);
  bench.runAll();
  expect([bench.answers, bench.failures]).toEqual([['a'], [expect.stringContaining('ENOSPC')]]);
  bench.log.tryResume(() => {});
  bench.runAll();
  expect(textsOf(bench.log)).toEqual(['one', 'a']);
});

it.each([
  ['large writes once', 20_000, Number.POSITIVE_INFINITY, true, 1],
  ['small writes after zeros', 2000, Number.POSITIVE_INFINITY, true, 2],
  ['large writes after zeros if space is scarce', 20_000, 1024 ** 3, true, 2],
  ['large writes after zeros unless segments may be sparse', 20_000, Number.POSITIVE_INFINITY, false, 2],
])('stores %s', async (_, bytes, capacity, mayBeSparse, times) => {
  const bench = new Bench({ sync: 'later', segmentBytes: 128 * 1024, mayBeSparse });
  const { disk } = bench;
  const texts = Array.from({ length: 1_000_000 / bytes }, (_, i) => String(i).padEnd(bytes));
  disk.capacity = capacity;
  disk.writtenBytes = 0;
  for (const [i, text] of texts.entries()) {
    bench.append('', { entries: [entry(2 + i, text)] });
    bench.runAll();
  }
  expect(Math.round(disk.writtenBytes / 1_000_000)).toBe(times);
  expect(textsOf(await opened(diskAtOnce(disk.files)))).toEqual(['one', ...texts]);
});

it('syncs what another thread appends, so that little is left at the end of a segment', () => {
  const MIB = 1024 ** 2;
  const bench = new Bench({ sync: 'later', segmentBytes: 16 * MIB });
  const { log } = bench;
  for (let index = 2; log.lendEnd().limit < 16 * MIB; index++) {
    bench.append('', { entries: [entry(index, 'x'.repeat(200_000))] });
    bench.runAll();
  }
  const unsynced: number[] = [];
  for (let end = log.lendEnd(); end.wakeAt + 64 < end.limit; end = log.lendEnd()) {
    log.adopt(1, Uint32Array.of(end.wakeAt - end.offset));
    const { offset, synced } = log.lendEnd();
    unsynced.push((offset - synced) / MIB);
    bench.runAll();
  }
  const { limit, synced } = log.lendEnd();
  expect(limit - synced).toBeLessThan(MIB / 2);
  expect(Math.max(...unsynced)).toBeLessThan(8);
  expect(unsynced.length).toBeLessThan(10);
});
