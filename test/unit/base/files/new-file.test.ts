import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { NewFile, temporaryName } from '../../../../src/base/files/new-file.js';

let directory = '';
let path = '';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringshard-new-file-'));
  path = join(directory, 'dump.rdb');
  writeFileSync(path, 'old');
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

it('replaces the old file only when finished', () => {
  const file = new NewFile(path);
  file.write(Buffer.from('new '));
  file.write(Buffer.from('data'));
  expect(readFileSync(path, 'utf8')).toBe('old');
  file.finish();
  expect(readFileSync(path, 'utf8')).toBe('new data');
  expect(readdirSync(directory)).toEqual(['dump.rdb']);
});

it('leaves nothing behind when abandoned', () => {
  const file = new NewFile(path);
  file.write(Buffer.from('half'));
  file.abandon();
  expect(readFileSync(path, 'utf8')).toBe('old');
  expect(readdirSync(directory)).toEqual(['dump.rdb']);
});

it('keeps concurrent writers apart: the last to finish wins', () => {
  const one = new NewFile(path);
  const other = new NewFile(path);
  one.write(Buffer.from('one, and long'));
  other.write(Buffer.from('other'));
  one.write(Buffer.from('er'));
  other.finish();
  expect(readFileSync(path, 'utf8')).toBe('other');
  one.finish();
  expect(readFileSync(path, 'utf8')).toBe('one, and longer');
  expect(readdirSync(directory)).toEqual(['dump.rdb']);
});

it('removes only leftovers from a crash', () => {
  const minutesAgo = new Date(Date.now() - 120_000);
  const left = (name: string) => {
    writeFileSync(join(directory, name), '');
    utimesSync(join(directory, name), minutesAgo, minutesAgo);
  };
  left('dump.rdb.tmp');
  left('dump.rdb.0123456789ab.tmp');
  left('dump.rdb.old.tmp');
  left('other.rdb.tmp');
  // Unfinished, but recent enough to be still in use.
  const young = temporaryName(path);
  writeFileSync(young, '');
  const file = new NewFile(path);
  file.removeLeftovers();
  file.finish();
  expect(readdirSync(directory).sort()).toEqual(
    ['dump.rdb', 'dump.rdb.old.tmp', 'other.rdb.tmp', basename(young)].sort(),
  );
});

it('leaves a leftover that it cannot remove', () => {
  mkdirSync(`${path}.tmp`);
  utimesSync(`${path}.tmp`, 1, 1);
  const file = new NewFile(path);
  file.removeLeftovers();
  file.finish();
  expect(readdirSync(directory).sort()).toEqual(['dump.rdb', 'dump.rdb.tmp']);
});

it('does not close its descriptor twice when the rename fails', () => {
  mkdirSync(join(directory, 'taken', 'by'), { recursive: true });
  const file = new NewFile(join(directory, 'taken'));
  expect(() => file.finish()).toThrow();
  // This reuses the file's descriptor number.
  const other = openSync(path, 'r');
  file.abandon();
  expect(fstatSync(other).size).toBe(3);
  closeSync(other);
  expect(readdirSync(directory).sort()).toEqual(['dump.rdb', 'taken']);
});

it.runIf(existsSync('/dev/full'))('throws when the disk is full', () => {
  const temporary = temporaryName(path);
  symlinkSync('/dev/full', temporary);
  const file = new NewFile(path, { temporary });
  expect(() => file.write(Buffer.alloc(100_000))).toThrow('ENOSPC');
  file.abandon();
  expect(readFileSync(path, 'utf8')).toBe('old');
});
