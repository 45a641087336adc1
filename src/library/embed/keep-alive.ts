/**
 * Decides whether an embedded server keeps the process alive. It does if other processes may be using it. A private
 * server, or one that a test forgot to close, is closed when the event loop has nothing else to do.
 */
import process from 'node:process';
import { TIMER_MAX_MS } from '../../base/timer.js';
import { isTest } from './test-runner.js';

/** The close functions of all open servers. */
const open = new Set<() => Promise<void>>();

/** A failed save is an unhandled rejection, so the process does not end with exit code 0. */
function closeAll(): void {
  for (const close of open) void close();
}

export class KeepAlive {
  readonly #timer = setInterval(() => {}, TIMER_MAX_MS).unref();
  readonly #close: (() => Promise<void>) | undefined;
  /** Reference count: the process stays alive while it is not 0. */
  #count = 0;
  #isExposed = false;

  /**
   * `close` is called when the event loop empties, so that data is saved and threads stop cleanly. A server without it
   * just ends with the process.
   */
  constructor(close: (() => Promise<void>) | undefined) {
    this.#close = close;
    if (close === undefined) return;
    if (open.size === 0) process.on('beforeExit', closeAll);
    open.add(close);
  }

  /** Adds or drops a reference. */
  need(isNeeded: boolean): void {
    this.#count += isNeeded ? 1 : -1;
    if (this.#count === 0) this.#timer.unref();
    else this.#timer.ref();
  }

  /** Keeps the process alive from now on, because others may know the address. Ignored under a test runner. */
  markExposed(): void {
    if (this.#isExposed || this.#close === undefined || isTest()) return;
    this.#isExposed = true;
    this.need(true);
  }

  /** Call once the server has stopped. */
  end(): void {
    clearInterval(this.#timer);
    if (this.#close !== undefined) open.delete(this.#close);
    if (open.size === 0) process.off('beforeExit', closeAll);
  }
}
