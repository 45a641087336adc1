/** Atomically rewrites a small file, such as a config file or an ACL file. */
import { realpathSync, statSync } from 'node:fs';
import { NewFile } from './new-file.js';

/** Readers see either the old or the new content, even after a power loss. A symlink's target is replaced. */
export function replaceFile(path: string, ...chunks: readonly Uint8Array[]): void {
  const target = realPath(path);
  const file = new NewFile(target, { mode: modeOf(target) });
  try {
    for (const chunk of chunks) file.write(chunk);
    file.finish();
  } catch (error) {
    file.abandon();
    throw error;
  }
}

function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

/** Keeps an existing file's mode. A new file is private to its owner, because it may contain a password. */
function modeOf(path: string): number {
  return (statSync(path, { throwIfNoEntry: false })?.mode ?? 0o600) & 0o777;
}
