/** A simulated disk without delays, and helpers for a log on it. For tests that need no randomness. */

import type { LogAppend } from '../../../src/consensus/log/batch.js';
import { DiskLog, type LogSettings, openLog } from '../../../src/consensus/log/disk-log.js';
import { ENTRY_COMMANDS, type Entry, type SnapshotMeta } from '../../../src/consensus/raft/entry.js';
import { Random } from '../random.js';
import { SimulatedDisk } from './simulated-disk.js';

const SEED = 1;
export const INITIAL: SnapshotMeta = {
  index: 0,
  term: 0,
  membership: { voters: ['a'], outgoing: [], learners: [], learnersNext: [], autoLeave: false },
};

/** Completes calls in order, in a microtask. A call made from a callback is queued after it. */
export function diskAtOnce(files?: ReadonlyMap<string, Buffer>): SimulatedDisk {
  const calls: (() => void)[] = [];
  let isRunning = false;
  return new SimulatedDisk(
    new Random(SEED),
    (_call, run) => {
      calls.push(run);
      if (isRunning) return;
      isRunning = true;
      queueMicrotask(() => {
        for (let next = calls.shift(); next !== undefined; next = calls.shift()) next();
        isRunning = false;
      });
    },
    files,
  );
}

/** Like `diskAtOnce`, for tests that write megabytes and need no crash. */
export function largeDisk(files?: ReadonlyMap<string, Buffer>): SimulatedDisk {
  return Object.assign(diskAtOnce(files), { canCrash: false });
}

const DEFAULTS: LogSettings = {
  clusterId: 'test',
  initial: INITIAL,
  segmentBytes: 4096,
  cacheBytes: 0,
  sync: 'always',
  onFailure: () => {},
};

/** Rejects with the LogError. */
export function opened(disk: SimulatedDisk, settings: Partial<LogSettings> = {}): Promise<DiskLog> {
  return new Promise((resolve, reject) => {
    openLog(disk, { ...DEFAULTS, ...settings }, (failure, log) => {
      if (log instanceof DiskLog) resolve(log);
      else reject(failure);
    });
  });
}

/** Resolves when the append completes, to its error if any. */
export function appended(log: DiskLog, append: Partial<LogAppend>): Promise<Error | undefined> {
  const nothing = { snapshot: undefined, entries: [], hardState: undefined, mustSync: true };
  return new Promise((resolve) => log.append({ ...nothing, ...append }, resolve));
}

export function entry(index: number, text: string, term = 1): Entry {
  return { index, term, kind: ENTRY_COMMANDS, data: Buffer.from(text) };
}

/** The data of all entries, as text. */
export function textsOf(log: DiskLog): string[] {
  if (log.lastIndex < log.firstIndex) return [];
  const entries = log.entries(log.firstIndex, log.lastIndex, Number.POSITIVE_INFINITY);
  return entries.map(({ data }) => Buffer.from(data).toString());
}
