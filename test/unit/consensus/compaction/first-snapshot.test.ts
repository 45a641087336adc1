/** Starting a log from a file that was saved without one, including crashes midway. */
import { expect, it } from 'vitest';
import { readSharedState } from '../../../../src/consensus/apply/shared-state.js';
import {
  beginWithSaved,
  FIRST,
  finishFirstSnapshot,
  forgetEnds,
  noteEnd,
} from '../../../../src/consensus/compaction/first-snapshot.js';
import { ENTRY_COMMANDS, ENTRY_MEMBERSHIP, type Entry } from '../../../../src/consensus/raft/entry.js';
import { writeGenesis } from '../../../../src/rings/messages/genesis.js';
import { ENTRY_HEADER, LOG_BATCHES, LOG_TICK, writeEntryHead } from '../../../../src/rings/messages/log-entry.js';
import { appended, diskAtOnce, INITIAL, opened } from '../../../support/simulated-disk/at-once.js';

type Disk = ReturnType<typeof diskAtOnce>;
type Log = Awaited<ReturnType<typeof opened>>;

const genesis = () =>
  writeGenesis({ clusterId: 'c'.repeat(40), hashKey: [1n, 2n], shards: 3, databases: 16, level: 1 });

type Write = (state: string, done: (error: string) => void) => void;

function begin(log: Log, snapshotDisk: Disk, write: Write, isNewer = false): Promise<string> {
  const { membership } = INITIAL;
  return new Promise((resolve) => {
    beginWithSaved(
      { log, snapshotDisk, membership, genesis, now: () => 5, isNewer, write: (_, state, done) => write(state, done) },
      resolve,
    );
  });
}

/** Stands in for the main thread, which writes the snapshot file. */
function save(snapshotDisk: Disk, state: string): void {
  snapshotDisk.create(FIRST).write(Buffer.from(state), 0, () => {});
  snapshotDisk.syncDirectory();
}

function entryOf(index: number, kind: number, origin: string): Entry {
  const data = new Uint8Array(ENTRY_HEADER);
  writeEntryHead(data, { kind, timeMs: 1, sequence: 1, boot: 1n, origin });
  return { index, term: 1, kind: ENTRY_COMMANDS, data };
}

it('starts the log after a snapshot with matching metadata', async () => {
  const [disk, snapshotDisk] = [diskAtOnce(), diskAtOnce()];
  const log = await opened(disk);
  let head = '';
  const error = await begin(log, snapshotDisk, (state, done) => {
    head = state;
    save(snapshotDisk, state);
    done('');
  });
  expect([error, log.firstIndex, log.lastIndex]).toEqual(['', 2, 1]);
  expect(snapshotDisk.list()).toEqual(['0000000000000001-1.rdb']);
  expect(readSharedState(head)).toMatchObject({
    index: 1,
    term: 1,
    genesis: { shards: 3 },
    membership: INITIAL.membership,
  });
  const again = await opened(disk.crash());
  expect(again.snapshot).toMatchObject({ index: 1, term: 1 });
  expect(again.hardState).toMatchObject({ term: 1 });
  finishFirstSnapshot(again, snapshotDisk);
  expect(snapshotDisk.list()).toEqual(['0000000000000001-1.rdb']);
});

it('starts over after a crash before the log recorded the snapshot', async () => {
  const [disk, snapshotDisk] = [diskAtOnce(), diskAtOnce()];
  const log = await opened(disk);
  void begin(log, snapshotDisk, (state) => save(snapshotDisk, state));
  const [diskAfter, snapshotsAfter] = [disk.crash(), snapshotDisk.crash()];
  const again = await opened(diskAfter);
  expect(snapshotsAfter.list()).toEqual([FIRST]);
  finishFirstSnapshot(again, snapshotsAfter);
  expect([again.lastIndex, snapshotsAfter.list()]).toEqual([0, []]);
});

it('finishes the rename after a crash once the log has recorded the snapshot', async () => {
  const [disk, snapshotDisk] = [diskAtOnce(), diskAtOnce()];
  const log = await opened(disk);
  let before: ReadonlyMap<string, Buffer> = new Map();
  await begin(log, snapshotDisk, (state, done) => {
    save(snapshotDisk, state);
    before = snapshotDisk.files;
    done('');
  });
  const left = diskAtOnce(before);
  finishFirstSnapshot(await opened(disk.crash()), left);
  expect(left.list()).toEqual(['0000000000000001-1.rdb']);
});

it('leaves the log unchanged if the snapshot cannot be written', async () => {
  const [disk, snapshotDisk] = [diskAtOnce(), diskAtOnce()];
  const log = await opened(disk);
  expect(await begin(log, snapshotDisk, (_, done) => done('the file is damaged'))).toBe('the file is damaged');
  expect([log.firstIndex, log.lastIndex]).toEqual([1, 0]);
});

it.each([
  ['no client has written', [entryOf(1, LOG_TICK, ''), entryOf(2, LOG_TICK, '')], true],
  ['a client has written', [entryOf(1, LOG_TICK, ''), entryOf(2, LOG_BATCHES, 'single')], false],
  ['another node was added', [{ ...entryOf(1, LOG_TICK, ''), kind: ENTRY_MEMBERSHIP }], false],
] as const)('replaces only an unwritten log, %s: %j', async (_, entries, isTaken) => {
  const [disk, snapshotDisk] = [diskAtOnce(), diskAtOnce()];
  const log = await opened(disk);
  await appended(log, { entries, hardState: { term: 1, votedFor: 'a', commit: 1 } });
  let isAsked = false;
  await begin(log, snapshotDisk, (state, done) => {
    isAsked = true;
    save(snapshotDisk, state);
    done('');
  });
  expect([isAsked, log.firstIndex]).toEqual([isTaken, isTaken ? entries.length + 2 : 1]);
});

it.each([
  ['a newer file', true, 0, true],
  ['an older file', false, 0, false],
  ['a newer file, but the log has grown since', true, 1, false],
] as const)('chooses between a switched-off log and %s', async (_, isNewer, more, isTaken) => {
  const [disk, snapshotDisk] = [diskAtOnce(), diskAtOnce()];
  const log = await opened(disk);
  const entries = [entryOf(1, LOG_TICK, ''), entryOf(2, LOG_BATCHES, 'single')];
  await appended(log, { entries, hardState: { term: 1, votedFor: 'a', commit: 2 } });
  noteEnd(snapshotDisk, log.lastIndex);
  if (more !== 0) await appended(log, { entries: [entryOf(3, LOG_BATCHES, 'single')], hardState: undefined });
  const write: Write = (state, done) => {
    save(snapshotDisk, state);
    done('');
  };
  await begin(log, snapshotDisk, write, isNewer);
  expect(log.firstIndex).toBe(isTaken ? 4 : 1);
  forgetEnds(snapshotDisk);
  expect(snapshotDisk.list()).toEqual(isTaken ? ['0000000000000003-1.rdb'] : []);
});
