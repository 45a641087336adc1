/** A directory of the file system as a Disk. */
import {
  close,
  closeSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  unlinkSync,
  write,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { freeSpaceOf } from '../../base/files/free-space.js';
import { listDirectory } from '../../base/files/list-directory.js';
import type { DirectoryLock } from '../../base/files/lock/hold.js';
import { DirectoryInUse } from '../../base/files/lock/in-use.js';
import { type LockOptions, lockDirectory } from '../../base/files/lock/lock-directory.js';
import { makeDirectory, syncDirectory } from '../../base/files/sync-directory.js';
import type { Disk, DiskFile, Done } from './disk.js';
import { LogError, systemMessage } from './log-error.js';

/** A call that takes longer is slow. For scale, heartbeats are 100 ms apart. */
const SLOW_MS = 4;
/** The same for a call on the thread pool, whose time includes that of this thread's other work. */
const SLOW_ASYNC_MS = 100;
/** How many calls go to the thread pool after a slow one. */
const ASYNC_CALLS = 200;

/**
 * Decides whether short disk calls run synchronously. That saves two wake-ups per call, which cost as much as a sync on
 * a fast disk. But it blocks this thread, so after a slow call the thread pool is used for a while.
 */
export class InPlace {
  #asyncCallsLeft = 0;

  /** Read exactly once per disk call: it counts down. */
  get isQuick(): boolean {
    if (this.#asyncCallsLeft === 0) return true;
    this.#asyncCallsLeft--;
    return false;
  }

  /** A call on the thread pool has ended. While those are slow, one in place could block this thread into an election. */
  noteAsync(ms: number): void {
    if (ms > SLOW_ASYNC_MS) this.#asyncCallsLeft = ASYNC_CALLS;
  }

  run(call: () => void, done: Done): void {
    const began = performance.now();
    let error: Error | undefined;
    try {
      call();
    } catch (thrown) {
      error = thrown as Error;
    }
    if (performance.now() - began > SLOW_MS) this.#asyncCallsLeft = ASYNC_CALLS;
    done(error);
  }
}

/** Prefix of the directory lock's files. */
const LOCK_NAME = 'lock';

export class NodeDisk implements Disk {
  readonly path: string;
  readonly volume: number;
  readonly #lock: DirectoryLock;
  readonly #writes = new InPlace();
  readonly #syncs = new InPlace();
  /** Unlinked files that are still to be closed. */
  readonly #removed: { readonly fd: number; readonly bytes: number }[] = [];

  /** Creates the directory if necessary and locks it. Rejects with a LogError. */
  static async open(path: string, options?: LockOptions): Promise<NodeDisk> {
    try {
      makeDirectory(path);
      return new NodeDisk(path, await lockDirectory(path, options));
    } catch (error) {
      if (error instanceof DirectoryInUse) throw new LogError('locked', error.message, error);
      throw new LogError('unusable', `${path}: can't be used for the log: ${systemMessage(error)}`, error);
    }
  }

  private constructor(path: string, lock: DirectoryLock) {
    this.path = path;
    this.volume = statSync(path).dev;
    this.#lock = lock;
  }

  pathOf(name: string): string {
    return join(this.path, name);
  }

  list(): string[] {
    return listDirectory(this.path).filter((name) => !name.startsWith(LOCK_NAME));
  }

  open(name: string): DiskFile {
    return this.#file(openSync(join(this.path, name), 'r+'));
  }

  create(name: string): DiskFile {
    this.#lock.guard();
    return this.#file(openSync(join(this.path, name), 'w+', 0o600));
  }

  #file(fd: number): DiskFile {
    return new NodeFile(fd, this.#lock, this.#writes, this.#syncs);
  }

  rename(from: string, to: string): void {
    this.#lock.guard();
    renameSync(join(this.path, from), join(this.path, to));
  }

  /**
   * Freeing a file takes about 0.4 s per gigabyte and happens on its last close. So the file is unlinked while open and
   * closed on the thread pool, one at a time because the log needs the pool too. Not on Windows, where an open file
   * keeps its name.
   */
  remove(name: string): void {
    this.#lock.guard();
    const path = join(this.path, name);
    const fd = process.platform === 'win32' ? undefined : openSync(path, 'r');
    unlinkSync(path);
    if (fd !== undefined && this.#removed.push({ fd, bytes: fstatSync(fd).size }) === 1) this.#freeNext();
  }

  #freeNext(): void {
    const [first] = this.#removed;
    if (first === undefined) return;
    close(first.fd, () => {
      this.#removed.shift();
      this.#freeNext();
    });
  }

  freeBytes(): number {
    return freeSpaceOf(this.path);
  }

  freeingBytes(): number {
    return this.#removed.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  syncDirectory(): void {
    syncDirectory(this.path);
  }

  close(): void {
    this.#lock.release();
  }
}

const NOTHING = 'the disk has written nothing';

/** Writes the first `length` bytes at offset `at`, or throws. */
export function writeNow(descriptor: number, bytes: Uint8Array, length: number, at: number): void {
  for (let from = 0; from < length;) {
    const written = writeSync(descriptor, bytes, from, length - from, at + from);
    if (written === 0) throw new Error(NOTHING);
    from += written;
  }
}

class NodeFile implements DiskFile {
  readonly #fd: number;
  readonly #lock: DirectoryLock;
  readonly #writes: InPlace;
  readonly #syncs: InPlace;

  constructor(fd: number, lock: DirectoryLock, writes: InPlace, syncs: InPlace) {
    this.#fd = fd;
    this.#lock = lock;
    this.#writes = writes;
    this.#syncs = syncs;
  }

  size(): number {
    return fstatSync(this.#fd).size;
  }

  read(at: number, length: number, buffer?: Buffer): Buffer {
    // Reading a long log blocks the event loop, so refresh the lock's heartbeat here.
    this.#lock.guard();
    const size = Math.max(0, Math.min(length, this.size() - at));
    const bytes = buffer !== undefined && buffer.length >= size ? buffer.subarray(0, size) : Buffer.allocUnsafe(size);
    let filled = 0;
    while (filled < bytes.length) {
      const read = readSync(this.#fd, bytes, filled, bytes.length - filled, at + filled);
      if (read === 0) break;
      filled += read;
    }
    return bytes.subarray(0, filled);
  }

  write(bytes: Uint8Array, at: number, done: Done, isBrief = false): void {
    if (!this.#isOurs(done)) return;
    if (isBrief && this.#writes.isQuick) {
      this.#writes.run(() => writeNow(this.#fd, bytes, bytes.length, at), done);
      return;
    }
    const began = performance.now();
    write(this.#fd, bytes, 0, bytes.length, at, (error, written) => {
      if (isBrief) this.#writes.noteAsync(performance.now() - began);
      if (error !== null) done(error);
      else if (written === bytes.length) done(undefined);
      else if (written === 0) done(new Error(NOTHING));
      else this.write(bytes.subarray(written), at + written, done);
    });
  }

  descriptor(): number | undefined {
    return this.#isOurs(() => {}) ? this.#fd : undefined;
  }

  datasync(done: Done, isBrief = false): void {
    if (!this.#isOurs(done)) return;
    if (isBrief && this.#syncs.isQuick) {
      this.#syncs.run(() => fdatasyncSync(this.#fd), done);
      return;
    }
    const began = performance.now();
    fdatasync(this.#fd, (error) => {
      if (isBrief) this.#syncs.noteAsync(performance.now() - began);
      done(error ?? undefined);
    });
  }

  close(): void {
    // Windows can neither replace an open file nor reuse its name after a removal, and either may come next.
    if (process.platform === 'win32') closeSync(this.#fd);
    else close(this.#fd);
  }

  /** Fails the call if another process has taken the directory lock, so that nothing is written or acknowledged. */
  #isOurs(done: Done): boolean {
    try {
      this.#lock.guard();
      return true;
    } catch (error) {
      done(error as Error);
      return false;
    }
  }
}
