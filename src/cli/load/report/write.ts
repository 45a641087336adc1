/** Writes report files atomically. */
import { closeSync, openSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** The message is one line that names the file. */
export class ReportError extends Error {
  override readonly name = 'ReportError';
}

/** Throws if `path` is not writable, so that this shows before a long run. Leaves no file behind. */
export function checkWritable(path: string): void {
  attempt(path, () => {
    const { file, special } = destination(path);
    if (special) return;
    const temporary = temporaryPath(file);
    closeSync(openSync(temporary, 'wx'));
    rmSync(temporary);
  });
}

/** Writes a temporary file and renames it, so that readers never see a partial report. */
export function writeReport(path: string, text: string): void {
  attempt(path, () => {
    const { file, special } = destination(path);
    if (special) {
      writeFileSync(file, text);
      return;
    }
    const temporary = temporaryPath(file);
    try {
      writeFileSync(temporary, text, { flag: 'wx' });
      renameSync(temporary, file);
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
  });
}

/** Resolves symbolic links. A device or pipe (`/dev/stdout`) is `special`: it is written directly, not replaced. */
function destination(path: string): { file: string; special: boolean } {
  if (path === '') throw new Error('the name is empty');
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return { file: path, special: false };
  if (found.isDirectory()) throw new Error('it is a directory');
  return found.isFile() ? { file: realpathSync(path), special: false } : { file: path, special: true };
}

function temporaryPath(file: string): string {
  return join(dirname(file), `.${basename(file)}.${process.pid}.tmp`);
}

const REASONS: { readonly [code: string]: string } = {
  ENOENT: 'there is no such directory',
  ENOTDIR: 'a part of the path is no directory',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space is left',
};

function attempt(path: string, action: () => void): void {
  try {
    action();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ReportError(`can't write ${JSON.stringify(path)}: ${REASONS[code ?? ''] ?? message}`);
  }
}
