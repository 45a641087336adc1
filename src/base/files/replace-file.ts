/** Atomically rewrites a small file, such as a config file or an ACL file, without blocking the calling thread. */
import { open, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { temporaryName } from './new-file.js';
import { syncDirectoryAsync } from './sync-directory.js';

/** The mode of a new file, which may contain a password. */
const PRIVATE = 0o600;

/**
 * Readers see either the old or the new content, even after a power loss. A symlink's target is replaced, and an
 * existing file keeps its mode. Of overlapping calls, the last to finish wins.
 */
export async function replaceFile(path: string, chunks: readonly Uint8Array[]): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const mode = await modeOf(target);
  const temporary = temporaryName(target);
  try {
    await writeSynced(temporary, chunks, mode);
    await rename(temporary, target);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncDirectoryAsync(dirname(target));
}

async function writeSynced(path: string, chunks: readonly Uint8Array[], mode: number): Promise<void> {
  const file = await open(path, 'w', PRIVATE);
  try {
    // Unlike the mode given to `open`, this ignores the umask.
    await file.chmod(mode);
    await writeFile(file, chunks);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function modeOf(path: string): Promise<number> {
  try {
    return (await stat(path)).mode & 0o777;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return PRIVATE;
    throw error;
  }
}
