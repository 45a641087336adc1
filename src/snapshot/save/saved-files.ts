/**
 * Files that this server has read or written. What lies under the name of the next save and is none of them may be somebody's only
 * copy: it is kept beside, under another name.
 */
import { constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { copyFile, link, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** In the directory of the log's snapshots: which file the log has begun with. */
const BEGUN_WITH = 'begun-with';

export class SavedFiles {
  readonly #known = new Map<string, string>();

  /** This server has read the file, or has written it: what it has may go. */
  note(path: string): void {
    const identity = identityOf(path);
    if (identity !== undefined) this.#known.set(path, identity);
  }

  /** Whether there is a file that this server knows nothing of. */
  isUnread(path: string): boolean {
    const identity = identityOf(path);
    return identity !== undefined && identity !== this.#known.get(path);
  }
}

/** The log that has its snapshots there has all that the file has: no later start needs it. */
export function noteBegunWith(path: string, snapshotDirectory: string): void {
  writeFileSync(join(snapshotDirectory, BEGUN_WITH), lastingIdentityOf(path));
}

export function hasBegunWith(path: string, snapshotDirectory: string): boolean {
  const note = join(snapshotDirectory, BEGUN_WITH);
  return existsSync(note) && readFileSync(note, 'utf8') === lastingIdentityOf(path);
}

/** Stays the same when the machine begins anew, or has the volume elsewhere. */
function lastingIdentityOf(path: string): string {
  const { size, mtimeNs } = statSync(path, { bigint: true });
  return `${size} bytes, written at ${mtimeNs}\n`;
}

/** Gives a file a second name, which is returned: it stays when another file takes the first one. */
export async function keepFile(path: string): Promise<string> {
  for (let number = 1; ; number++) {
    const name = number === 1 ? `${path}.kept` : `${path}.kept-${number}`;
    if (existsSync(name)) continue;
    try {
      // Some file systems have no links.
      await link(path, name).catch(() => copyFile(path, name, constants.COPYFILE_EXCL));
      return name;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** The file has not been replaced after all. */
export async function unkeepFile(path: string, name: string): Promise<void> {
  if (existsSync(path)) await rm(name, { force: true });
}

/** Changes with whatever is written to the file, or put in its place. Undefined: there is none that has anything. */
function identityOf(path: string): string | undefined {
  const stat = statSync(path, { throwIfNoEntry: false, bigint: true });
  if (stat === undefined || !stat.isFile() || stat.size === 0n) return undefined;
  return `${stat.dev} ${stat.ino} ${stat.size} ${stat.mtimeNs}`;
}
