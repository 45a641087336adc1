/** A directory that is not an intact log of this cluster is refused, with a message that names the file. */
import { expect, it } from 'vitest';
import type { LogErrorCode } from '../../../../src/consensus/log/log-error.js';
import { appended, diskAtOnce, entry, INITIAL, opened, textsOf } from '../../../support/simulated-disk/at-once.js';
import { SimulatedDisk } from '../../../support/simulated-disk/simulated-disk.js';

const TERM_1 = { term: 1, votedFor: 'a', commit: 0 };

/** The files of a log with at least three segments. */
async function filled(): Promise<Map<string, Buffer>> {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (let i = 1; i <= 30; i++) await appended(log, { entries: [entry(i, `${i} `.repeat(100))], hardState: TERM_1 });
  expect(log.segmentCount).toBeGreaterThan(2);
  const { files } = disk;
  files.delete('next.tmp');
  return files;
}

async function refusal(files: Map<string, Buffer>, clusterId = 'test'): Promise<[LogErrorCode, string]> {
  const error = await opened(diskAtOnce(files), { clusterId }).catch((e) => e);
  return [error.code, error.message];
}

it('a segment in the middle is missing', async () => {
  const files = await filled();
  files.delete('000000000002.log');
  expect(await refusal(files)).toEqual(['missing', '/simulated/000000000002.log: this segment of the log is missing']);
});

it('the first segment is missing', async () => {
  const files = await filled();
  files.delete('000000000001.log');
  const [code, message] = await refusal(files);
  expect(code).toBe('missing');
  expect(message).toMatch(/has entries \d+ to 30, but the snapshot before them ends at 0: segments are missing/);
});

it('a segment that is not the last has lost its end', async () => {
  const files = await filled();
  const bytes = files.get('000000000001.log') as Buffer;
  const last = bytes.lastIndexOf('RINGSLOG');
  expect(last).toBe(0);
  bytes.fill(0, 2000);
  const [code, message] = await refusal(files);
  expect(code).toBe('damaged');
  expect(message).toMatch(/000000000001\.log: offset \d+: the record here is damaged/);
});

it('a foreign file', async () => {
  const files = (await filled()).set('dump.rdb', Buffer.from('REDIS'));
  const [code, message] = await refusal(files);
  expect([code, message]).toEqual([
    'foreign',
    '/simulated/dump.rdb: is no part of a log; the log needs a directory of its own',
  ]);
});

it('a segment under another name', async () => {
  const files = await filled();
  files.set('000000000001.log', files.get('000000000002.log') as Buffer);
  expect(await refusal(files)).toEqual(['foreign', '/simulated/000000000001.log: is segment 2 under another name']);
});

it('another cluster', async () => {
  const [code, message] = await refusal(await filled(), 'other');
  expect([code, message]).toEqual([
    'foreign',
    '/simulated/000000000001.log: belongs to cluster "test", not to "other"',
  ]);
});

it('a future format version', async () => {
  const files = await filled();
  const bytes = files.get('000000000001.log') as Buffer;
  bytes.writeUInt32LE(9, 8);
  // Fix the checksum, so that the header does not count as damaged.
  const { crc32 } = await import('node:zlib');
  bytes.writeUInt32LE(0, 12);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 128)), 12);
  const [code, message] = await refusal(files);
  expect(code).toBe('foreign');
  expect(message).toContain('has version 9 of the format, this program knows 1');
});

it('an empty file under the name of a segment', async () => {
  const [code, message] = await refusal(new Map([['000000000001.log', Buffer.alloc(0)]]));
  expect(code).toBe('damaged');
  expect(message).toContain('0 bytes are less than the header');
});

it('a cluster id that is too long', async () => {
  expect((await refusal(new Map(), 'x'.repeat(73)))[1]).toBe('a cluster id has 72 bytes at the most');
});

it('reports the system error for an unreadable directory', async () => {
  const disk = diskAtOnce();
  disk.list = () => {
    throw new Error('EACCES: permission denied, scandir');
  };
  const error = await opened(disk).catch((e) => e);
  expect(error.code).toBe('unusable');
  expect(error.message).toBe("/simulated: the log can't be opened: EACCES: permission denied, scandir");
});

it('a new log has the initial state and no file until its first append', async () => {
  const disk = diskAtOnce();
  expect(disk).toBeInstanceOf(SimulatedDisk);
  const log = await opened(disk);
  expect([log.firstIndex, log.lastIndex, log.term(0), log.term(1)]).toEqual([1, 0, 0, -1]);
  expect(log.snapshot).toEqual(INITIAL);
  expect(disk.list()).toEqual([]);
  await appended(log, { hardState: TERM_1 });
  expect(disk.list()).toContain('000000000001.log');
  expect(textsOf(log)).toEqual([]);
});
