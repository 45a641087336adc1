/** Directory syncing. New and renamed entries survive a power loss only after their directory is synced. */
import { closeSync, fsyncSync, mkdirSync, openSync, realpathSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Errors to ignore: the file system cannot sync directories or is read-only, or the directory is unreadable. */
const UNABLE: ReadonlySet<string | undefined> = new Set(['EINVAL', 'EBADF', 'ENOTSUP', 'EACCES', 'EROFS']);

/** Makes the directory's current entries durable. */
export function syncDirectory(path: string): void {
  // Windows cannot sync a directory; its file systems journal the entries.
  if (process.platform === 'win32') return;
  try {
    const fd = openSync(path, 'r');
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    if (!UNABLE.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/** Like `syncDirectory`, for a thread that serves clients. */
export async function syncDirectoryAsync(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  try {
    const directory = await open(path, 'r');
    await directory.sync().finally(() => directory.close());
  } catch (error) {
    if (!UNABLE.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/** A durable `mkdir -p`. */
export function makeDirectory(path: string): void {
  const first = mkdirSync(path, { recursive: true });
  // There is nothing to sync on Windows, where some volumes cannot resolve a path either.
  if (process.platform === 'win32') return;
  // Sync even if the directory existed: its creator may have crashed before syncing.
  const made = realpathSync.native(path);
  const top = dirname(first === undefined ? made : realpathSync.native(first));
  for (let parent = dirname(made); ; parent = dirname(parent)) {
    syncDirectory(parent);
    if (parent === top || parent === dirname(parent)) return;
  }
}
