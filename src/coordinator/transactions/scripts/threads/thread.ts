/** The acceptor's handle on a script thread (worker.ts). The thread keeps the process alive only while it is needed. */

import { MessageChannel, Worker } from 'node:worker_threads';
import type { Logger } from '../../../../base/logger/index.js';
import { checkRoomFor } from '../../../../base/system/thread-limits.js';
import { allowYoungGrowth } from '../../../../shards/wasm/young-generation.js';
import {
  Control,
  type Done,
  type FromThread,
  type Job,
  type Question,
  type SplitJob,
  type ThreadData,
  type ThreadSetup,
} from './messages.js';

/**
 * The stack fits Lua's deepest recursion. The heap's limit is out of reach, because V8 may abort the whole process
 * there: worker.ts stops a script long before. Compiled scripts need more room for code than base/system/thread-limits.ts gives.
 */
const LIMITS = { stackSizeMb: 512, maxOldGenerationSizeMb: 32 * 1024, codeRangeSizeMb: 128 };

interface Running {
  readonly answer: (question: Question) => unknown;
  readonly resolve: (done: Done) => void;
  readonly reject: (error: Error) => void;
}

export class ScriptThread {
  readonly #worker: Worker | undefined;
  readonly #control = new Control();
  readonly #answers = new MessageChannel();
  readonly #onChange: (thread: ScriptThread) => void;
  #running: Running | undefined;
  #error = new Error('the thread has ended');
  state: 'starting' | 'ready' | 'ended' = 'starting';
  /** The thread must take no further job or shard. */
  isRetired = false;

  /** `onChange` is called when it has become idle or has ended. */
  constructor(setup: ThreadSetup, log: Logger, onChange: (thread: ScriptThread) => void) {
    this.#onChange = onChange;
    const workerData: ThreadData = { ...setup, words: this.#control.words, answers: this.#answers.port2 };
    try {
      checkRoomFor(LIMITS);
      // By way of dist, so that tests which import the sources get threads too.
      this.#worker = new Worker(
        new URL('../../../../../dist/coordinator/transactions/scripts/threads/worker.js', import.meta.url),
        {
          workerData,
          transferList: [workerData.answers],
          resourceLimits: LIMITS,
        },
      );
    } catch (error) {
      this.#error = error as Error;
      setImmediate(() => this.#ended());
      return;
    }
    this.#worker.on('message', (message: FromThread) => this.#take(message));
    this.#worker.on('error', (error) => {
      this.#error = error as Error;
      // A job's owner logs its failure.
      if (!this.isRunning) log.bug('a script thread has failed', error);
    });
    // Only now is it certain that the thread no longer touches a shard.
    this.#worker.on('exit', () => this.#ended());
    // A long script may allocate much, and its thread cannot watch its own collections meanwhile.
    this.#worker.once('exit', allowYoungGrowth());
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  get hasWritten(): boolean {
    return this.#control.hasWritten.get() !== 0;
  }

  /** Rejects if the thread dies. */
  run(job: Job | SplitJob, answer: Running['answer']): Promise<Done> {
    this.#control.isKilled.set(0);
    this.#control.hasWritten.set(0);
    return new Promise((resolve, reject) => {
      this.#worker?.postMessage(job);
      this.#worker?.ref();
      this.#running = { answer, resolve, reject };
    });
  }

  /** Aborts the script at its next check. */
  interrupt(): void {
    this.#control.isKilled.set(1);
  }

  async terminate(): Promise<void> {
    this.isRetired = true;
    const ended = this.#worker?.terminate();
    // In Bun, a thread that waits for an answer must wake up to end.
    this.#control.answered.ring();
    await ended;
  }

  #take(message: FromThread): void {
    if (message.type === 'ready') {
      this.state = 'ready';
    } else if (message.type === 'done') {
      this.#running?.resolve(message);
      this.#running = undefined;
    } else {
      void this.#answer(message);
    }
    if (this.isRunning) return;
    this.#worker?.unref();
    this.#onChange(this);
  }

  async #answer(question: Question): Promise<void> {
    try {
      this.#answers.port1.postMessage([await this.#running?.answer(question)]);
      this.#control.answered.ring();
    } catch (error) {
      this.#error = error as Error;
      await this.terminate();
    }
  }

  #ended(): void {
    this.state = 'ended';
    this.#answers.port1.close();
    this.#running?.reject(this.#error);
    this.#onChange(this);
  }
}
