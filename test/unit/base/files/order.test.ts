/** Sync order: a file before its rename, and the directory after it. */

import fs, {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { NewFile } from '../../../../src/base/files/new-file.js';
import { replaceFile } from '../../../../src/base/files/replace-file.js';
import { makeDirectory } from '../../../../src/base/files/sync-directory.js';
import { SYNCS_DIRECTORIES } from '../../../support/platform.js';

const steps: string[] = [];
const { openSync, fsyncSync, renameSync } = fs;
const { open, rename } = fs.promises;

/** Patches node:fs, also for modules that have already imported it. */
function replace(functions: Partial<typeof fs>, promises: Partial<typeof fs.promises>): void {
  Object.assign(fs.promises, promises);
  Object.assign(fs, functions);
  syncBuiltinESMExports();
}

beforeAll(() => {
  const paths = new Map<number, string>();
  replace(
    {
      openSync: (path, ...rest) => {
        const fd = openSync(path, ...rest);
        paths.set(fd, String(path));
        return fd;
      },
      fsyncSync: (fd) => {
        steps.push(`sync ${paths.get(fd)}`);
        fsyncSync(fd);
      },
      renameSync: (from, to) => {
        steps.push(`rename ${from} ${to}`);
        renameSync(from, to);
      },
    },
    {
      open: async (path, ...rest) => {
        const file = await open(path, ...rest);
        const sync = file.sync.bind(file);
        file.sync = async () => {
          await sync();
          steps.push(`sync ${path}`);
        };
        return file;
      },
      rename: (from, to) => {
        steps.push(`rename ${from} ${to}`);
        return rename(from, to);
      },
    },
  );
});
afterAll(() => replace({ openSync, fsyncSync, renameSync }, { open, rename }));

let directory = '';
beforeEach(() => {
  // On macOS the temporary directory is behind a link.
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'ringshard-order-')));
  steps.length = 0;
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** The recorded steps, with relative paths and a fixed name for temporary files. */
function recordedSteps(): string[] {
  return steps.map((step) =>
    step
      .split(' ')
      .map((word) => (word.startsWith('/') ? relative(directory, word) || '.' : word))
      .join(' ')
      .replaceAll(/[0-9a-f]{12}\.tmp/g, 'new'),
  );
}

it.runIf(SYNCS_DIRECTORIES)('syncs the file before the rename, and the directory after it', async () => {
  const path = join(directory, 'users.acl');
  await replaceFile(path, [Buffer.from('user default on')]);
  expect(recordedSteps()).toEqual(['sync users.acl.new', 'rename users.acl.new users.acl', 'sync .']);
  expect(readFileSync(path, 'utf8')).toBe('user default on');
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

it.runIf(SYNCS_DIRECTORIES)("replaces a symlink's target, keeps its mode and syncs its directory", async () => {
  mkdirSync(join(directory, 'real'));
  writeFileSync(join(directory, 'real', 'a.conf'), 'old', { mode: 0o640 });
  symlinkSync(join('real', 'a.conf'), join(directory, 'link.conf'));
  await replaceFile(join(directory, 'link.conf'), [Buffer.from('new')]);
  expect(recordedSteps()).toEqual(['sync real/a.conf.new', 'rename real/a.conf.new real/a.conf', 'sync real']);
  expect(readFileSync(join(directory, 'link.conf'), 'utf8')).toBe('new');
  expect(statSync(join(directory, 'real', 'a.conf')).mode & 0o777).toBe(0o640);
});

it.runIf(SYNCS_DIRECTORIES)('syncs the parent of every directory that it creates', () => {
  makeDirectory(join(directory, 'a', 'b', 'c'));
  expect(recordedSteps()).toEqual(['sync a/b', 'sync a', 'sync .']);
  steps.length = 0;
  // An existing directory's creator may have crashed before syncing.
  makeDirectory(join(directory, 'a', 'b', 'c'));
  expect(recordedSteps()).toEqual(['sync a/b']);
});

it("creates a directory although `mkdirSync` names it in Windows's long form, which only the native realpath takes", () => {
  const { mkdirSync: make, realpathSync: real } = fs;
  const LONG = '\\\\?\\';
  const native = (path: string) => real.native(path.replace(LONG, ''));
  const imitation = {
    mkdirSync: (path: string) => LONG + make(path, { recursive: true }),
    realpathSync: Object.assign((path: string) => real(path), { native }),
  };
  replace(imitation as unknown as Partial<typeof fs>, {});
  onTestFinished(() => replace({ mkdirSync: make, realpathSync: real }, {}));
  makeDirectory(join(directory, 'a', 'b'));
  expect(statSync(join(directory, 'a', 'b')).isDirectory()).toBe(true);
});

it.runIf(SYNCS_DIRECTORIES)('NewFile syncs in the same order', () => {
  new NewFile(join(directory, 'a')).finish();
  expect(recordedSteps()).toEqual(['sync a.new', 'rename a.new a', 'sync .']);
});
