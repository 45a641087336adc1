/**
 * The main thread's handle to the snapshot thread (worker.ts). The thread is reused, because starting and stopping one
 * blocks the main thread, and so all clients, for several milliseconds.
 */

import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import type { Logger } from '../../../base/logger/index.js';
import { THREAD_LIMITS } from '../../../base/system/thread-limits.js';
import { SnapshotError } from '../file.js';
import type { FromSnapshot, Progress, RegisterPages, SaveTask, ToSnapshot } from './messages.js';

type Done = Extract<FromSnapshot, { type: 'done' }>;

/** A snapshot that is being written. */
export interface Writing {
  /** Resolves when the thread is ready for the cut. */
  readonly ready: Promise<void>;
  /** Resolves when the file is in place and the thread has stopped reading the shards' memories. */
  readonly done: Promise<Done>;
}

const CANCELLED = 'it was cancelled, for example by FLUSHALL or a shutdown';

interface Listener {
  readonly worker: Worker;
  readonly take: (message: FromSnapshot) => void;
  readonly fail: (error: Error) => void;
}

export class SnapshotThread {
  readonly #log: Logger;
  #worker: Worker | undefined;
  /** For what the thread waits for during a snapshot. */
  #answers: MessagePort | undefined;
  #listener: Listener | undefined;
  /** Resolves when the threads that were told to end have done so. */
  #ended: Promise<unknown> = Promise.resolve();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Starts the thread unless it is running. Call it early if snapshots are expected. */
  start(): Worker {
    if (this.#worker !== undefined) return this.#worker;
    const { port1, port2 } = new MessageChannel();
    const workerData = { answers: port2 };
    const worker = new Worker(new URL('./worker.js', import.meta.url), {
      workerData,
      transferList: [port2],
      resourceLimits: THREAD_LIMITS,
    });
    this.#worker = worker;
    this.#answers = port1;
    // A thread that has been replaced must not fail the next snapshot.
    const listener = (): Listener | undefined => (this.#listener?.worker === worker ? this.#listener : undefined);
    worker.on('message', (message: FromSnapshot) => listener()?.take(message));
    worker.on('error', (error) => {
      this.#log.bug('the snapshot thread has failed', error);
      listener()?.fail(error as Error);
    });
    worker.on('exit', () => {
      const isAsked = this.#worker !== worker;
      if (!isAsked) this.#worker = undefined;
      listener()?.fail(new SnapshotError('stopped', isAsked ? CANCELLED : 'the snapshot thread has ended'));
    });
    // Must come last: adding a message listener makes the worker keep the process alive.
    worker.unref();
    return worker;
  }

  /** Begins a snapshot; one at a time. */
  write(task: SaveTask, onProgress: (progress: Progress) => void, pages?: RegisterPages): Writing {
    const worker = this.start();
    const { promise: ready, resolve: isReady } = Promise.withResolvers<void>();
    const answers = this.#answers;
    const answer = (page: string | Error): void => answers?.postMessage(page);
    const done = new Promise<Done>((resolve, reject) => {
      const take = (message: FromSnapshot) => {
        if (message.type === 'ready') isReady();
        else if (message.type === 'wants-page') pages?.next().then(answer, answer);
        else if (message.type === 'progress') onProgress(message);
        else if (message.type === 'done') resolve(message);
        else reject(new SnapshotError(message.code, message.message));
      };
      this.#listener = { worker, take, fail: reject };
    });
    // Avoid an unhandled rejection if it fails before it is awaited.
    done.catch(() => {});
    worker.postMessage(task);
    return { ready, done };
  }

  /** Notifies the thread that the cut has been made. */
  begin(cut: ToSnapshot): void {
    this.#answers?.postMessage(cut);
  }

  /** Terminates the thread. Once this resolves, it no longer reads any shard's memory. */
  async end(): Promise<void> {
    this.#ended = Promise.all([this.#ended, this.#worker?.terminate()]);
    this.#worker = undefined;
    await this.#ended;
  }
}
