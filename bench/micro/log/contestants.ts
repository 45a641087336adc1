/** The writers under comparison: the durable log, and a plain write followed by fdatasync. */
import { closeSync, fdatasync, fdatasyncSync, openSync, write, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type DiskLog, ENTRY_COMMANDS, type Entry, NodeDisk, openLog } from '../../support/built.js';

/** `append` writes one batch and resolves when it is on disk. */
export interface Contestant {
  /** Number of batches in flight. */
  readonly depth: number;
  append(): Promise<void>;
  close(): Promise<void>;
}

export interface Batch {
  readonly entries: number;
  readonly entryBytes: number;
}

const SEGMENT_BYTES = 64 * 1024 ** 2;
const INITIAL = {
  index: 0,
  term: 0,
  membership: { voters: ['a'], outgoing: [], learners: [], learnersNext: [], autoLeave: false },
};
const ZEROS = Buffer.alloc(1024 ** 2);
/** Size of the plain writer's file. Writes wrap around at its end. */
const PLAIN_BYTES = 32 * 1024 ** 2;

export async function log(directory: string, { entries, entryBytes }: Batch, depth: number): Promise<Contestant> {
  const settings = {
    clusterId: 'bench',
    initial: INITIAL,
    segmentBytes: SEGMENT_BYTES,
    cacheBytes: 16 * 1024 ** 2,
    sync: 'always' as const,
    onFailure: () => {},
  };
  const disk = await NodeDisk.open(directory);
  const opened = await new Promise<InstanceType<typeof DiskLog>>((resolve, reject) => {
    openLog(disk, settings, (failure, made) => (made === undefined ? reject(failure) : resolve(made)));
  });
  const data = Buffer.alloc(entryBytes, 7);
  let last = 0;
  return {
    depth,
    append: () => {
      const from = last + 1;
      last += entries;
      const batch = Array.from(
        { length: entries },
        (_, i): Entry => ({
          index: from + i,
          term: 1,
          kind: ENTRY_COMMANDS,
          data,
        }),
      );
      return new Promise((resolve, reject) => {
        opened.append({ snapshot: undefined, entries: batch, hardState: undefined, mustSync: true }, (failure) =>
          failure === undefined ? resolve() : reject(failure),
        );
      });
    },
    close: () => new Promise((resolve) => opened.close(() => resolve())),
  };
}

/** Overwrites a preallocated file, so a sync has no metadata to write. This is the best case for any program. */
export async function plain(directory: string, { entries, entryBytes }: Batch): Promise<Contestant> {
  const fd = openSync(join(directory, 'plain'), 'w+');
  for (let at = 0; at < PLAIN_BYTES; at += ZEROS.length) writeSync(fd, ZEROS, 0, ZEROS.length, at);
  fdatasyncSync(fd);
  const bytes = Buffer.alloc(entries * entryBytes, 7);
  let at = 0;
  return {
    depth: 1,
    append: () =>
      new Promise((resolve, reject) => {
        if (at + bytes.length > PLAIN_BYTES) at = 0;
        write(fd, bytes, 0, bytes.length, at, (failed) => {
          if (failed !== null) reject(failed);
          else fdatasync(fd, (error) => (error === null ? resolve() : reject(error)));
        });
        at += bytes.length;
      }),
    close: async () => closeSync(fd),
  };
}
