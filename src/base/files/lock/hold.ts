/**
 * A directory lock held by this process. It writes a heartbeat every second and detects a takeover: a suspended machine
 * or a stopped process may resume after another process has taken the directory.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { HEARTBEAT_TIMEOUT_MS } from './claim-watcher.js';
import { removeClaim } from './claims.js';
import type { LockClock } from './clock.js';
import { DirectoryInUse } from './in-use.js';
import type { LockSocket } from './socket.js';

const HEARTBEAT_MS = 1000;
/** If the last heartbeat is older than this, `guard` writes one first. A new owner waits longer (GRACE_MS). */
const LATE_MS = 2500;

export interface DirectoryLockOptions {
  readonly directory: string;
  readonly name: string;
  readonly text: string;
  readonly socket: LockSocket | undefined;
  /** Other processes can always determine whether this one is alive, so they never rely on the heartbeat timeout. */
  readonly isCertain: boolean;
  readonly clock: LockClock;
  /** Called once if another process takes the directory over. */
  readonly onLost: (error: DirectoryInUse) => void;
}

export class DirectoryLock {
  readonly #options: DirectoryLockOptions;
  readonly #path: string;
  readonly #stopHeartbeats: () => void;
  #heartbeats = 0;
  #isWriting = false;
  #isReleased = false;
  #lost: DirectoryInUse | undefined;
  /** When the last successful heartbeat started, by the monotonic clock and by the wall clock. */
  #heartbeatAt: number;
  #heartbeatWall: number;

  constructor(options: DirectoryLockOptions) {
    this.#options = options;
    this.#path = join(options.directory, options.name);
    this.#heartbeatAt = options.clock.monotonic();
    this.#heartbeatWall = options.clock.wall();
    this.#stopHeartbeats = options.clock.every(HEARTBEAT_MS, () => void this.heartbeat());
  }

  /** Writes a heartbeat, asynchronously because the disk may be slow. */
  async heartbeat(): Promise<void> {
    if (this.#isWriting || this.#isReleased || this.#lost !== undefined) return;
    this.#isWriting = true;
    const [at, wall] = this.#now();
    try {
      const file = await open(this.#path, 'r+');
      try {
        await file.write(this.#nextText(), 0);
      } finally {
        await file.close();
      }
      this.#heartbeatAt = at;
      this.#heartbeatWall = wall;
    } catch (error) {
      this.#failed(error as NodeJS.ErrnoException);
    } finally {
      this.#isWriting = false;
    }
  }

  /** Call before every change to the directory. Throws if the lock is lost or may be lost. */
  guard(): void {
    if (this.#lost !== undefined) throw this.#lost;
    const at = this.#options.clock.monotonic();
    const wall = this.#options.clock.wall();
    if (at - this.#heartbeatAt < LATE_MS && Math.abs(wall - this.#heartbeatWall) < LATE_MS) return;
    try {
      const fd = openSync(this.#path, 'r+');
      try {
        writeSync(fd, this.#nextText(), 0);
      } finally {
        closeSync(fd);
      }
      this.#heartbeatAt = at;
      this.#heartbeatWall = wall;
    } catch (error) {
      this.#failed(error as NodeJS.ErrnoException);
      if (this.#lost !== undefined) throw this.#lost;
      // An error such as EMFILE is harmless until the heartbeat timeout of other processes is near.
      if (at - this.#heartbeatAt > HEARTBEAT_TIMEOUT_MS - LATE_MS && !this.#options.isCertain) throw error;
    }
  }

  release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#stopHeartbeats();
    const { directory, name, socket } = this.#options;
    if (this.#lost === undefined) removeClaim(directory, name);
    socket?.close();
  }

  #now(): readonly [number, number] {
    const { clock } = this.#options;
    return [clock.monotonic(), clock.wall()];
  }

  #nextText(): string {
    return `${this.#options.text}${++this.#heartbeats}\n`;
  }

  /** A missing claim file means that the lock is lost: only a new owner removes it. */
  #failed({ code }: NodeJS.ErrnoException): void {
    if ((code !== 'ENOENT' && code !== 'ESTALE') || this.#isReleased || this.#lost !== undefined) return;
    const { directory, onLost } = this.#options;
    this.#lost = new DirectoryInUse(
      `${directory}: another process has taken the directory over, since nothing was heard of this one, or its files were deleted`,
    );
    this.#stopHeartbeats();
    onLost(this.#lost);
  }
}
