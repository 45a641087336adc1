/** Records how the saved file compares with a log that is not running, for the next start. */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectory } from '../../base/files/sync-directory.js';
import type { Config } from '../../config/index.js';
import { ENDED, equalTo, isFileMark, replacedBy } from '../../consensus/compaction/end-marks.js';

/** Call when the log has closed, and the saved file has all its writes. */
export function markLogAsSaved(config: Config): void {
  mark(config, equalTo(config.dbfilename), () => true);
}

/** Call after a save without a log. A log that has ended earlier is then outdated. */
export function markLogAsReplaced(config: Config): void {
  mark(config, replacedBy(config.dbfilename), (names) => names.some((name) => name.startsWith(ENDED)));
}

/** Call before a log that is switched on takes a write: a mark that stayed would make the next start prefer the file. */
export function removeLogMarks({ dir, snapshotDirname }: Config): void {
  const directory = join(dir, snapshotDirname);
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory)) if (isFileMark(name)) rmSync(join(directory, name));
  syncDirectory(directory);
}

function mark({ dir, snapshotDirname }: Config, name: string, applies: (names: readonly string[]) => boolean): void {
  try {
    if (applies(readdirSync(join(dir, snapshotDirname)))) writeFileSync(join(dir, snapshotDirname, name), '');
  } catch {
    // There is no log, or else the next start compares times.
  }
}
