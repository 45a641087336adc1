/**
 * The main thread's handle to the library thread (worker.ts), which compiles and runs new libraries. The thread exists
 * only while it is in use. It locks no shard, so a library that never ends holds up only other libraries.
 */
import { Worker } from 'node:worker_threads';
import { ENDS_IDLE_THREADS } from '../../../base/system/runtime.js';
import { checkRoomFor, THREAD_LIMITS } from '../../../base/system/thread-limits.js';
import type { Inspected } from './inspect.js';
import type { Report } from './worker.js';

const IDLE_MS = 5000;
/** Enough for the deepest recursion that Lua permits. */
const LIMITS = { ...THREAD_LIMITS, stackSizeMb: 512 };

interface Waiter {
  readonly resolve: (report: Report) => void;
  readonly reject: (error: unknown) => void;
}

export class Inspector {
  #worker: Worker | undefined;
  readonly #waiters: Waiter[] = [];
  #idle: NodeJS.Timeout | undefined;

  /** Rejects only if the thread fails. */
  inspect(input: Inspected): Promise<Report> {
    clearTimeout(this.#idle);
    return new Promise((resolve, reject) => {
      this.#worker ??= this.#start();
      this.#worker.ref();
      // A view would be cloned with its whole buffer.
      this.#worker.postMessage(ArrayBuffer.isView(input) ? new Uint8Array(input) : input);
      this.#waiters.push({ resolve, reject });
    });
  }

  #start(): Worker {
    checkRoomFor(LIMITS);
    const worker = new Worker(new URL('./worker.js', import.meta.url), { resourceLimits: LIMITS });
    worker.on('message', (report: Report) => {
      this.#waiters.shift()?.resolve(report);
      if (this.#waiters.length !== 0) return;
      worker.unref();
      if (ENDS_IDLE_THREADS) this.#idle = setTimeout(() => void this.close(), IDLE_MS).unref();
    });
    worker.on('error', (error) => {
      this.#worker = undefined;
      for (const { reject } of this.#waiters.splice(0)) reject(error);
    });
    return worker;
  }

  /** Ends the thread. Unanswered calls never settle. */
  async close(): Promise<void> {
    const worker = this.#worker?.removeAllListeners('message');
    this.#worker = undefined;
    this.#waiters.length = 0;
    clearTimeout(this.#idle);
    await worker?.terminate();
  }
}
