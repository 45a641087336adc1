/**
 * Tracks the files that this server has read or written. Any other file at the save path may be the only copy of its
 * data, so it is kept under another name before a save replaces it.
 */
import { constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { copyFile, link, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** A marker in the log's snapshot directory that identifies the saved file from which the log started. */
const BEGUN_WITH = 'begun-with';

export class SavedFiles {
  readonly #known = new Map<string, string>();

  /** Records that this server has read or written the file, so it may be overwritten. */
  note(path: string): void {
    const identity = identityOf(path);
    if (identity !== undefined) this.#known.set(path, identity);
  }

  /** Whether a file exists at `path` that this server has neither read nor written. */
  isUnread(path: string): boolean {
    const identity = identityOf(path);
    return identity !== undefined && identity !== this.#known.get(path);
  }
}

/** Records that the log covers all the file's data, so later starts do not need the file. */
export function noteBegunWith(path: string, snapshotDirectory: string): void {
  writeFileSync(join(snapshotDirectory, BEGUN_WITH), lastingIdentityOf(path));
}

export function hasBegunWith(path: string, snapshotDirectory: string): boolean {
  const note = join(snapshotDirectory, BEGUN_WITH);
  return existsSync(note) && readFileSync(note, 'utf8') === lastingIdentityOf(path);
}

/** An identity that survives a reboot or a remount, unlike device and inode numbers. */
function lastingIdentityOf(path: string): string {
  const { size, mtimeNs } = statSync(path, { bigint: true });
  return `${size} bytes, written at ${mtimeNs}\n`;
}

/** Links or copies a file to a backup name, and returns that name. */
export async function backUpFile(path: string): Promise<string> {
  for (let number = 1; ; number++) {
    const name = number === 1 ? `${path}.kept` : `${path}.kept-${number}`;
    if (existsSync(name)) continue;
    try {
      // Some file systems have no hard links.
      await link(path, name).catch(() => copyFile(path, name, constants.COPYFILE_EXCL));
      return name;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Removes the backup after a failed save, if the original still exists. */
export async function removeBackup(path: string, name: string): Promise<void> {
  if (existsSync(path)) await rm(name, { force: true });
}

/** Changes whenever the file is written or replaced. Undefined if it is missing or empty. */
function identityOf(path: string): string | undefined {
  const stat = statSync(path, { throwIfNoEntry: false, bigint: true });
  if (stat === undefined || !stat.isFile() || stat.size === 0n) return undefined;
  return `${stat.dev} ${stat.ino} ${stat.size} ${stat.mtimeNs}`;
}
