/**
 * Atomic file replacement: write under a unique temporary name, sync, then rename. A crash or a full disk leaves the
 * old file intact. If several processes write the same file, the last one to finish wins.
 */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { syncDirectory } from './sync-directory.js';

/** Sync after this many bytes. One large sync at the end would stall other writers to the disk, above all the log. */
const SYNC_BYTES = 4 * 1024 ** 2;
/** A temporary file that has not been modified for this long is a leftover from a crash. */
const LEFTOVER_AGE_MS = 60_000;
/** Matches the suffix from `temporaryName`, and the plain `.tmp` of older releases. */
const TEMPORARY_SUFFIX = /^(\.[0-9a-f]{12})?\.tmp$/;

export function temporaryName(path: string): string {
  return `${path}.${randomBytes(6).toString('hex')}.tmp`;
}

export interface NewFileOptions {
  /** The temporary name. Pass it if another thread must clean up should this one be terminated. */
  readonly temporary?: string;
}

export class NewFile {
  #unsynced = 0;
  readonly #path: string;
  readonly #temporary: string;
  /** Undefined once closed, because the descriptor may be reused. */
  #fd: number | undefined;

  constructor(path: string, { temporary = temporaryName(path) }: NewFileOptions = {}) {
    this.#path = path;
    this.#temporary = temporary;
    this.#fd = openSync(temporary, 'w', 0o644);
  }

  /** Appends, or overwrites at `position`. */
  write(bytes: Uint8Array, position?: number): void {
    const fd = this.#fd as number;
    for (let at = 0; at < bytes.length;) {
      at += writeSync(fd, bytes, at, bytes.length - at, position === undefined ? null : position + at);
    }
    this.#unsynced += bytes.length;
    if (this.#unsynced < SYNC_BYTES) return;
    fdatasyncSync(fd);
    this.#unsynced = 0;
  }

  /** Syncs the file and renames it into place. */
  finish(): void {
    fsyncSync(this.#fd as number);
    this.#close();
    renameSync(this.#temporary, this.#path);
    syncDirectory(dirname(this.#path));
  }

  /** Closes and deletes the temporary file. */
  abandon(): void {
    this.#close();
    rmSync(this.#temporary, { force: true });
  }

  /** Removes temporary files left by interrupted attempts. */
  removeLeftovers(): void {
    const directory = dirname(this.#path);
    const name = basename(this.#path);
    // Take the current time from the file system, whose clock may differ from this machine's.
    const now = fstatSync(this.#fd as number).mtimeMs;
    for (const other of readdirSync(directory)) {
      if (!other.startsWith(name) || !TEMPORARY_SUFFIX.test(other.slice(name.length))) continue;
      const path = join(directory, other);
      try {
        if (now - statSync(path).mtimeMs > LEFTOVER_AGE_MS) rmSync(path);
      } catch {
        // It may be gone. Windows lists a removed file that is still open, such as a download's, but denies access to it.
      }
    }
  }

  #close(): void {
    const fd = this.#fd;
    this.#fd = undefined;
    if (fd !== undefined) closeSync(fd);
  }
}
