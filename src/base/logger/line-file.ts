/**
 * The server log's output file. Writes are synchronous, as in Redis: lines are rare, and the last ones before a crash
 * matter most. Write errors never stop the server.
 */
import { closeSync, fstatSync, openSync, statSync, writeSync } from 'node:fs';
import { sleepThread } from '../system/sleep.js';

const STANDARD_OUTPUT = 1;
/** Bytes buffered while the file is unwritable, for example on a full disk. Further lines are dropped. */
const MAX_WAITING_BYTES = 1024 ** 2;
/** How long to wait for a full pipe to drain, and the retry interval. */
const PIPE_TIMEOUT_MS = 1000;
const RETRY_MS = 1;
const NOTHING = Buffer.alloc(0);

export class LineFile {
  readonly #path: string;
  #fd: number;
  #waiting = NOTHING;

  /** Standard output, if there is no path. Throws when the file can't be opened. */
  constructor(path: string) {
    this.#path = path;
    this.#fd = path === '' ? STANDARD_OUTPUT : openSync(path, 'a');
  }

  write(line: string): void {
    this.#followRotation();
    const bytes = Buffer.from(line);
    const wasStuck = this.#waiting.length !== 0;
    if (this.#waiting.length + bytes.length > MAX_WAITING_BYTES) this.#flush(0);
    if (this.#waiting.length + bytes.length > MAX_WAITING_BYTES) return;
    this.#waiting = wasStuck ? Buffer.concat([this.#waiting, bytes]) : bytes;
    this.#flush(wasStuck ? 0 : PIPE_TIMEOUT_MS);
  }

  #flush(timeoutMs: number): void {
    for (let waited = 0; this.#waiting.length !== 0;) {
      try {
        this.#waiting = this.#waiting.subarray(writeSync(this.#fd, this.#waiting));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN' || waited >= timeoutMs) return;
        sleepThread(RETRY_MS);
        waited += RETRY_MS;
      }
    }
  }

  /**
   * Opens the path again if it names another file by now, or none: logrotate's usual rules for Redis rename the file,
   * and send no signal. The descriptor stays open between lines, because the process may run out of them.
   */
  #followRotation(): void {
    if (this.#path === '' || this.#fd === -1) return;
    try {
      const [named, open] = [statSync(this.#path, { throwIfNoEntry: false }), fstatSync(this.#fd)];
      if (named?.ino === open.ino && named.dev === open.dev) return;
      const fd = openSync(this.#path, 'a');
      closeSync(this.#fd);
      this.#fd = fd;
    } catch {
      // The line goes to the old file, and the next line tries again.
    }
  }

  /** Standard output stays open. */
  close(): void {
    this.#flush(PIPE_TIMEOUT_MS);
    if (this.#path !== '' && this.#fd !== -1) closeSync(this.#fd);
    this.#fd = this.#path === '' ? STANDARD_OUTPUT : -1;
  }
}
