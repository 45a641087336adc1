/** A small tmpfs for one node's folder, to simulate a full disk. Requires root. */
import { execFileSync } from 'node:child_process';
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const FILLER = 'filler';

/** Returns undefined on success, otherwise the reason. */
export function mountSmallDisk(directory: string, megabytes: number): string | undefined {
  if (process.getuid?.() !== 0) return 'only root can mount a small file system';
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${megabytes}m`, 'tmpfs', directory], { stdio: 'pipe' });
    return undefined;
  } catch (error) {
    return `a small file system can't be mounted: ${(error as Error).message.split('\n').at(-1)}`;
  }
}

export function unmount(directory: string): void {
  execFileSync('umount', [directory], { stdio: 'pipe' });
}

/** Uses up all free space. The node may be writing at the same time. */
export function fill(directory: string): void {
  const { bavail, bsize } = statfsSync(directory);
  try {
    writeFileSync(join(directory, FILLER), Buffer.alloc(bavail * bsize));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
}

export function freeSpace(directory: string): void {
  rmSync(join(directory, FILLER), { force: true });
}
