import { describe, expect, it } from 'vitest';
import { SnapshotError, type SnapshotFile } from '../../../../../src/lifecycle/snapshot/file.js';
import { Saves } from '../../../../../src/lifecycle/snapshot/save/saves.js';

const FILE: SnapshotFile = { path: 'dump.rdb', bytes: 100, keys: 10, digest: '0'.repeat(16), ms: 1 };

/** A Saves whose writes the test completes or fails. */
function begin(points: [number, number][] = []) {
  const writes: { done(): void; fail(error: Error): void; signal: AbortSignal }[] = [];
  const state = { now: 1_000_000, changes: 0, log: [] as string[], status: [] as boolean[] };
  const note = (message: string) => void state.log.push(message);
  const saves = new Saves({
    write: (_, signal) =>
      new Promise((resolve, reject) => {
        signal.addEventListener('abort', () => reject(new SnapshotError('stopped', 'stopped')));
        writes.push({ done: () => resolve(FILE), fail: reject, signal });
      }),
    changes: () => state.changes,
    keys: () => 10,
    extraBytes: () => ({ peak: 7, now: 3 }),
    points: () => points,
    hasLog: () => false,
    log: { notice: note, warning: note },
    now: () => state.now,
    onStatus: (isOk) => void state.status.push(isOk),
  });
  return { saves, writes, state };
}

async function turns(): Promise<void> {
  for (let i = 0; i < 10; i++) await Promise.resolve();
}

describe('a save', () => {
  it('covers earlier writes, but not those made while it runs', async () => {
    const { saves, writes, state } = begin();
    state.changes = 5;
    expect(saves.unsaved).toBe(5);
    const saving = saves.save();
    expect(saves.isSaving).toBe(true);
    await turns();
    state.changes = 8;
    state.now += 2500;
    expect(saves.progress).toEqual({ ms: 2500, keys: 0, keysInAll: 10, extraBytes: 3 });
    writes[0]?.done();
    expect(await saving).toBe(FILE);
    expect([saves.unsaved, saves.lastSave, saves.lastMs, saves.count, saves.lastExtraBytes]).toEqual([
      3, 1_002_500, 2500, 1, 7,
    ]);
  });

  it('is retried when keys change too fast, and fails after three attempts', async () => {
    const { saves, writes, state } = begin();
    const saving = saves.save();
    saving.catch(() => {});
    for (let attempt = 0; attempt < 3; attempt++) {
      await turns();
      expect(writes).toHaveLength(attempt + 1);
      writes[attempt]?.fail(new SnapshotError('memory', 'too fast'));
    }
    await expect(saving).rejects.toThrow('too fast');
    expect(state.log).toEqual([
      'The save is begun again: too fast',
      'The save is begun again: too fast',
      'The data was not saved, the last file stays in force: too fast',
    ]);
    expect(state.status).toEqual([false]);
    expect(saves.isSaving).toBe(false);
  });

  it('is not retried when the disk is full', async () => {
    const { saves, writes } = begin();
    const saving = saves.save();
    await turns();
    writes[0]?.fail(new SnapshotError('disk', 'ENOSPC'));
    await expect(saving).rejects.toThrow('ENOSPC');
    expect(saves.isOk).toBe(false);
    expect(writes).toHaveLength(1);
  });
});

describe('save points', () => {
  it('trigger a save after enough writes and enough time', async () => {
    const { saves, writes, state } = begin([
      [100, 1],
      [10, 1000],
    ]);
    const isBegun = async (seconds: number, changes: number) => {
      state.now += seconds * 1000;
      state.changes += changes;
      saves.review();
      await turns();
      return saves.isSaving;
    };
    expect(await isBegun(200, 0)).toBe(false);
    expect(await isBegun(0, 1)).toBe(true);
    writes[0]?.done();
    await turns();
    expect(await isBegun(11, 999)).toBe(false);
    expect(await isBegun(0, 1)).toBe(true);
    writes[1]?.fail(new SnapshotError('disk', 'ENOSPC'));
    await turns();
    // It waits a little before it tries again.
    expect(await isBegun(4, 1)).toBe(false);
    expect(await isBegun(1, 0)).toBe(true);
  });
});

it('replaces a running save with the final save', async () => {
  const { saves, writes } = begin();
  const first = saves.save();
  first.catch(() => {});
  await turns();
  const stopped = saves.saveLast();
  await turns();
  expect(writes[0]?.signal.aborted).toBe(true);
  await turns();
  writes[1]?.done();
  await stopped;
  expect([saves.count, saves.isOk]).toEqual([1, true]);
});

it('rejects with the reason when the final save fails', async () => {
  const { saves, writes } = begin();
  const stopped = saves.saveLast();
  await turns();
  writes[0]?.fail(new SnapshotError('disk', 'ENOSPC'));
  await expect(stopped).rejects.toThrow('ENOSPC');
});

it('saves a replacement of all data only when it is whole', async () => {
  const { saves, writes, state } = begin([[1, 1]]);
  const earlier = saves.save();
  const filled = Promise.withResolvers<void>();
  const replaced = saves.replacing(async () => {
    state.changes++;
    await saves.afterFlush();
    await filled.promise;
  });
  await turns();
  expect(state.changes, 'it waits for the earlier save').toBe(0);
  writes[0]?.done();
  await earlier;
  await turns();
  state.now += 5000;
  saves.review();
  await turns();
  expect([state.changes, writes.length]).toEqual([1, 1]);
  filled.resolve();
  await expect.poll(() => writes).toHaveLength(2);
  writes[1]?.done();
  await replaced;
  expect([saves.count, saves.unsaved]).toEqual([2, 0]);
});
