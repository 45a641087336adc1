/**
 * The snapshot thread as the main thread sees it. It is kept from one snapshot to the next: to start and end one takes the main
 * thread several milliseconds, for which all clients would wait.
 */

import { Worker } from 'node:worker_threads';
import { SnapshotError } from '../file.js';
import type { FromSnapshot, Progress, SaveTask, ToSnapshot } from './messages.js';

type Done = Extract<FromSnapshot, { type: 'done' }>;

/** A snapshot that is being written. */
export interface Writing {
  /** The snapshot's moment may come. */
  readonly ready: Promise<void>;
  /** The file is in place, and the shards' memory is read no more. */
  readonly done: Promise<Done>;
}

interface Listener {
  readonly take: (message: FromSnapshot) => void;
  readonly fail: (error: Error) => void;
}

export class SnapshotThread {
  #worker: Worker | undefined;
  #listener: Listener | undefined;

  /** Starts it if it does not run: before the first snapshot is wanted, if one is to be expected. */
  start(): Worker {
    if (this.#worker !== undefined) return this.#worker;
    const worker = new Worker(new URL('./worker.js', import.meta.url));
    this.#worker = worker;
    worker.on('message', (message: FromSnapshot) => this.#listener?.take(message));
    worker.on('error', (error) => this.#listener?.fail(error as Error));
    worker.on('exit', () => {
      this.#worker = undefined;
      this.#listener?.fail(new SnapshotError('stopped', 'the snapshot thread has ended'));
    });
    // Who listens to its messages would keep the process alive.
    worker.unref();
    return worker;
  }

  /** Begins a snapshot; one at a time. */
  write(task: SaveTask, onProgress: (progress: Progress) => void): Writing {
    let isReady = () => {};
    const ready = new Promise<void>((resolve) => {
      isReady = resolve;
    });
    const done = new Promise<Done>((resolve, reject) => {
      const take = (message: FromSnapshot) => {
        if (message.type === 'ready') isReady();
        else if (message.type === 'progress') onProgress(message);
        else if (message.type === 'done') resolve(message);
        else reject(new SnapshotError(message.code, message.message));
      };
      this.#listener = { take, fail: reject };
    });
    // It may fail before anybody waits for it.
    done.catch(() => {});
    this.start().postMessage(task);
    return { ready, done };
  }

  /** The snapshot's moment has come. */
  begin(aux: ToSnapshot): void {
    this.#worker?.postMessage(aux);
  }

  /** Ends it, whatever it is doing. After this it reads nobody's memory any more. */
  async end(): Promise<void> {
    await this.#worker?.terminate();
  }
}
