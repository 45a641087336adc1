/**
 * Claim files, which record the owner of a directory: `lock-1`, or the next number after a stale claim. They are
 * created exclusively, so if several processes race to replace the same stale claim, only one wins.
 */
import { closeSync, fsyncSync, openSync, readdirSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';

const CLAIM = /^lock-(\d+)$/;

/** The names of the claim files, in ascending order. */
export function claimsIn(directory: string): string[] {
  const names = readdirSync(directory).filter((name) => CLAIM.test(name));
  return names.sort((a, b) => numberOf(a) - numberOf(b));
}

function numberOf(name: string): number {
  return Number(CLAIM.exec(name)?.[1] ?? 0);
}

export function nextClaim(names: readonly string[]): string {
  return `lock-${numberOf(names.at(-1) ?? '') + 1}`;
}

/** The claim's content, which changes with every heartbeat. Undefined if the file is gone. */
export function readClaim(directory: string, name: string): string | undefined {
  const path = join(directory, name);
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    // Unreadable, as another user's file may be. The modification time shows heartbeats too.
    return String(statSync(path, { throwIfNoEntry: false })?.mtimeMs);
  }
}

/** Returns false if another process created the file first. */
export function makeClaim(directory: string, name: string, text: string): boolean {
  let fd: number;
  try {
    fd = openSync(join(directory, name), 'wx', 0o644);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
  try {
    writeSync(fd, text);
    // A power loss must not leave an empty claim, whose owner could not be checked.
    fsyncSync(fd);
  } catch (error) {
    removeClaim(directory, name);
    throw error;
  } finally {
    closeSync(fd);
  }
  return true;
}

export function removeClaim(directory: string, name: string): void {
  rmSync(join(directory, name), { force: true });
}
