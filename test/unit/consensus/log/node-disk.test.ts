/** The log on a real file system. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { DiskLog, openLog } from '../../../../src/consensus/log/disk-log.js';
import { NodeDisk } from '../../../../src/consensus/log/node-disk.js';
import { HAS_FILE_MODES } from '../../../support/platform.js';
import { appended, entry, INITIAL, textsOf } from '../../../support/simulated-disk/at-once.js';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringshard-log-test-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function open(): Promise<DiskLog> {
  const settings = {
    clusterId: 'c',
    initial: INITIAL,
    segmentBytes: 64 * 1024,
    cacheBytes: 0,
    sync: 'always' as const,
    onFailure: () => {},
  };
  const disk = await NodeDisk.open(directory);
  return new Promise((resolve, reject) => {
    openLog(disk, settings, (failure, log) => (log instanceof DiskLog ? resolve(log) : reject(failure)));
  });
}

function close(log: DiskLog): Promise<Error | undefined> {
  return new Promise((resolve) => log.close(resolve));
}

it('reopens a log of several segments', async () => {
  const log = await open();
  const texts = Array.from({ length: 100 }, (_, i) => `${i} ${'x'.repeat(2000)}`);
  // Concurrent appends are batched and complete in order.
  const order: number[] = [];
  await Promise.all(texts.map((text, i) => appended(log, { entries: [entry(i + 1, text)] }).then(() => order.push(i))));
  expect(order).toEqual(texts.map((_, i) => i));
  expect(log.segmentCount).toBeGreaterThan(2);
  expect(textsOf(log)).toEqual(texts);
  expect(await close(log)).toBeUndefined();
  const again = await open();
  expect(textsOf(again)).toEqual(texts);
  await close(again);
  expect(readdirSync(directory).filter((name) => name.startsWith('lock'))).toEqual([]);
});

it('preallocates segments', async () => {
  const log = await open();
  await appended(log, { entries: [entry(1, 'small')] });
  expect(readFileSync(join(directory, '000000000001.log'))).toHaveLength(64 * 1024);
  await close(log);
});

it('rejects appends after close', async () => {
  const log = await open();
  await close(log);
  expect(await appended(log, { entries: [entry(1, 'late')] })).toMatchObject({ code: 'closed' });
});

it('syncs pending appends on close', async () => {
  const log = await open();
  const answer = appended(log, { entries: [entry(1, 'in time')] });
  await close(log);
  expect(await answer).toBeUndefined();
  const again = await open();
  expect(textsOf(again)).toEqual(['in time']);
  await close(again);
});

it('refuses a path that is not a directory', async () => {
  const path = join(directory, 'file');
  writeFileSync(path, '');
  await expect(NodeDisk.open(path)).rejects.toThrow(`${path}: can't be used for the log: EEXIST`);
});

it.runIf(HAS_FILE_MODES)('a directory that can not be written is refused', () => {
  chmodSync(directory, 0o555);
  const module = new URL('../../../../dist/consensus/log/node-disk.js', import.meta.url);
  // Root may write anywhere, and a thread cannot change its user.
  const program = `import(process.argv[1]).then(({ NodeDisk }) => {
    if (process.getuid() === 0) process.setuid('nobody');
    return NodeDisk.open(process.argv[2]);
  })`;
  const { stderr } = spawnSync(process.execPath, ['-e', program, module.href, directory], { encoding: 'utf8' });
  expect(stderr).toContain(`${directory}: can't be used for the log: EACCES`);
});
